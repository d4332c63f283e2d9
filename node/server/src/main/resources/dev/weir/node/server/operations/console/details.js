// The panel with the details of one statement, partition, rule, node or finding.

import * as finding from './banner.js';
import * as node from './nodes.js';
import * as partition from './partition.js';
import * as rule from './rules.js';
import * as statement from './statements.js';
import { badge, byId, el, part, show } from './dom.js';
import { clock } from './format.js';
import { runbook, runbookLink } from './runbook.js';

/** Each has details(data, ...identity): { title, body, offers, related, runbook }, or nothing once the subject is gone. */
const KINDS = { finding, node, partition, rule, statement };
const panel = byId('details');

let data;
/** While the panel is open: { subject, runbook, seenAt }. */
let opened;
let returnFocus;
/** Whether the browser is still removing the entry that a closed panel has had in its history. */
let isGoingBack = false;

// A reload closes the panel, but keeps its entry.
history.replaceState(null, '');

function viewOf([kind, ...identity]) {
  return KINDS[kind].details(data, ...identity);
}

export function render(newest) {
  data = newest;
  if (!opened) return;
  if (data.page.length === 0) {
    panel.close();
    return;
  }
  const view = viewOf(opened.subject);
  if (view) {
    opened.seenAt = data.page[0].at_millis;
    show(byId('details-title'), view.title);
    show(part('details', 'body'), view.body);
  }
  // The rules of a subject that is gone may have ended.
  show(part('details', 'related'), view?.related);
  const problem = view ? document.body.classList.contains('outdated') && 'Not live' : 'No longer listed';
  show(byId('details-state'), problem && badge('warning', `${problem}. These are the figures of ${clock(opened.seenAt)} UTC.`));
}

/** Returns a function that puts the focus back on an opener, wherever its row has moved. */
export function followFocus(button = document.activeElement) {
  const subject = button?.dataset.open;
  const block = button?.closest('section, dialog');
  return () => {
    if (!subject) return;
    const candidates = [button, ...block.querySelectorAll('[data-open]')];
    candidates.find(each => each.isConnected && each.dataset.open === subject)?.focus({ preventScroll: true });
  };
}

function open(button) {
  const subject = JSON.parse(button.dataset.open);
  const view = viewOf(subject);
  if (!view) return;
  opened = { subject, runbook: view.runbook };
  // These two stay as they are, so that no command changes between reading and copying it.
  show(part('details', 'offers'), view.offers);
  showRunbook(view.runbook);
  render(data);
  if (!panel.open) {
    returnFocus = followFocus(button);
    // The panel covers everything outside it.
    panel.append(byId('copied'));
    panel.showModal();
    if (!isGoingBack) addToHistory();
  }
  panel.scrollTop = 0;
  byId('details-close').focus();
}

/** The browser's Back button then closes the panel, which fills a phone's screen. */
const addToHistory = () => history.pushState('details', '');

addEventListener('popstate', () => {
  if (!isGoingBack) panel.close();
  else if (panel.open) addToHistory();
  isGoingBack = false;
});

async function showRunbook(anchor) {
  const back = anchor !== opened.runbook && el('p', {}, runbookLink(opened.runbook, 'Back to the first runbook'));
  show(part('details', 'runbook'), await runbook(anchor, data.regions.length > 1), back);
}

document.addEventListener('click', async event => {
  const button = event.target.closest('[data-open]');
  const link = event.target.closest('.runbook a');
  if (button) open(button);
  else if (event.target.id === 'details-close') panel.close();
  else if (link) {
    event.preventDefault();
    await showRunbook(link.dataset.section);
    part('details', 'runbook').focus();
  }
});

panel.addEventListener('pointerdown', event => {
  if (event.clientX < panel.getBoundingClientRect().left) panel.close();
});

panel.addEventListener('close', () => {
  // The event comes a frame late, when the next subject may be open.
  if (panel.open) return;
  opened = undefined;
  if (history.state === 'details' && !isGoingBack) {
    isGoingBack = true;
    history.back();
  }
  panel.after(byId('copied'));
  returnFocus();
});
