// The commands that the blocks offer, and copying them.

import { byId, el, part, quiet, show } from './dom.js';
import { plain } from './format.js';

const COPIED_MILLIS = 3000;

/** Quotes a word for a POSIX shell. A CQL text reads better in double quotes, if nothing expands there. */
function quoted(word) {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  return word.includes("'") && !/["$`\\!]/.test(word) ? `"${word}"` : `'${word.replaceAll("'", "'\\''")}'`;
}

/** The address that reached this node from here, which the node's own may not. */
const admin = `${location.hostname}:${location.port || (location.protocol === 'https:' ? 443 : 80)}`;

/** One of this node's addresses, with a host that can be dialled. */
export const reachable = address => address.replace(/^(0\.0\.0\.0|\[::])(?=:)/, location.hostname);

export const command = (...words) => ['weir', ...words].map(quoted).join(' ');

/** A command that asks this node's admin port. */
export const adminCommand = (...words) => command(...words, '--admin', admin);

/** The button for a command that must reach a node of this region. */
export function regionCommand({ page: [page], nodes }, region, ...words) {
  if (region === page.region) return copyButton(adminCommand(...words));
  const there = nodes.filter(node => node.region === region && node.details?.admin);
  const node = there.find(each => each.status === 'READY') ?? there[0];
  if (!node) return quiet(`No node of ${region} reports its address.`);
  return [
    copyButton(command(...words, '--admin', node.details.admin)),
    // On another host, this address may reach another region.
    /^(127\.|localhost:|\[::1])/.test(node.details.admin) && el('p', {}, `Run it on the host of ${node.node}.`)];
}

/** Points a finding's command at this node, unless it names a node or is another program's. */
export const forThisNode = line =>
  line.startsWith('weir ') && !line.includes(' --admin ') ? `${line} --admin ${quoted(admin)}` : line;

/** A button that shows a command and copies it. It is one line, so pasting it runs nothing. */
export const copyButton = line =>
  el('button', { type: 'button', class: 'copy' }, el('code', {}, plain(line)), el('span', {}, 'Copy'));

export function showCommands(block, ...lines) {
  show(part(block, 'commands'), lines.filter(Boolean).map(copyButton));
}

let timer;

document.addEventListener('click', async event => {
  const code = event.target.closest('button.copy')?.querySelector('code');
  if (!code) return;
  const line = code.textContent;
  show(byId('copied'), await copy(code) ? `Copied: ${line}` : 'The browser refuses to copy. The command is selected.');
  clearTimeout(timer);
  timer = setTimeout(() => show(byId('copied')), COPIED_MILLIS);
});

async function copy(code) {
  try {
    await navigator.clipboard.writeText(code.textContent);
    return true;
  } catch {
    // Over plain HTTP, browsers offer the clipboard API to loopback addresses only.
    getSelection().selectAllChildren(code);
    return document.execCommand('copy');
  }
}
