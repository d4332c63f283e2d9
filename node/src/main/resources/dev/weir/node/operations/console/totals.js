// The saving and the traffic of all regions that report.

import { badge, el, figures, part, quiet, show } from './dom.js';
import { count, isEstimate, micros, saving } from './format.js';
import { savingTag } from './rules.js';

/** The history has a gap while no region reports. */
const CURRENT_MILLIS = 3000;

export function render(data, now) {
  const point = data.history.findLast(each => Math.abs(now - each.at_millis) <= CURRENT_MILLIS);
  const rates = point?.rates ?? {};
  const failed = rates.failed + rates.refused;
  show(part('totals', 'body'), el('div', { class: 'card' },
    el('div', { class: 'saving' },
      el('strong', {}, saving(rates)[1]),
      el('div', {},
        el('p', {}, isEstimate(rates) ? 'of read queries would be saved (measuring)' : 'of read queries saved'),
        el('p', {}, quiet(`${count(rates.database_reads)}/s reach the database`), savingTag(data)))),
    figures(
      ['reads/s', count(rates.client_reads)],
      ['writes/s', count(rates.writes)],
      ['failed/s', failed > 0 ? badge('bad', count(failed)) : count(failed)],
      rates.refused_by_rules > 0 && ['refused by rules/s', count(rates.refused_by_rules)],
      ['p99', micros(point?.p99_micros || NaN)])));
}
