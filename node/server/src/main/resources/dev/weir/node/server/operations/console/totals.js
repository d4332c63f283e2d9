// The saving and the traffic of all regions that report.

import { command, copyButton, reachable } from './commands.js';
import { badge, el, figures, part, quiet, show } from './dom.js';
import { count, isEstimate, micros, saving, sum } from './format.js';
import { savingTag } from './rules.js';

/** The history has a gap while no region reports. */
const CURRENT_MILLIS = 3000;
/** The saving of a single second swings widely under a steady load. */
const SAVING_SECONDS = 10;

/** The mean reads and queries of the last seconds. */
function recentReads(history, now) {
  const points = history.filter(each => now - each.at_millis < SAVING_SECONDS * 1000).map(each => each.rates);
  const mean = name => sum(points, rates => rates[name] ?? 0) / points.length;
  return {
    client_reads: mean('client_reads'),
    database_reads: mean('database_reads'),
    would_save: points.some(isEstimate) ? mean('would_save') : undefined,
  };
}

/** The listed statements' writes that left in another write's batch, a second. */
const savedWrites = ({ statements }) =>
  sum(statements, ({ statement }) => /^(insert|update)/i.test(statement.text) ? statement.coalesced : 0) / 60;

/** Tells the operator of an unused node how to send it a request. */
function firstStep({ page: [page], history, totals }) {
  if (history.some(point => point.rates.requests > 0) || totals.length > 0) return false;
  const [, host, port] = /^\[?(.*?)]?:(\d+)$/.exec(reachable(page.cql ?? page.contact));
  return el('div', { class: 'nothing' },
    el('p', {}, 'No requests have arrived. Give ', page.cql ? 'a CQL driver' : 'the Java client', ' the contact point ',
      el('code', {}, reachable(page.cql ?? page.contact)), '.'),
    copyButton(page.cql ? `cqlsh ${host} ${port}` : command('append', '42', 'hello', '--contact', reachable(page.contact))));
}

export function render(data, now) {
  const point = data.history.findLast(each => Math.abs(now - each.at_millis) <= CURRENT_MILLIS);
  const rates = point?.rates ?? {};
  const recent = point ? recentReads(data.history, now) : {};
  const failed = rates.failed + rates.refused;
  show(part('totals', 'body'), firstStep(data), el('div', { class: 'card' },
    el('div', { class: 'saving' },
      el('strong', {}, saving(recent)[1]),
      el('div', {},
        el('p', {}, isEstimate(recent) ? 'of read queries would be saved (measuring)' : 'of read queries saved', ` in the last ${SAVING_SECONDS} s`),
        el('p', {}, quiet(`${count(recent.database_reads)}/s reach the database`), savingTag(data)))),
    figures(
      ['reads/s', count(rates.client_reads)],
      ['writes/s', count(rates.writes)],
      savedWrites(data) > 0 && ['writes saved/s', count(savedWrites(data))],
      ['failed/s', failed > 0 ? badge('bad', count(failed)) : count(failed)],
      rates.refused_by_rules > 0 && ['refused by rules/s', count(rates.refused_by_rules)],
      ['p99', micros(point?.p99_micros || NaN)])));
}
