// The nodes of all regions, worst first.

import { adminCommand, showCommands } from './commands.js';
import { Pager, badge, matching, nothing, part, quiet, show, table } from './dom.js';
import { count, micros, moment, percent, plain, span, words } from './format.js';

/** From this share of its heap or its limit, a node is marked. */
const NEARLY_FULL = 0.9;
const LONG_GC_MILLIS = 200;
const RANKS = { bad: 0, warning: 1, notice: 2, good: 3 };
const STANCES = new Map([['waiting', 'CQL waits'], ['away', 'CQL away'], ['both', 'CQL in both regions']]);
const pager = new Pager('nodes', 15);

function state({ status, details }, isCurrent) {
  if (!isCurrent) return ['warning', 'no data'];
  if (status === 'ABSENT') return ['bad', 'absent'];
  if (status === 'NOT_READY') return ['bad', details?.problem ? `not ready: ${plain(details.problem)}` : 'not ready'];
  if (status !== 'READY') return ['warning', words(status)];
  if (!details) return ['notice', 'ready, no figures'];
  if (details.rates.failed > 0) return ['warning', 'requests fail'];
  if (details.rates.refused > 0) return ['warning', 'refuses requests'];
  if (details.memory.live_bytes > NEARLY_FULL * details.memory.max_bytes) return ['warning', 'heap nearly full'];
  if (details.memory.gc_millis > LONG_GC_MILLIS) return ['warning', 'long GC pauses'];
  if (details.limit > 0 && details.in_flight > NEARLY_FULL * details.limit) return ['warning', 'at its limit'];
  return ['good', 'ready'];
}

/** The stance stands beside a warning too, because it often explains the warning. */
function withStance([level, text], details) {
  const stance = STANCES.get(details?.stance);
  return stance ? [level === 'good' ? 'notice' : level, `${text}, ${stance}`] : [level, text];
}

/** Healthy nodes stay in the order of their names, so that rows do not jump. */
const worstFirst = (a, b) => RANKS[a.level] - RANKS[b.level] || errors(b) - errors(a) || byName.compare(a.node, b.node);
const errors = ({ details }) => details ? details.rates.failed + details.rates.refused : 0;
const byName = new Intl.Collator('en', { numeric: true });

const figure = (title, cell) => ({ title, style: 'number', cell: row => row.details ? cell(row.details) : '–' });
const megabytes = bytes => `${count(Math.round(bytes / 2 ** 20))} MB`;

const columns = now => [
  { title: 'node', cell: row => row.node },
  { title: 'region', cell: row => row.region },
  { title: 'state', style: 'state', cell: row => badge(row.level, row.words) },
  { title: 'version', cell: row => plain(row.details?.version ?? '–') },
  { title: 'up since', cell: ({ details }) => details ? [moment(details.started_millis, now), ' ', quiet(span(now - details.started_millis))] : '–' },
  { title: 'ranges', style: 'number', cell: row => count(row.ranges) },
  figure('requests/s', node => count(node.rates.requests)),
  figure('p99', node => micros(node.p99_micros || NaN)),
  figure('in flight', node => [count(node.in_flight), quiet(` of ${count(node.limit)}`)]),
  figure('refused/s', node => count(node.rates.refused)),
  figure('heap', ({ memory }) => [percent(memory.used_bytes / memory.max_bytes), quiet(` of ${megabytes(memory.max_bytes)}`)]),
  figure('GC ms/s', node => count(node.memory.gc_millis)),
];

export function render({ nodes, regions }, now) {
  const current = new Set(regions.filter(region => region.freshness === 'FRESH').map(region => region.region));
  const rows = nodes.map(node => {
    const isCurrent = current.has(node.region);
    const details = isCurrent ? node.details : null;
    const [level, text] = withStance(state(node, isCurrent), details);
    return { ...node, details, level, words: text };
  });
  const shown = matching('nodes-filter', rows, row => `${row.node} ${row.region} ${row.words} ${row.details?.version ?? ''}`);
  show(part('nodes', 'body'), shown.length === 0
    ? nothing('No node matches.')
    : pager.show(shown.sort(worstFirst), page => table('Nodes', columns(now), page)));
  showCommands('nodes', adminCommand('status'));
}
