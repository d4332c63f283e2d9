// The CQL rules in force, the labels that show where they apply, and the commands that add one.

import { adminCommand, regionCommand, showCommands } from './commands.js';
import { Pager, badge, byId, el, figures, list, opener, part, quiet, show, table } from './dom.js';
import { count, cqlName, inRegion, isVerbatim, plain, span } from './format.js';

const pager = new Pager('rules', 5);

export const reuses = ({ rule }) => rule.action === 'max-age' && !rule.dry_run;

const tag = (action, words) => [' ', el('span', { class: 'tag', 'data-action': action }, plain(words))];

export const ruleTag = ({ rule, isUnsure }) => tag(!rule.dry_run && rule.action,
  [rule.dry_run && 'dry run:', rule.action, rule.value, isUnsure && 'may apply'].filter(Boolean).join(' '));

export const ageTag = millis => millis > 0 && tag('max-age', `max-age ${millis}ms`);

/** Says why a throttled job yields. */
export const yieldsTag = row =>
  tag('priority', `${row.measured ? 'would yield' : 'yields'}: ${row.yields === 'rule' ? 'low priority' : 'it surges'}`);

/** Marks the saving of a region, or of all regions, if it may include earlier answers. */
export function savingTag({ rules }, region) {
  const ages = new Set(rules.filter(row => reuses(row) && (!region || row.region === region)).map(row => parseInt(row.rule.value)));
  return ages.size > 0 && tag('max-age', `max-age ${ages.size > 1 ? 'up to ' : ''}${Math.max(...ages)}ms`);
}

/** The labels of some rules, each wording once. */
export const ruleTags = rows => [...new Map(rows.map(ruleTag).map(each => [each[1].textContent, each])).values()];

/**
 * Whether a partition's name is its whole key. It may also be a statement, or hold values cut at 128 bytes.
 * A backslash may begin an escape, unless the node has said that the name is unchanged.
 */
export const isKey = (key, isUnchanged) => key.startsWith('(') && isVerbatim(isUnchanged ? key.replaceAll('\\', '') : key) && new TextEncoder().encode(key).length < 128;

/** Whether two spellings name one key; undefined if only the table's types could tell. */
function isSameKey(one, other) {
  if (!isKey(one, true) || !isKey(other, true)) return undefined;
  const folded = key => key.replace(/('[^']*')|[^']+/g, (all, text) => text ?? all.toLowerCase());
  const types = key => key.replace(/('[^']*')+|[^(), ]+/g, value => /^('|0x)?/.exec(value)[0]);
  if (folded(one) === folded(other)) return true;
  return types(one) === types(other) ? false : undefined;
}

/** The rules on a partition. Those that may miss some or all of its requests have isUnsure. */
export function rulesOfPartition({ rules, statements }, tableName, key) {
  const onTable = statements.filter(({ statement }) => statement.id === '' || statement.tables.includes(tableName));
  return rules.flatMap(({ region, rule }) => {
    const hasApplied = row => row.region === region && row.statement.rules.includes(rule.id);
    if (rule.table ? rule.table !== tableName : !onTable.some(hasApplied)) return [];
    const fits = rule.partition === '' || isSameKey(rule.partition, key);
    return fits === false ? [] : [{ region, rule, isUnsure: !fits || rule.statement !== '' || rule.caller !== '' || Boolean(rule.login) }];
  });
}

/** A partition's labels in a list: max-age wherever it may apply, and other rules where they surely do. */
export const partitionTags = (data, tableName, key) =>
  ruleTags(rulesOfPartition(data, tableName, key).filter(row => reuses(row) || !(row.isUnsure || row.rule.dry_run)));

const target = ({ region, rule }) => [
  !(rule.table || rule.statement || rule.caller || rule.login) && 'all statements',
  rule.table && el('bdi', {}, plain(`${cqlName(rule.table)} ${rule.partition}`.trim())),
  rule.statement && opener(['statement', region, rule.statement], `statement ${plain(rule.statement)}`),
  rule.caller && [quiet('caller '), el('bdi', {}, plain(rule.caller))],
  rule.login && [quiet('login '), el('bdi', {}, plain(rule.login))],
].filter(Boolean).map((each, index) => [index > 0 && quiet(' · '), each]);

const end = ({ rule }, now) => rule.ends_at_millis ? `in ${span(rule.ends_at_millis - now)}` : 'when removed';

/** The part of the details that lists a subject's rules. */
export const rulesInForce = (data, rows) => list('Rules in force', rows, row => {
  const removal = regionCommand(data, row.region, 'cql', 'rule', 'rm', row.rule.id);
  return el('div', {},
    el('p', {}, ruleTag(row), ' ', target(row), quiet(`${inRegion(data, row.region)}, ends ${end(row, data.page[0].at_millis)}`)),
    el('p', {}, plain(row.rule.reason)),
    removal);
});

export function details(data, region, id) {
  const row = data.rules.find(each => each.region === region && each.rule.id === id);
  return row && {
    title: ['Rule ', plain(id), quiet(inRegion(data, region))],
    body: figures(['matched', count(row.rule.matched)], ['refused', count(row.rule.refused)], ['nodes', count(row.rule.nodes)]),
    related: rulesInForce(data, [row]),
    runbook: 'a-statement-is-slow',
  };
}

/** What a rule can do: a name, its effect, and its options. */
export const ACTIONS = {
  share: ['Coalesce its reads', 'Identical reads that overlap get one query. No answer is older.', '--share', 'on'],
  reuse: ['Reuse its answers', 'A read may get an answer that is up to 100 ms old.', '--max-age', '100ms'],
  lower: ['Lower its priority', 'It yields to all other statements, and keeps most of its throughput.', '--priority', 'low'],
  limit: (most, isAboveUsual) => [
    isAboveUsual ? 'Limit its bursts' : 'Limit it',
    `At most ${most} at once in the region, though each node may run one. Other calls wait or fail.`, '--limit', `${most}`],
  block: ['Block it', 'Every call fails with an error that names the rule.', '--block'],
  blockCaller: name => ['Block its busiest caller', 'The other callers go on.', '--caller', name, '--block'],
};

/** The commands that would add a rule, in the order of the actions. */
export function offers(data, regions, targetOptions, actions) {
  const line = (region, options) => [
    regions.length > 1 && quiet(`in ${region}`),
    regionCommand(data, region, 'cql', 'rule', 'add', ...targetOptions, ...options, '--for', '10m')];
  return list(['Add a rule ', quiet('from a terminal')], actions.filter(Boolean), ([name, effect, ...options]) =>
    el('div', {}, el('p', {}, el('strong', {}, `${name}. `), quiet(effect)), regions.map(region => line(region, options))));
}

export function render({ rules, endpoints, regions, page: [{ proxy }] }, now) {
  byId('rules').hidden = rules.length === 0;
  const nodes = ({ region, rule }) => {
    const all = endpoints.find(each => each.region === region).nodes;
    return rule.nodes < all ? badge('warning', `${rule.nodes} of ${all}`) : count(rule.nodes);
  };
  const columns = [
    { title: 'rule', style: 'name', cell: row => [ruleTag(row), ' ', target(row)] },
    regions.length > 1 && { title: 'region', cell: row => row.region },
    { title: 'matched', style: 'number', cell: row => count(row.rule.matched) },
    { title: 'refused', style: 'number', cell: row => count(row.rule.refused) },
    { title: 'nodes', style: 'number', cell: nodes },
    { title: 'ends', cell: row => end(row, now) },
    { title: 'id', cell: row => opener(['rule', row.region, row.rule.id], el('code', {}, plain(row.rule.id))) },
    { title: 'reason', style: 'prose', cell: ({ rule }) => [plain(rule.reason), rule.problem !== '' && el('p', {}, badge('warning', plain(rule.problem)))] },
  ];
  const order = row => `${row.region} ${row.rule.action} ${row.rule.id}`;
  const unlisted = endpoints.reduce((total, each) => total + each.rule_count, -rules.length);
  show(part('rules', 'body'),
    pager.show(rules.toSorted((a, b) => order(a) < order(b) ? -1 : 1), page => table('Rules in force', columns, page)),
    proxy && el('p', {}, quiet('An added rule lasts while one proxy of the tier runs; cql.rules outlasts a restart of all.')),
    unlisted > 0 && el('p', {}, quiet(`and ${unlisted} more, which weir cql rule ls lists`)));
  showCommands('rules', adminCommand('cql', 'rule', 'ls'));
}
