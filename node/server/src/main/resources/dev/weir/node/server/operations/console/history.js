// Plots of the last ten minutes, with the timeline's events drawn in.

import uPlot from './uplot.js';
import { adminCommand, showCommands } from './commands.js';
import { el, part, quiet, show } from './dom.js';
import { clock, count, micros, plain, shortCount } from './format.js';
import { savingTag } from './rules.js';

const WINDOW_MILLIS = 600_000;
/** After a start the axis grows from this length, so that the first minutes are legible. */
const MIN_WINDOW_MILLIS = 60_000;
/** Points further apart are not joined. */
const GAP_MILLIS = 3000;
const HEIGHT = 150;
/** Events closer than this share a mark. */
const MARK_PIXELS = 24;
/** Only the newest marks get a number and a caption. */
const MAX_CAPTIONS = 6;
/** A mark is placed at, and named after, the earliest event of the kind that comes first here. */
const KINDS = ['DATABASE', 'OVERRIDE', 'LINK', 'BREAKER', 'RESTART', 'OWNERSHIP'];

const PLOTS = [
  {
    title: 'Reads/s', format: count, tick: shortCount, floor: 10, hasBand: true,
    series: [
      { name: 'clients', colour: 'blue', of: point => point.rates.client_reads },
      { name: 'database', colour: 'orange', isDashed: true, of: point => point.rates.database_reads }],
  },
  {
    title: 'Writes/s', format: count, tick: shortCount, floor: 4,
    series: [{ name: 'clients', colour: 'blue', of: point => point.rates.writes ?? null }],
  },
  {
    title: 'Latency', format: micros, tick: value => micros(value).replace('.0', ''), floor: 4000,
    series: [
      { name: 'p99', colour: 'blue', of: point => point.p99_micros || null },
      { name: 'p50', colour: 'orange', isDashed: true, of: point => point.p50_micros || null }],
  },
  {
    title: 'Failed and refused/s', format: count, tick: shortCount, floor: 4,
    series: [
      { name: 'failed', colour: 'red', of: point => point.rates.failed },
      { name: 'refused', colour: 'blue', isDashed: true, of: point => point.rates.refused },
      { name: 'by rules', colour: 'orange', isDashed: true, of: point => point.rates.refused_by_rules ?? 0 }],
  },
];

let data;
let charts;
let points = [];
let marks = [];
let colours;

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => { colours = readColours(); });

export function render(newest, now) {
  data = newest;
  const { history, events } = data;
  colours ??= readColours();
  charts ??= createCharts();
  points = withGaps(history.toSorted((a, b) => a.at_millis - b.at_millis));
  const from = Math.max(now - WINDOW_MILLIS, Math.min(points[0]?.at_millis ?? now, now - MIN_WINDOW_MILLIS));
  const widths = charts.map(chart => chart.root.parentElement.clientWidth);
  marks = group(events.filter(event => event.at_millis >= from), (now - from) * MARK_PIXELS / Math.min(...widths));
  charts.forEach((chart, index) => chart.batch(() => {
    const values = PLOTS[index].series.map(series => points.map(point => point.rates ? series.of(point) : null));
    if (chart.width !== widths[index]) chart.setSize({ width: widths[index], height: HEIGHT });
    chart.setData([points.map(point => point.at_millis), ...values], false);
    chart.setScale('x', { min: from, max: now });
  }));
  show(part('history', 'body'), marks.length > 0 && el('ul', { class: 'marks', 'aria-label': 'Events in the plots' },
    marks.slice(-MAX_CAPTIONS).map(caption)));
  showCommands('history', adminCommand('status', '--watch'));
}

/** A canvas cannot resolve the style sheet's variables, so elements resolve them. */
function readColours() {
  const names = ['blue', 'orange', 'red', 'quiet', 'line', 'control', 'card'];
  const probe = part('history', 'plots');
  const read = name => {
    probe.style.outlineColor = `var(--${name})`;
    return getComputedStyle(probe).outlineColor;
  };
  return Object.fromEntries(names.map(name => [name, read(name)]));
}

const withGaps = all => all.flatMap((point, index) =>
  point.at_millis - all[index - 1]?.at_millis > GAP_MILLIS ? [{ at_millis: point.at_millis - 1 }, point] : [point]);

function group(events, millis) {
  const groups = [];
  for (const event of events.toSorted((a, b) => a.at_millis - b.at_millis)) {
    if (event.at_millis - groups.at(-1)?.at < millis) groups.at(-1).events.push(event);
    else groups.push({ at: event.at_millis, events: [event] });
  }
  for (const mark of groups) {
    mark.events.sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
    mark.at = mark.events[0].at_millis;
  }
  groups.slice(-MAX_CAPTIONS).forEach((mark, index) => { mark.number = index + 1; });
  return groups;
}

function caption({ number, events }) {
  const [first] = events;
  // A short outage has one mark, whose caption must not leave the database down.
  const last = events.findLast(event => event.kind === first.kind);
  const named = last.text === first.text ? [first] : [first, last];
  return el('li', {},
    el('b', { class: 'mark' }, `${number}`),
    named.map((event, index) => [index > 0 ? ', ' : ' ', quiet(clock(event.at_millis)), ` ${data.regions.length > 1 ? `${event.region}: ` : ''}${plain(event.text)}`]),
    events.length > named.length && quiet(` and ${events.length - named.length} more`));
}

function createCharts() {
  const figures = PLOTS.map(plot => el('figure', {},
    el('figcaption', {}),
    el('div', { class: 'plot', role: 'img', 'aria-label': `${plot.title} over time` })));
  part('history', 'plots').append(...figures);
  return PLOTS.map((plot, index) => createChart(plot, ...figures[index].children));
}

function createChart(plot, legend, frame) {
  const axis = { stroke: () => colours.quiet, font: '11px system-ui', ticks: { show: false }, grid: { stroke: () => colours.line, width: 1 } };
  const showLegend = chart => show(legend, legendOf(plot, chart));
  return new uPlot({
    width: frame.clientWidth,
    height: HEIGHT,
    ms: 1,
    padding: [22, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false }, sync: { key: 'history' } },
    scales: { y: { range: (_chart, _min, max) => [0, Math.max(plot.floor, (max ?? 0) * 1.1)] } },
    axes: [
      { ...axis, size: 22, space: 70, values: (_chart, times, _axis, _space, step) => times.map(time => clock(time).slice(0, step < 60_000 ? 8 : 5)) },
      { ...axis, size: 52, values: (_chart, values) => values.map(plot.tick) }],
    series: [{}, ...plot.series.map(series => ({
      stroke: () => colours[series.colour], width: 1.5, dash: series.isDashed ? [5, 3] : [], points: { show: false },
    }))],
    bands: plot.hasBand ? [{ series: [1, 2], fill: () => colours.blue.replace(')', ', 0.16)') }] : [],
    hooks: { draw: [drawMarks, showLegend], setCursor: [showLegend] },
  }, [[], ...plot.series.map(() => [])], frame);
}

/** The values under the pointer, or else the newest. */
function legendOf(plot, chart) {
  const index = chart.cursor.idx ?? chart.data[0].length - 1;
  const [time, ...values] = chart.data.map(column => column[index] ?? NaN);
  return [
    el('strong', {}, plot.title),
    plot.series.map((series, at) => el('span', { class: `key ${series.colour} ${series.isDashed ? 'dashed' : ''}` },
      quiet(series.name), ' ', plot.format(values[at]))),
    plot.hasBand && savingTag(data),
    Number.isInteger(chart.cursor.idx) && Number.isFinite(time) && quiet(clock(time))];
}

function drawMarks(chart) {
  const { ctx, bbox } = chart;
  const unit = devicePixelRatio;
  ctx.save();
  Object.assign(ctx, { font: `600 ${10 * unit}px system-ui`, textAlign: 'center', textBaseline: 'middle', lineWidth: unit });
  ctx.setLineDash([2 * unit, 3 * unit]);
  for (const mark of marks) {
    const x = Math.round(Math.min(chart.valToPos(mark.at, 'x', true), bbox.left + bbox.width)) + 0.5;
    const y = bbox.top - 10 * unit;
    ctx.strokeStyle = colours.control;
    ctx.beginPath();
    ctx.moveTo(x, y);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    if (!mark.number) continue;
    ctx.fillStyle = colours.quiet;
    ctx.beginPath();
    ctx.arc(x, y, 7.5 * unit, 0, 2 * Math.PI);
    ctx.fill();
    ctx.fillStyle = colours.card;
    ctx.fillText(mark.number, x, y + 0.5 * unit);
  }
  ctx.restore();
}
