// The keys and slots that cost the most. Measuring slows the nodes down, so it begins only with a button.

import { answering, colour, label, sorted } from './cluster.js';
import { count, duration, element, find, match, onClick, size, write } from './dom.js';
import { ask, fields, pairs, shown } from './resp.js';

const ROWS = 8;
const SEARCH_S = 3;
const POLL_MS = 250;
/** A node lists keys by time and by traffic. With long lists, most keys of the first are in the second too. */
const KEYS_OF_NODE = 64;

const known = (value, format) => (value === undefined || Number.isNaN(value) ? '–' : format(value));

function row(title, node, figures) {
  return element('tr', {}, element('th', { scope: 'row' }, title),
    element('td', { class: 'node', 'data-forms': 'replicated sharded' },
      element('span', { class: `dot ${colour(node)}` }), label(node)),
    ...figures.map((text) => element('td', { class: 'number' }, text)));
}

// ---- keys ----

/** The node ends the search by itself, even if the page is closed meanwhile. */
async function hotKeysOf(node) {
  await ask(node, 'HOTKEYS', 'START', 'METRICS', 2, 'CPU', 'NET', 'COUNT', KEYS_OF_NODE, 'DURATION', SEARCH_S);
  let result;
  for (let waitMs = SEARCH_S * 1000; !result || result['tracking-active']; waitMs = POLL_MS) {
    await new Promise((resolve) => setTimeout(resolve, waitMs));
    const reply = await ask(node, 'HOTKEYS', 'GET');
    if (!reply) return []; // somebody has reset the search
    result = fields(reply[0]);
  }
  const bytes = new Map(pairs(result['by-net-bytes']));
  return pairs(result['by-cpu-time-us']).map(([key, us]) => ({ key, node, us, bytes: bytes.get(key) }));
}

async function findHotKeys() {
  const hint = find('hot-keys-hint');
  write(hint, `Measuring for ${SEARCH_S} s ...`);
  const failures = new Set();
  const found = await Promise.all(answering().map(({ name }) => hotKeysOf(name).catch(({ message }) => {
    failures.add(message);
    return [];
  })));
  const keys = found.flat().sort((a, b) => b.us - a.us).slice(0, ROWS);
  find('hot-keys').replaceChildren(...keys.map(({ key, node, us, bytes }) => (
    row(shown(key), node, [duration(us / 1000), known(bytes, size)]))));
  const when = `in the ${SEARCH_S} s before ${new Date().toLocaleTimeString('en-GB')}`;
  write(hint, [...failures].join(' ') || (keys.length ? `What keys cost ${when}.` : `No key was used ${when}.`));
}

// ---- slots ----

const topSlots = () => sorted().flatMap((node) => node.topSlots);
const isMeasured = () => topSlots().some((slot) => 'cpu-usec' in slot);

async function switchMeasuring() {
  const value = isMeasured() ? 'no' : 'yes';
  await Promise.all(answering().map(({ name }) => ask(name, 'CONFIG', 'SET', 'cluster-slot-stats-enabled', value)));
}

const figuresOf = (slot) => [
  count(slot['key-count']),
  known(slot['cpu-usec'] / 1000, duration),
  known(slot['network-bytes-in'] + slot['network-bytes-out'], size),
];

export function render() {
  const metric = isMeasured() ? 'cpu-usec' : 'key-count';
  const top = topSlots().filter((slot) => slot[metric] > 0).sort((a, b) => b[metric] - a[metric]).slice(0, ROWS);
  match(find('hot-slots'), top, ({ slot, node }) => `${slot} ${node}`,
    (each) => row(String(each.slot), each.node, figuresOf(each)),
    ({ cells }, each) => figuresOf(each).forEach((text, index) => write(cells[index + 2], text)));
  write(find('measure-slots'), isMeasured() ? 'Stop measuring' : 'Measure');
  write(find('hot-slots-hint'), isMeasured() ? 'What slots have cost since the measuring began.'
    : 'The load is not measured. These slots have the most keys.');
}

export function start() {
  onClick('find-hot-keys', findHotKeys);
  onClick('measure-slots', switchMeasuring);
}
