// The latest slow and failed requests, and where their time went.

import { adminCommand, command, showCommands } from './commands.js';
import { Pager, badge, el, list, nothing, opener, part, quiet, show, table } from './dom.js';
import { micros, moment, plain, words } from './format.js';
import { channel } from './hot.js';
import { reuses, ruleTags, rulesOfPartition } from './rules.js';

const pager = new Pager('slow', 5);

const story = row => [
  row.outcome !== 'ok' && el('p', {}, badge('bad', words(row.outcome)), ' ', plain(row.error)),
  el('p', {}, plain(row.explanation)),
  el('p', {}, quiet('from ', el('bdi', {}, plain(row.caller)), row.trace_id !== '' && ` · trace ${plain(row.trace_id)}`)),
];

/** A CQL request names only its verb, its table and its id. */
function subject(data, row) {
  if (row.channel) return channel(row.channel, data.names);
  const [verb, tableName] = row.statement?.split(' ') ?? [];
  return [
    row.statement_id
      ? opener(['statement', row.region, row.statement_id], plain(row.statement ?? 'statement'), quiet(` ${plain(row.statement_id)}`))
      : plain(row.statement ?? '–'),
    verb === 'SELECT' && ruleTags(rulesOfPartition(data, tableName?.replaceAll('"', ''), '').filter(reuses))];
}

/** The part of other details that lists the latest requests that pass a test. */
export const slowList = (data, test) =>
  list('Slow and failed', data.slow.filter(test).sort((a, b) => b.at_millis - a.at_millis).slice(0, 3), row => [
    el('div', {}, el('p', {}, quiet(moment(row.at_millis, data.page[0].at_millis)), ' ', subject(data, row)), story(row)),
    quiet(micros(row.micros))]);

export function render(data, now) {
  const { page: [page], slow } = data;
  const rows = slow.toSorted((a, b) => b.at_millis - a.at_millis);
  const columns = [
    { title: 'when', cell: row => moment(row.at_millis, now) },
    { title: 'node', cell: row => row.node },
    { title: 'operation', cell: row => plain(row.operation) },
    { title: page.proxy ? 'statement' : 'channel or statement', style: 'name', cell: row => subject(data, row) },
    { title: 'took', style: 'number', cell: row => micros(row.micros) },
    { title: 'where the time went', style: 'prose', cell: story },
  ];
  show(part('slow', 'body'), rows.length === 0
    ? nothing('No slow or failed request.')
    : pager.show(rows, shown => table('Slow and failed requests', columns, shown)));
  const latest = rows.find(row => row.channel)?.channel;
  showCommands('slow', latest
    ? command('history', latest, '--limit', '1', '--explain', '--contact', page.contact)
    : adminCommand('status'));
}
