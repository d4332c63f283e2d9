// Connects the stream to the blocks. Each block is a module with render(data, now).

import * as banner from './banner.js';
import * as database from './database.js';
import * as details from './details.js';
import * as held from './held.js';
import * as history from './history.js';
import * as hot from './hot.js';
import * as nodes from './nodes.js';
import * as regions from './regions.js';
import * as rules from './rules.js';
import * as slow from './slow.js';
import * as statements from './statements.js';
import * as timeline from './timeline.js';
import * as totals from './totals.js';
import { byId, show } from './dom.js';
import { plain } from './format.js';
import { Stream } from './stream.js';

const BLOCKS = [banner, totals, regions, database, history, statements, rules, held, hot, nodes, slow, timeline];
const HIDDEN_POLL_MILLIS = 15_000;

const stream = new Stream(() => {
  // A locked page has no data to hold, and hides the button that would end the pause.
  if (stream.state === 'locked') isPaused = false;
  if (!isPaused) data = stream.data();
  // A hidden tab draws no frames.
  if (stream.state !== 'connecting') {
    banner.renderTitle(stream);
    if (document.hidden) stream.stop();
  }
  requestFrame();
});
let data = stream.data();
let isPaused = false;
let isFrameRequested = false;

function requestFrame() {
  if (isFrameRequested) return;
  isFrameRequested = true;
  requestAnimationFrame(() => {
    isFrameRequested = false;
    render();
  });
}

function render() {
  const [page] = data.page;
  const isLocked = stream.state === 'locked';
  const wasLocked = !byId('sign-in').hidden;
  byId('sign-in').hidden = !isLocked;
  byId('blocks').hidden = byId('pause').hidden = !page;
  byId('pause').setAttribute('aria-pressed', isPaused);
  show(byId('sign-in-reason'), isLocked && plain(stream.reason));
  banner.renderConnection(stream, data, isPaused);
  const restoreFocus = details.followFocus();
  if (page) BLOCKS.forEach(block => block.render(data, page.at_millis));
  details.render(data);
  restoreFocus();
  if (isLocked && !wasLocked) byId('token').focus();
}

byId('sign-in').addEventListener('submit', event => {
  event.preventDefault();
  stream.signIn(byId('token').value.trim());
  event.target.reset();
});

byId('pause').addEventListener('click', () => {
  isPaused = !isPaused;
  stream.onChange();
});

// Filters and pagers send 'input'. The plots follow the window and the colour scheme.
byId('blocks').addEventListener('input', requestFrame);
addEventListener('resize', requestFrame);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', requestFrame);

// A hidden tab gives its stream to another viewer. It takes one snapshot now and then, for its title.
document.addEventListener('visibilitychange', () => document.hidden ? stream.stop() : stream.start());
setInterval(() => document.hidden && stream.state !== 'locked' && stream.start(), HIDDEN_POLL_MILLIS);

/** Takes the token of a link that a starting node has printed, and removes it from the address bar. */
function followLink() {
  const token = /^#token=([\w.-]+)$/.exec(location.hash)?.[1];
  if (!token) return false;
  window.history.replaceState(null, '', location.pathname + location.search);
  stream.signIn(token);
  return true;
}

addEventListener('hashchange', followLink);
if (!followLink()) stream.start();

// The data ages also when nothing arrives.
setInterval(() => banner.renderConnection(stream, data, isPaused), 1000);
