// The details of a channel or CQL partition that is hot, throttled or both.

import { command, copyButton } from './commands.js';
import { el, figures, list, nothing, quiet } from './dom.js';
import { count, cqlName, isEstimate, micros, plain, span } from './format.js';
import { channel, isCql, savedOf } from './hot.js';
import { ACTIONS, isKey, offers, partitionTags, reuses, rulesInForce, rulesOfPartition } from './rules.js';
import { slowList } from './slow.js';
import { REUSE_RATE, statementList, statementName } from './statements.js';

const FIRST_LIMIT = 4;

export function details(data, cql, table, key) {
  const isIt = row => isCql(row) === cql && row.table === table && row.key === key;
  const hot = data.hot.find(isIt);
  const held = data.held.filter(isIt);
  if (!hot && held.length === 0) return undefined;
  const body = [hot && reads(hot), held.map(hold)];
  const runbook = held.length > 0 ? 'a-partition-is-throttled' : 'a-partition-is-hot';
  if (!cql) {
    const explain = command('history', key, '--limit', '1', '--explain', '--contact', data.page[0].contact);
    return {
      title: ['Channel ', channel(plain(key), data.names)], body, runbook,
      offers: /^-?\d+$/.test(key) && list('Time one read', [explain], copyButton),
      related: slowList(data, row => row.channel === key),
    };
  }
  const rules = rulesOfPartition(data, table, key);
  const regions = regionsOf(data, table, held);
  const actions = [
    isEstimate(hot) && ACTIONS.share,
    hot?.queries >= REUSE_RATE && !rules.some(row => reuses(row) && !row.isUnsure) && ACTIONS.reuse,
    ACTIONS.limit(FIRST_LIMIT),
    ACTIONS.block];
  return {
    title: `Partition of ${plain(cqlName(table))}`, runbook,
    body: [el('div', {}, el('pre', {}, el('code', {}, plain(key))), el('p', { class: 'tags' }, partitionTags(data, table, key))), body],
    offers: isKey(key, hot?.verbatim)
      ? offers(data, regions, ['--table', cqlName(table), '--partition', key], actions)
      : nothing('The page lacks the exact key, so it offers no rule for it. Open one of its statements.'),
    related: [rulesInForce(data, rules), hot?.statements
      ? list('Statements on this partition', hot.statements, ({ id, calls }) => [el('div', {}, statementName(data, regions[0], id)), quiet(`${count(calls)} calls/s`)])
      : statementList(data, 'Statements on its table, for any partition', row => row.tables.includes(table))],
  };
}

/** A hot key is a sum over the regions, so its table's statements tell where it is read. */
function regionsOf({ page: [page], statements }, table, held) {
  const rows = held.length > 0 ? held : statements.filter(row => row.statement.tables.includes(table));
  return rows.length > 0 ? [...new Set(rows.map(row => row.region))].sort() : [page.region];
}

const reads = hot => [
  figures(
    [isEstimate(hot) ? 'would save' : 'saved', savedOf(hot)],
    ['reads/s', count(hot.reads)],
    ['queries/s', count(hot.queries)],
    isCql(hot) && ['writes/s', count(hot.writes ?? NaN)],
    ['nodes', count(hot.nodes)],
    hot.owners.length > 0 && ['owner', hot.owners.join(', ')]),
  list('Busiest callers', hot.callers, caller => [el('bdi', {}, plain(caller.name)), quiet(`${count(caller.reads)}/s`)])];

const hold = row => [
  el('div', {},
    el('h3', {}, row.measured ? 'Would be throttled ' : 'Throttled ', quiet(`in ${row.region}${row.shard ? ` on ${plain(row.shard)}` : ''}, last ${span(row.ago_millis)} ago`)),
    figures(
      [row.writes ? 'writes' : 'reads', count(row.held)],
      !row.measured && ['wait', micros(row.mean_wait_micros)],
      !row.measured && ['refused', count(row.refused)],
      ['bypassed by', count(row.spared)])),
  list('Callers of these requests', row.callers, caller => [el('bdi', {}, plain(caller.name)), quiet(count(caller.held))])];
