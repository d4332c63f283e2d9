// Each region's CQL statements, by the database time that they take. The node's rates are per minute.

import { adminCommand, showCommands } from './commands.js';
import { Pager, badge, byId, el, figures, list, nothing, opener, part, quiet, show, table } from './dom.js';
import { bytes, count, inRegion, isVerbatim, micros, moment, percent, plain, saved, span, sum } from './format.js';
import { hotList, hotOfStatement } from './hot.js';
import { ACTIONS, ageTag, offers, reuses, ruleTags, rulesInForce, yieldsTag } from './rules.js';
import { slowList } from './slow.js';

const MINUTE_MICROS = 60e6;
const CURRENT_MILLIS = 2000;
/** With this many calls at once, a statement may be a job. */
const JOB_CALLS = 32;
/** From this many queries a second on one partition, a max-age of 100 ms saves half. */
export const REUSE_RATE = 20;
const pager = new Pager('statements', 8);
let showsTotals = false;

byId('statements-totals').addEventListener('click', ({ target }) => {
  showsTotals = !showsTotals;
  target.setAttribute('aria-pressed', showsTotals);
  target.dispatchEvent(new Event('input', { bubbles: true }));
});

const rate = perMinute => count(perMinute / 60);
const alarming = (level, perMinute) => perMinute > 0 ? badge(level, rate(perMinute)) : '0';
const saving = row => saved(row.calls, row.calls - row.coalesced - row.would_coalesce);
const textOf = row => plain(row.text) || `${row.id} (no text until the database parses it)`;
const weight = row => row.database_micros + row.usage.running * MINUTE_MICROS;
const runningTag = ({ usage }) => usage.running > 0 &&
  [' ', badge('notice', `${count(usage.running)} running for ${span(usage.running_millis)}`)];

/** Each row has its fraction of its region's database time. The sums of the unlisted come last. */
function rowsOf({ statements }) {
  const total = region => sum(statements.filter(row => row.region === region), row => row.statement.database_micros);
  return statements
    .map(({ statement, ...row }) => ({ ...row, ...statement, share: statement.database_micros / total(row.region) || 0 }))
    .sort((a, b) => !a.id - !b.id || weight(b) - weight(a) || b.calls - a.calls);
}

const rulesOf = ({ rules }, row) => rules.filter(({ region, rule }) =>
  region === row.region && (row.rules.includes(rule.id) || (row.id !== '' && rule.statement === row.id)));

/** The age comes from the calls, because a rule on a table also fits writes. */
const tags = (data, row) => [
  runningTag(row),
  data.held.filter(each => each.yields && each.key === row.id && each.region === row.region && each.ago_millis <= CURRENT_MILLIS)
    .slice(0, 1).map(yieldsTag),
  ageTag(row.max_age_millis),
  ruleTags(rulesOf(data, row).filter(each => !reuses(each))),
  row.tombstone_warnings > 0 && [' ', badge('warning', 'tombstones')]];

const name = (data, row) => [
  row.id === '' ? quiet('all other statements') : opener(['statement', row.region, row.id], el('code', {}, textOf(row))),
  tags(data, row)];

/** Opens a statement of which only the id is known. It prefers this region. */
export function statementName(data, region, id) {
  const same = rowsOf(data).filter(row => row.id === id);
  const row = same.find(each => each.region === region) ?? same[0];
  return row ? name(data, row) : opener(['statement', region, id], `statement ${plain(id)}`);
}

/** The part of other details that lists the heaviest statements that pass a test. */
export const statementList = (data, title, test) =>
  list(title, rowsOf(data).filter(row => row.id !== '' && test(row)).slice(0, 5),
    row => [el('div', {}, name(data, row)), quiet(`${percent(row.share)}${inRegion(data, row.region)}`)]);

function totalsTable({ totals, regions }, now) {
  const rows = totals.map(({ region, statement }) => ({ region, ...statement })).sort((a, b) => b.database_micros - a.database_micros);
  const columns = [
    { title: 'statement', style: 'name', cell: row => [opener(['statement', row.region, row.id], el('code', {}, textOf(row))), runningTag(row)] },
    regions.length > 1 && { title: 'region', cell: row => row.region },
    { title: 'database time', style: 'number', cell: row => micros(row.database_micros) },
    { title: 'calls', style: 'number', cell: row => count(row.calls) },
    { title: 'errors', style: 'number', cell: row => count(row.errors) },
    { title: 'refused', style: 'number minor', cell: row => count(row.usage.refused) },
    { title: 'first', style: 'minor', cell: row => moment(row.usage.first_millis, now) },
    { title: 'last', cell: row => moment(row.usage.last_millis, now) },
    { title: 'id', style: 'minor', cell: row => el('code', {}, plain(row.id)) },
    { title: 'busiest caller', style: 'minor', cell: row => el('bdi', {}, plain(row.caller)) },
  ];
  return rows.length === 0 ? nothing('No CQL statement since the start.') : pager.show(rows, page => table('CQL statements', columns, page));
}

function recentTable(data) {
  const rows = rowsOf(data);
  const columns = [
    { title: 'statement', style: 'name', cell: row => name(data, row) },
    data.regions.length > 1 && { title: 'region', cell: row => row.region },
    { title: 'database time', style: 'number', cell: row => [percent(row.share), el('progress', { value: row.share.toFixed(2), 'aria-hidden': 'true' })] },
    { title: 'calls/s', style: 'number', cell: row => rate(row.calls) },
    { title: 'p50', style: 'number minor', cell: row => micros(row.p50_micros || NaN) },
    { title: 'p99', style: 'number', cell: row => micros(row.p99_micros || NaN) },
    { title: 'errors/s', style: 'number', cell: row => alarming('bad', row.errors) },
    rows.some(row => row.usage.refused > 0) && { title: 'refused/s', style: 'number', cell: row => rate(row.usage.refused) },
    { title: 'rows a call', style: 'number minor', cell: row => count(row.rows / row.calls) },
    { title: 'saved', style: 'number', cell: row => [row.would_coalesce > 0 && quiet('would save '), saving(row)] },
  ];
  return rows.length === 0 ? nothing('No CQL statement in the last 10 s.') : pager.show(rows, page => table('CQL statements', columns, page));
}

export function render(data, now) {
  byId('statements').hidden = data.endpoints.length === 0;
  show(byId('statements-period'), `by database time, ${showsTotals ? 'in total' : 'last 10–15 s'}`);
  const gaps = data.regions.flatMap(({ region, nodes }) => {
    const reporting = data.endpoints.find(each => each.region === region)?.nodes ?? 0;
    return reporting < nodes ? [`${nodes - reporting} of ${nodes} nodes${inRegion(data, region)}`] : [];
  });
  show(part('statements', 'body'),
    showsTotals ? totalsTable(data, now) : recentTable(data),
    gaps.length > 0 && el('p', {}, quiet(`No report from ${gaps.join(', ')}.`)));
  showCommands('statements', adminCommand('cql', 'statements', ...showsTotals ? ['--totals'] : []));
}

export function details(data, region, id) {
  const row = rowsOf(data).find(each => each.region === region && each.id === id);
  const rules = rulesOf(data, row ?? { region, id, rules: [] });
  const view = { title: ['Statement ', plain(id), quiet(inRegion(data, region))], runbook: 'a-statement-is-slow' };
  const hot = hotOfStatement(data, id);
  const isIt = each => each.region === region && each.statement_id === id;
  const related = [rulesInForce(data, rules), hotList(data, hot), slowList(data, isIt)];
  if (!row) {
    const total = data.totals.find(each => each.region === region && each.statement.id === id)?.statement;
    const isListed = total || rules.length > 0 || data.slow.some(isIt) || data.held.some(each => each.key === id)
      || data.hot.some(each => each.statements?.some(statement => statement.id === id));
    return isListed ? {
      ...view, related,
      body: [total && sinceTheStart(total, data.page[0].at_millis), nothing('It is not among the heaviest statements of the last 10 s.')],
      offers: offers(data, [region], ['--statement', id], [ACTIONS.lower, ACTIONS.limit(1), ACTIONS.block]),
    } : undefined;
  }
  return {
    ...view,
    body: [
      el('div', {}, el('pre', {}, el('code', {}, textOf(row))), el('p', { class: 'tags' }, tags(data, row))),
      Boolean(row.singly) && el('p', {}, quiet(`Its writes go singly: ${plain(row.singly)}.`)),
      figures(
        ['database time', percent(row.share)],
        ['calls/s', rate(row.calls)],
        ['p50', micros(row.p50_micros || NaN)],
        ['p99', micros(row.p99_micros || NaN)],
        ['running at once', count(row.database_micros / MINUTE_MICROS)],
        ['queries/s', rate(row.queries)],
        [row.would_coalesce > 0 ? 'would save' : 'saved', saving(row)],
        ['reused', row.max_age_millis > 0 ? percent(row.reused / row.calls) : '–'],
        ['rows a call', count(row.rows / row.calls)],
        ['answer size', bytes(row.bytes / row.calls)],
        ['errors/s', alarming('bad', row.errors)],
        row.usage.refused > 0 && ['refused by rules/s', rate(row.usage.refused)],
        ['tombstone warnings/s', alarming('warning', row.tombstone_warnings)]),
      list('Busiest callers', row.callers, caller => [el('bdi', {}, plain(caller.name)), quiet(`${rate(caller.calls)}/s`)])],
    offers: offers(data, [region], ['--statement', id], fittingActions(row, hot)),
    related,
  };
}

const sinceTheStart = (total, now) => [
  el('pre', {}, el('code', {}, textOf(total))),
  figures(
    ['total database time', micros(total.database_micros)],
    ['calls', count(total.calls)],
    ['errors', count(total.errors)],
    ['last call', moment(total.usage.last_millis, now)])];

/** The gentlest first. The limit halves what runs at once. */
function fittingActions(row, hot) {
  const repeats = /^select/i.test(row.text) && row.queries / 60 >= REUSE_RATE && hot.some(each => Math.min(each.calls, each.queries) >= REUSE_RATE);
  const running = row.database_micros / MINUTE_MICROS;
  const [busiest, second] = row.callers;
  return [
    row.would_coalesce > 0 && ACTIONS.share,
    repeats && row.max_age_millis === 0 && ACTIONS.reuse,
    running >= JOB_CALLS && ACTIONS.lower,
    ACTIONS.limit(Math.max(1, Math.round(running / 2)), running < 1),
    second && busiest.calls > 2 * second.calls && isVerbatim(busiest.name) && ACTIONS.blockCaller(busiest.name),
    ACTIONS.block];
}
