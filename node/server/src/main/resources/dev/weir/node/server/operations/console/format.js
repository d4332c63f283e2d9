// Numbers, times and users' text as an operator reads them.

const NONE = '–';
const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const two = number => String(number).padStart(2, '0');

export function count(value) {
  if (!Number.isFinite(value)) return NONE;
  return value > 0 && value < 10 && !Number.isInteger(value) ? value.toFixed(1) : whole.format(value);
}

export const shortCount = value => compact.format(value);

export const percent = share => Number.isFinite(share) ? `${Math.floor(share * 100)} %` : NONE;

/** The fraction of reads that needed no query of their own. */
export function saved(reads, queries) {
  if (!(reads > 0)) return NONE;
  const share = Math.max(0, 1 - queries / reads);
  return share > 0.99 && share < 1 ? `${Math.floor(share * 1000) / 10} %` : percent(share);
}

/** Whether a rate comes from a CQL endpoint that only measures. */
export const isEstimate = rates => Number.isFinite(rates?.would_save);

/** The saving of some rates, as a name and a value. */
export const saving = rates =>
  [isEstimate(rates) ? 'would save' : 'saved', saved(rates.client_reads, rates.database_reads - (rates.would_save ?? 0))];

export function bytes(value) {
  if (!Number.isFinite(value)) return NONE;
  if (value >= 2 ** 20) return `${count(value / 2 ** 20)} MB`;
  return value >= 1024 ? `${count(value / 1024)} kB` : `${Math.round(value)} B`;
}

export const sum = (rows, valueOf) => rows.reduce((total, row) => total + valueOf(row), 0);

/** Whether a text is as its author wrote it. The node cuts long texts and spells out line ends. */
export const isVerbatim = text => !/\\[nu]|…$|\ufffd/.test(text);

export function micros(value) {
  if (!Number.isFinite(value)) return NONE;
  const size = Math.abs(value);
  if (size > 0 && size < 50) return '< 0.1 ms';
  if (size >= 1e6) return `${(value / 1e6).toFixed(1)} s`;
  return `${(value / 1e3).toFixed(size >= 1e4 || size === 0 ? 0 : 1)} ms`;
}

export function span(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} d`;
}

/** The time of day in UTC, as in the nodes' logs. */
export function clock(millis) {
  const date = new Date(millis);
  return `${two(date.getUTCHours())}:${two(date.getUTCMinutes())}:${two(date.getUTCSeconds())}`;
}

/** Like clock, with the date if that is not today's. */
export function moment(millis, now) {
  const day = time => new Date(time).toISOString().slice(0, 10);
  return day(millis) === day(now) ? clock(millis) : `${day(millis)} ${clock(millis)}`;
}

/** Names a region after some words. The only region needs no name. */
export const inRegion = ({ regions }, region) => regions.length > 1 ? ` in ${region}` : '';

/** A table's name as CQL and the commands read it. */
export const cqlName = table => table.replace(/\b\w*[A-Z]\w*/g, '"$&"');

export const words = constant => constant.toLowerCase().replaceAll('_', ' ');

/** Users' text on one line. Line ends and changes of direction are spelled out, as in the logs. */
export const plain = text => String(text ?? '').replace(
  /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
  character => character === '\n' ? '\\n' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
