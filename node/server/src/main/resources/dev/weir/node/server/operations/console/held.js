// The channels, CQL partitions and jobs that admission control has throttled. The block shows only if there is one.

import { adminCommand, showCommands } from './commands.js';
import { Pager, byId, el, opener, part, quiet, show, table } from './dom.js';
import { count, cqlName, micros, plain, span } from './format.js';
import { partitionName, partitionTitle } from './hot.js';
import { yieldsTag } from './rules.js';

const CURRENT_MILLIS = 2000;
const MAX_CALLERS = 3;
const pager = new Pager('held', 5);

const callers = row => row.callers.length === 0 ? '–' : row.callers.slice(0, MAX_CALLERS).map((caller, index) =>
  [index > 0 && quiet(' · '), el('bdi', {}, plain(caller.name)), ' ', quiet(count(caller.held))]);

const jobName = row => [
  row.cql ? opener(['statement', row.region, row.key], plain(`${cqlName(row.table)} statement ${row.key}`)) : plain(row.key),
  yieldsTag(row)];

export function render(data) {
  const { held } = data;
  byId('held').hidden = held.length === 0;
  const allMeasured = held.every(row => row.measured);
  const columns = [
    { title: partitionTitle(data), style: 'name', cell: row => row.yields ? jobName(row) : partitionName(data, row) },
    { title: 'database node', cell: row => plain(row.shard ?? '–') },
    { title: 'requests', style: 'number', cell: row => `${count(row.held)} ${row.writes ? 'writes' : 'reads'}` },
    { title: 'last', cell: row => row.ago_millis <= CURRENT_MILLIS ? 'now' : `${span(row.ago_millis)} ago` },
    { title: 'wait', style: 'number', cell: row => row.measured ? quiet('would wait') : micros(row.mean_wait_micros) },
    { title: 'refused', style: 'number', cell: row => row.measured ? '–' : count(row.refused) },
    { title: 'bypassed by', style: 'number minor', cell: row => count(row.spared) },
    { title: 'busiest callers', style: 'prose minor', cell: callers },
  ];
  show(byId('held-title'), allMeasured ? 'Would be throttled' : 'Throttled');
  show(part('held', 'body'), held.length > 0 && pager.show(held, page => table('Throttled partitions', columns, page)));
  showCommands('held', adminCommand('top'));
}
