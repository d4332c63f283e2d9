// Shows a section of the manual's runbooks. It knows the Markdown that the file uses, and no HTML.

import { badge, el, nothing, quiet, table } from './dom.js';

const INLINE = /(`[^`]+`|\*\*.+?\*\*|\*[^*]+\*|\[[^\]]+\]\([^)]+\))/;
const ITEM = /^(?:\d+\.|-) /m;

let sections;

async function load() {
  const response = await fetch(new URL('./runbooks.md', import.meta.url));
  if (!response.ok) throw new Error(response.statusText);
  const text = (await response.text()).replaceAll('\r', '');
  // A section ends at the next heading of the second level, so it includes its subsections.
  return new Map([...text.matchAll(/^###? (.+)/gm)].map(({ 0: line, 1: title, index }) => [
    title.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-'),
    { title, body: text.slice(index + line.length).split(/^## /m)[0] }]));
}

const loaded = () => sections ??= load().catch(() => { sections = undefined; });

// The node may be gone when the operator needs the runbook.
loaded();

export async function runbook(anchor, hasSeveralRegions) {
  const section = (await loaded())?.get(anchor);
  if (!section) return nothing('This node has no runbook for this. See docs/operations/runbooks.md.');
  const body = hasSeveralRegions ? section.body : section.body.split('### With several regions')[0];
  return [
    el('h3', {}, quiet('Runbook: '), section.title),
    /\b(eu|chat)\b/.test(body) && el('p', {},
      badge('warning', 'The names are examples.'), ' “eu” has the problem, “us” is healthy, and “chat” is the keyspace. Put in yours.'),
    body.match(/```[^]*?```|(?:.+\n?)+/g).map(text => block(text.trim()))];
}

export const runbookLink = (anchor, words) => el('a', { href: '#runbook', 'data-section': anchor }, words);

function block(text) {
  if (text.startsWith('```')) return el('pre', {}, el('code', {}, text.split('\n').slice(1, -1).join('\n')));
  if (text.startsWith('### ')) return el('h4', {}, text.slice(4));
  if (text.startsWith('|')) {
    const [head, , ...rows] = text.split('\n').map(line => line.split('|').slice(1, -1).map(cell => cell.trim()));
    return table(head.join(', '), head.map((title, index) => ({ title, cell: row => inline(row[index]) })), rows);
  }
  if (text.search(ITEM) !== 0) return el('p', {}, inline(text));
  return el(text.startsWith('-') ? 'ul' : 'ol', {}, text.split(ITEM).slice(1).map(item => el('li', {}, inline(item))));
}

const inline = text => text.replace(/\s+/g, ' ').split(INLINE).map((piece, index) => index % 2 === 0 ? piece : marked(piece));

function marked(text) {
  if (text.startsWith('`')) return el('code', { class: text.startsWith('`--') && 'option' }, text.slice(1, -1));
  if (text.startsWith('**')) return el('strong', {}, inline(text.slice(2, -2)));
  if (text.startsWith('*')) return el('em', {}, inline(text.slice(1, -1)));
  const [label, target] = text.slice(1, -1).split('](');
  return target.startsWith('#')
    ? runbookLink(target.slice(1), inline(label))
    : [inline(label), quiet(` (${new URL(target, 'file:///docs/operations/').pathname.slice(1)})`)];
}
