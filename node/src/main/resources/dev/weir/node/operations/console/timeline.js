// What happened in all regions during the last day, newest first.

import { adminCommand, showCommands } from './commands.js';
import { Pager, byId, el, matching, nothing, part, quiet, show, table } from './dom.js';
import { moment, plain, words } from './format.js';

const KINDS = ['BREAKER', 'DATABASE', 'LINK', 'OVERRIDE', 'OWNERSHIP', 'RESTART'];
const pager = new Pager('timeline', 10);

show(byId('timeline-kind'),
  el('option', { value: '' }, 'all kinds'),
  KINDS.map(kind => el('option', { value: kind }, words(kind))));

export function render({ events }, now) {
  const kind = byId('timeline-kind').value;
  const rows = matching('timeline-filter',
    events.filter(event => kind === '' || event.kind === kind),
    event => `${event.region} ${event.node} ${event.kind} ${event.text} ${event.detail}`);
  const columns = [
    { title: 'when', cell: event => moment(event.at_millis, now) },
    { title: 'region', cell: event => event.region },
    { title: 'seen by', cell: event => event.node || '–' },
    { title: 'kind', cell: event => words(event.kind) },
    { title: 'what happened', style: 'prose', cell: event => [plain(event.text), event.detail !== '' && quiet(` · ${plain(event.detail)}`)] },
  ];
  show(part('timeline', 'body'), rows.length === 0
    ? nothing(events.length === 0 ? 'No event in the last day.' : 'No event matches.')
    : pager.show(rows.sort((a, b) => b.at_millis - a.at_millis), page => table('Events', columns, page)));
  showCommands('timeline', kind === 'OWNERSHIP' ? adminCommand('ranges', 'ls') : adminCommand('region', 'status'));
}
