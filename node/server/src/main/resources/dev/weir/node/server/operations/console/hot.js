// The channels and CQL partitions with the most requests, and who sends them.

import { adminCommand, showCommands } from './commands.js';
import { Pager, byId, el, list, nothing, opener, part, quiet, show, table } from './dom.js';
import { count, cqlName, isEstimate, plain, saved } from './format.js';
import { partitionTags } from './rules.js';

/** Below this rate a row changes every second and says nothing. The first rows show anyway. */
const MIN_RATE = 5;
const MIN_ROWS = 3;
const pager = new Pager('hot', 10);

/** A channel's name, if the page has it, and its number. */
export function channel(number, names) {
  const name = names.find(each => each.channel === number)?.name;
  return name ? [el('bdi', {}, el('strong', {}, plain(name))), ' ', quiet(number)] : number;
}

/** Takes a hot or a throttled row. */
export const isCql = row => row.cql ?? row.kind === 'PARTITION';

/** The name of a hot or throttled row, which opens its details. */
export const partitionName = (data, row) => [
  opener(['partition', isCql(row), row.table, row.key], isCql(row) ? plain(`${cqlName(row.table)} ${row.key}`) : channel(plain(row.key), data.names)),
  isCql(row) && partitionTags(data, row.table, row.key)];

export const savedOf = row => saved(row.reads, row.queries - (row.would_save ?? 0));

/** The hot partitions that a statement reaches, each with that statement's calls a second. The most calls come first. */
export const hotOfStatement = ({ hot }, id) => hot
  .map(row => ({ ...row, calls: row.statements?.find(each => each.id === id)?.calls ?? 0 }))
  .filter(row => row.calls >= MIN_RATE)
  .sort((a, b) => b.calls - a.calls);

/** The part of a statement's details that lists those partitions. */
export const hotList = (data, rows) => list('Its hot partitions', rows.slice(0, MIN_ROWS),
  row => [el('div', {}, partitionName(data, row)), quiet(`${count(row.calls)} calls/s`)]);

export const partitionTitle = ({ page }) => page[0].proxy ? 'partition' : 'channel or partition';

const callers = hot => hot.callers.length === 0 ? '–' : hot.callers.map((caller, index) =>
  [index > 0 && quiet(' · '), el('bdi', {}, plain(caller.name)), ' ', quiet(`${count(caller.reads)}/s`)]);

export function render(data) {
  const hot = data.hot.filter((row, index) => index < MIN_ROWS || Math.max(row.reads, row.queries, row.writes ?? 0) >= MIN_RATE);
  const allEstimated = hot.some(isEstimate) && hot.every(row => isEstimate(row) || row.reads === 0);
  const saving = row => [!allEstimated && isEstimate(row) && quiet('would save '), savedOf(row)];
  const title = data.page[0].proxy ? 'Hot partitions' : 'Hot channels and CQL partitions';
  show(byId('hot-title'), title);
  const columns = [
    { title: partitionTitle(data), style: 'name', cell: row => partitionName(data, row) },
    { title: 'reads/s', style: 'number', cell: row => count(row.reads) },
    { title: 'queries/s', style: 'number', cell: row => count(row.queries) },
    hot.some(isCql) && { title: 'writes/s', style: 'number', cell: row => count(row.writes ?? NaN) },
    { title: allEstimated ? 'would save' : 'saved', style: 'number', cell: saving },
    hot.some(row => !isCql(row)) && { title: 'owner', style: 'minor', cell: row => row.owners.join(', ') || '–' },
    { title: 'nodes', style: 'number', cell: row => count(row.nodes) },
    { title: 'busiest callers', style: 'prose minor', cell: callers },
  ];
  show(part('hot', 'body'), hot.length === 0
    ? nothing('Nothing was busy in the last second.')
    : pager.show(hot, page => table(title, columns, page)));
  showCommands('hot', adminCommand('top'), hot.some(row => row.kind === 'PARTITION') && adminCommand('cql', 'report'));
}
