// The first view: the state of the whole, the ring of a sharded cluster, nodes and links.

import { breakLink, healLink, removeNode } from './actions.js';
import {
  colour, form, isStarting, nodes, news, obstacle, primary, progressOf, safety, self, slots, sorted, label, SLOTS,
} from './cluster.js';
import { count, duration, element, find, many, match, size, svg, write } from './dom.js';
import * as replication from './replication.js';
import * as storage from './storage.js';

const CENTRE = 200;
const MAX_LABELS = 12;

// ---- the ring ----

function point(radius, turn) {
  const angle = turn * 2 * Math.PI - Math.PI / 2;
  return [CENTRE + radius * Math.cos(angle), CENTRE + radius * Math.sin(angle)].map((value) => value.toFixed(2));
}

/** A band of the ring between two slots, as a path. */
function band(inner, outer, first, last) {
  const from = first / SLOTS;
  const to = Math.min((last + 1) / SLOTS, from + 0.9999);
  const large = to - from > 0.5 ? 1 : 0;
  return `M${point(outer, from)}A${outer} ${outer} 0 ${large} 1 ${point(outer, to)}`
    + `L${point(inner, to)}A${inner} ${inner} 0 ${large} 0 ${point(inner, from)}Z`;
}

/** One path for each node, whatever the number of its ranges. */
function bands(inner, outer, ownerOf, kind) {
  const paths = new Map();
  let open = null;
  for (const range of [...slots, null]) {
    const owner = range && ownerOf(range);
    if (open && range && owner === open.owner && range.first === open.last + 1) {
      open.last = range.last;
      continue;
    }
    if (open && open.owner !== undefined) {
      paths.set(open.owner, (paths.get(open.owner) ?? '') + band(inner, outer, open.first, open.last));
    }
    open = range && { owner, first: range.first, last: range.last };
  }
  return [...paths].map(([owner, d]) => svg('path', { d, class: `${kind} ${colour(owner)}` }));
}

/** Links between nodes: the two names, whether both sides find it good, and who has broken it on purpose. */
function links() {
  const all = new Map();
  for (const of of nodes.values()) {
    for (const { address, state, broken } of of.links) {
      const pair = [of.name, address].sort();
      if (!nodes.has(address)) continue;
      const link = all.get(pair.join()) ?? { pair, isUp: true, cuts: [] };
      link.isUp &&= !of.isSilent && state === 'up' && broken === 'no';
      if (broken !== 'no') link.cuts.push({ on: of.name, to: address, broken });
      all.set(pair.join(), link);
    }
  }
  return [...all.values()].sort((a, b) => a.pair.join().localeCompare(b.pair.join(), 'en', { numeric: true }));
}

let drawn;

function ring() {
  const all = sorted();
  const state = JSON.stringify([slots, all.map(({ name, isSilent }) => [name, isSilent]), links()]);
  if (state === drawn) return;
  drawn = state;
  const radius = all.length > 1 ? 82 : 0;
  const places = new Map(all.map(({ name }, index) => [name, point(radius, (index + 0.5) / all.length)]));
  const lines = links().map(({ pair: [a, b], isUp }) => {
    const [x1, y1] = places.get(a);
    const [x2, y2] = places.get(b);
    return svg('line', { x1, y1, x2, y2, class: isUp ? 'link' : 'link broken' });
  });
  const dots = all.map(({ name, isSilent }) => {
    const [x, y] = places.get(name);
    const texts = all.length > MAX_LABELS ? [] : [svg('text', { x, y, dy: 4 }, label(name).slice(0, 15))];
    return svg('g', { class: `${colour(name)}${isSilent ? ' silent' : ''}` },
      svg('circle', { cx: x, cy: y, r: all.length > MAX_LABELS ? 8 : 25 }), ...texts);
  });
  const picture = find('ring');
  picture.replaceChildren(
    ...bands(152, 182, ({ owners }) => owners[0] ?? 'nobody', 'primary'),
    ...bands(136, 146, ({ owners }) => owners[1], 'replica'),
    ...bands(187, 194, ({ owners, target }) => (target[0] === owners[0] ? undefined : target[0]), 'moving'),
    ...lines, ...dots);
  picture.setAttribute('aria-label', all
    .map(({ name, primarySlots }) => `${name}: primary of ${count(primarySlots ?? 0)} slots`).join('; '));
}

// ---- the state of the whole ----

const sum = (ranges) => ranges.reduce((total, { first, last }) => total + last - first + 1, 0);

/** A sentence about the nodes that pass a test; empty if none does. */
function about(test, ofOne, ofSeveral = ofOne) {
  const names = sorted().filter(test).map(({ name }) => label(name));
  return names.length ? `${names.join(', ')} ${names.length === 1 ? ofOne : ofSeveral}` : '';
}

const amount = (number, one, several) => (number ? many(number, one, several) : '');
const isAway = (of) => !isStarting(of)
  && (of.isSilent || of.state === 'unreachable' || progressOf(of.name)?.state === 'down');

/** What any form can suffer from, the worst first. */
const faults = () => [
  ['bad', about(isAway, "can't be reached")],
  ['bad', about(({ state }) => ['away', 'excluded'].includes(state), 'is excluded', 'are excluded')],
  ['bad', about(storage.hasFullDisk, 'has a full disk', 'have full disks')],
  ['bad', sorted().some(storage.quarantinedKeys) && 'Keys are quarantined'],
  ['bad', amount(links().filter(({ isUp }) => !isUp).length, 'broken link', 'broken links')],
];

const starts = () => ['busy', about(isStarting, 'is starting', 'are starting')];
const withoutInfo = () => ['busy', !sorted().some(({ info }) => info.run_id) && 'This user may not see the server'];

/** For each form: levels and texts, the worst first. The first one with a text holds. */
const conditions = {
  single: () => [withoutInfo(), ...faults(), ['good', 'Single server']],

  replicated: () => [
    withoutInfo(),
    ['bad', !primary && 'There is no primary'],
    ...faults(),
    starts(),
    ['busy', about(({ name }) => progressOf(name)?.state === 'behind', 'is behind', 'are behind')],
    ['good', primary && `${many(nodes.size, 'node', 'nodes')}, the primary is ${label(primary.name)}`],
  ],

  sharded() {
    if (!slots.length) return [['busy', obstacle && 'This user may not see the cluster']];
    const unserved = SLOTS - sum(slots.filter(({ owners }) => owners.length));
    const moving = sum(slots.filter(({ owners, target }) => owners[0] !== target[0]));
    return [
      ['bad', amount(unserved, 'slot is not served', 'slots are not served')],
      ...faults(),
      ['busy', amount(moving, 'slot is moving', 'slots are moving')],
      starts(),
      ['good', `${many(nodes.size, 'node', 'nodes')}, all slots served`],
    ];
  },
};

function health() {
  const [level, text] = conditions[form]().find(([, said]) => said) ?? ['', ''];
  const target = find('health');
  target.className = level;
  write(target, text);
  find('safety').className = safety?.isSafe ? 'good' : 'bad';
  write(find('safety'), safety ? `${safety.isSafe ? 'Safe' : 'Not safe'}. ${safety.reasons.join(' ')}` : '');
}

// ---- tables ----

const cell = (name, properties) => element('td', { 'data-label': name, class: 'number', ...properties });

function nodeRow({ name }) {
  const button = element('button', { class: 'quiet', title: `Remove ${name}` }, 'Remove');
  button.addEventListener('click', () => removeNode(name));
  return element('tr', {},
    element('th', { scope: 'row' }, element('span', { class: `dot ${colour(name)}` }), element('span'),
      element('small')),
    ...['Keys', 'Memory', 'Commands/s', 'p99'].map((each) => cell(each)),
    ...['Slots', 'Replicas'].map((each) => cell(each, { 'data-forms': 'sharded' })),
    element('td', { class: 'actions', 'data-forms': 'replicated sharded' }, button));
}

function updateNode(row, of) {
  const [, name, state] = row.cells[0].children;
  const known = (value, format) => (value === undefined || value === null || of.isSilent ? '–' : format(value));
  write(name, of.name);
  const isWell = !of.isSilent && ['myself', 'reachable'].includes(of.state);
  state.className = isWell || isStarting(of) ? '' : 'bad';
  state.title = of.stopRefusal ?? '';
  write(state, [
    isWell ? 'reachable' : isStarting(of) ? 'starting' : of.isSilent ? 'no answer' : of.state,
    isWell && of.stopRefusal && 'must not stop',
    form === 'replicated' && primary && (of.name === primary.name ? 'primary' : 'replica'),
    form === 'sharded' && of.isCoordinator && 'coordinator',
    form !== 'single' && of.name === self && 'this page',
  ].filter(Boolean).join(', '));
  [
    known(of.keys, count),
    known(of.info.used_memory, size),
    known(of.rate, count),
    known(of.p99Ms, duration),
    known(of.primarySlots, count),
    known(of.replicas, count),
  ].forEach((text, index) => write(row.cells[index + 1], text));
  row.querySelector('button').hidden = nodes.size < 2;
}

function linkRow(link) {
  const row = element('tr', {}, element('th', { scope: 'row' }, link.pair.map(label).join(' – ')), element('td'),
    element('td', { class: 'actions' }, element('button', { class: 'quiet' })));
  row.querySelector('button').addEventListener('click', () => {
    if (row.link.cuts.length) healLink(row.link);
    else breakLink(row.link.pair);
  });
  return row;
}

function describeCuts(cuts) {
  const ways = new Set(cuts.flatMap(({ on, to, broken }) => [
    ...(broken === 'in' ? [] : [`${label(on)} → ${label(to)}`]),
    ...(broken === 'out' ? [] : [`${label(to)} → ${label(on)}`]),
  ]));
  return ways.size === 1 ? `broken ${[...ways][0]}` : 'broken both ways';
}

function updateLink(row, link) {
  row.link = link;
  row.cells[1].className = link.isUp ? 'good' : 'bad';
  write(row.cells[1], link.isUp ? 'up' : link.cuts.length ? describeCuts(link.cuts) : 'down');
  const button = row.querySelector('button');
  write(button, link.cuts.length ? 'Heal' : 'Break');
  button.title = `${button.textContent} the link ${row.cells[0].textContent}`;
}

export function render() {
  health();
  if (form === 'sharded') ring();
  if (form === 'replicated') replication.render();
  storage.render();
  match(find('nodes'), sorted(), ({ name }) => name, nodeRow, updateNode);
  match(find('links'), links(), ({ pair }) => pair.join(), linkRow, updateLink);
  write(find('links-hint'),
    obstacle && 'Links are shown to users who may send RONDO, if nodes run with --enable-admin-command yes.');
  document.querySelectorAll('.for-admins').forEach((button) => { button.hidden = obstacle !== ''; });
  match(find('news'), news.slice(0, 8), ({ at, key }) => `${at} ${key}`, () => element('li'), (item, { at, text }) => {
    write(item, `${new Date(at).toLocaleTimeString('en-GB')}  ${text}`);
  });
}
