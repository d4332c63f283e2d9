// Which deployment this is, whether the data is current, and what needs the operator.

import { adminCommand, copyButton, forThisNode, showCommands } from './commands.js';
import { badge, byId, el, list, opener, part, quiet, show } from './dom.js';
import { clock, inRegion, plain, span } from './format.js';
import { isCql, partitionName } from './hot.js';
import { nodeName } from './nodes.js';
import { card, state as regionState } from './regions.js';
import { partitionTags, savingTag } from './rules.js';
import { statementList } from './statements.js';
import { eventList } from './timeline.js';

/** The node makes a snapshot every second. */
const STALE_MILLIS = 4000;
/** The node sends an event at least every two seconds. */
const ANSWER_MILLIS = 2500;
const LEVELS = { critical: 'bad', warning: 'warning', notice: 'notice' };
/** More findings would push the regions off the screen. */
const MAX_FINDINGS = 6;

export function renderConnection(stream, shown, isPaused) {
  const [page] = shown.page;
  const age = page ? stream.now() - page.at_millis : 0;
  const [level, state, reason] = connection(stream, age, isPaused);
  const isOutdated = level !== 'good' && page !== undefined;
  const data = page && (isOutdated ? `data of ${clock(page.at_millis)} UTC, ${span(age)} old` : `data ${span(age)} old`);
  show(byId('connection-state'), badge(level, state));
  show(byId('connection-detail'), [data, reason].filter(Boolean).join(' · '));
  // A paused page keeps its colours, because the operator is reading it.
  const isLost = isOutdated && state !== 'Paused';
  document.body.classList.toggle('outdated', isLost);
  if (page) show(byId('advice-title'), isLost ? badge(level, `${state}: no current data`) : badge(...verdict(shown)));
}

function connection(stream, age, isPaused) {
  const { state, reason } = stream;
  if (state === 'locked') return ['notice', 'Token needed'];
  if (state === 'connecting') return ['notice', 'Connecting'];
  if (state === 'starting') return ['warning', 'Node is starting'];
  if (state === 'lost') return ['bad', 'Connection lost', `${plain(reason)}; trying again`];
  if (state === 'refused') return ['bad', 'Refused', `${plain(reason)}; trying again`];
  if (isPaused) return ['warning', 'Paused'];
  if (age <= STALE_MILLIS) return ['good', 'Live'];
  return ['warning', 'Stale', stream.silentMillis() > ANSWER_MILLIS ? 'the node is silent' : 'the node answers, but has no newer data'];
}

export function render(data) {
  const { page: [page], advice } = data;
  const name = plain(page.banner.name);
  byId('banner').dataset.colour = page.banner.colour;
  show(byId('deployment'), 'Weir ', name && el('span', {}, name));
  show(byId('asked'), `as ${page.node}${inRegion(data, page.region)} sees it`);
  show(byId('footer'), 'Read only. Times are UTC.',
    location.protocol !== 'https:' ? ' This port has no login: any program that reaches it can change rules.'
      : ' Copied commands take credentials from $WEIR_SECRET_FILE, or $WEIR_TLS_CA and $WEIR_TOKEN_FILE.');

  const more = advice.length - MAX_FINDINGS;
  show(part('advice', 'body'), advice.length > 0 && el('ul', {},
    advice.slice(0, MAX_FINDINGS).map(finding => item(data, finding)),
    more > 0 && el('li', {}, quiet(`and ${more} more, which weir advise lists`))));
  showCommands('advice', adminCommand('advise'));
}

function verdict({ advice, regions, database }) {
  const urgent = advice.filter(finding => finding.severity !== 'notice');
  if (urgent.length > 0) return [LEVELS[urgent[0].severity], urgent.length === 1 ? '1 issue' : `${urgent.length} issues`];
  // A finding waits until its cause has lasted. Meanwhile the headline must not contradict a card.
  const unwell = regions.find(region => regionState(region)[0] === 'bad');
  if (unwell) return ['warning', `${regions.length > 1 ? `${unwell.region}: ` : ''}${regionState(unwell)[1]}`];
  const unused = database.find(node => node.state !== 'up');
  if (unused) return ['warning', `a database node is ${unused.state}`];
  return advice.some(finding => finding.rule === 'refused-by-rules') ? ['notice', 'Rules refuse statements'] : ['good', 'No issues'];
}

/** The state comes first, because a tab shows few characters. It follows the stream also during a pause. */
export function renderTitle(stream) {
  const data = stream.data();
  const [page] = data.page;
  const link = connection(stream, page ? stream.now() - page.at_millis : 0, false);
  const [level, state] = page && link[0] === 'good' ? verdict(data) : link;
  document.title = [badge(level, state).textContent, page && plain(page.banner.name || page.node), 'Weir'].filter(Boolean).join(' · ');
}

/** The hot or throttled row that a finding is about. */
const partitionOf = ({ held, hot }, { subject }) =>
  [...held.filter(row => !row.yields), ...hot].find(row => [row.key, `channel ${row.key}`, `${row.table} ${row.key}`].includes(subject));

function tags(data, finding) {
  const row = partitionOf(data, finding);
  return finding.rule === 'cql-no-savings' ? savingTag(data, finding.subject) : row && isCql(row) && partitionTags(data, row.table, row.key);
}

function item(data, finding) {
  const level = LEVELS[finding.severity];
  return el('li', { class: `card ${level}` },
    el('div', {},
      el('p', {}, badge(level, finding.severity), ' ', el('strong', {}, plain(finding.cause)), tags(data, finding)),
      el('p', { class: 'quiet' }, plain(finding.evidence), ' ', opener(['finding', finding.rule, finding.subject], 'Details and runbook'))),
    finding.command !== '' && copyButton(forThisNode(finding.command)));
}

export function details(data, rule, subject) {
  const finding = data.advice.find(each => each.rule === rule && each.subject === subject);
  if (!finding) return undefined;
  const region = data.regions.find(each => each.region === subject);
  const node = data.nodes.find(each => each.node === subject);
  const partition = partitionOf(data, finding);
  return {
    title: [badge(LEVELS[finding.severity], finding.severity), ' ', plain(rule)],
    body: [
      el('div', {}, el('p', {}, el('strong', {}, plain(finding.cause)), tags(data, finding)), el('p', {}, plain(finding.evidence))),
      region && el('ul', { class: 'cards' }, card(data, region)),
      node && list('Node', [node], nodeName),
      partition && list(data.page[0].proxy ? 'Partition' : 'Channel or partition', [partition], row => el('div', {}, partitionName(data, row)))],
    offers: finding.command !== '' && list('Next command', [forThisNode(finding.command)], copyButton),
    related: [
      statementList(data, 'Heaviest statements', row => row.region === subject),
      eventList(data, event => event.region === subject || event.node === subject)],
    runbook: data.runbooks.find(each => each.rule === rule)?.section,
  };
}
