// What the buttons of the cluster do: the actions of ./rondo admin. The page shows the error of one that fails.

import { answering, form, label, nodes, self } from './cluster.js';
import { compare } from './replicas.js';
import { confirmed, count, element, find, many, notify, onClick, write } from './dom.js';
import { ask } from './resp.js';

const MAX_DIFFERENCES = 8;

export async function removeNode(name) {
  const isGroup = form === 'replicated';
  if (await confirmed(`Remove ${name} from the ${isGroup ? 'group' : 'cluster'}?`,
    `${isGroup ? 'The node ends, and its clients must connect again.'
      : 'The node hands over its slots and ends. Clients notice nothing.'} Only its machine can start it again.`,
    'Remove')) {
    await ask(self, 'CLUSTER', 'LEAVE', name);
    notify(isGroup ? `${name} leaves the group.` : `${name} hands over its slots.`);
  }
}

// ---- links ----

/** The page's own node breaks its links itself. A login at the other node would need the broken link. */
export async function breakLink(pair) {
  const [on, to] = pair[1] === self ? [pair[1], pair[0]] : pair;
  const direction = element('select', { id: 'direction' },
    element('option', { value: '' }, 'in both directions'),
    element('option', { value: 'OUT' }, `only from ${label(on)} to ${label(to)}`),
    element('option', { value: 'IN' }, `only from ${label(to)} to ${label(on)}`));
  if (await confirmed(`Break the link ${pair.map(label).join(' – ')}?`,
    'The two nodes take each other for dead until you heal the link. Writes to one side can be lost.',
    'Break link', element('label', {}, 'Drop the traffic', direction))) {
    await ask(on, 'RONDO', 'BREAK-LINK', to, ...(direction.value ? ['ONEWAY', direction.value] : []));
    notify('The link is broken.');
  }
}

/** The page's own node comes first, because a login at the others needs its links. */
const ownFirst = (items, nameOf) => items.toSorted((a, b) => (nameOf(b) === self) - (nameOf(a) === self));

export async function healLink({ cuts }) {
  for (const { on, to } of ownFirst(cuts, (cut) => cut.on)) await ask(on, 'RONDO', 'HEAL-LINK', to);
  notify('The link is healed.');
}

async function healAll() {
  const failures = [];
  let healed = 0;
  for (const { name } of ownFirst(answering(), (node) => node.name)) {
    await ask(name, 'RONDO', 'HEAL-ALL').then((number) => { healed += number; }, (error) => failures.push(error));
  }
  notify([`${many(healed, 'link', 'links')} healed.`, ...failures.map(({ message }) => message)].join(' '));
}

// ---- slots ----

async function rebalance() {
  await ask(self, 'RONDO', 'REBALANCE');
  notify('The slots are being planned anew.');
}

async function compareReplicas() {
  const result = find('comparison');
  write(result, '');
  const members = answering().filter(({ state }) => !['away', 'excluded', 'unreachable'].includes(state));
  const { equal, undecided, differing } = compare(await Promise.all(
    members.map(async ({ id, name }) => ({ id, digests: await ask(name, 'RONDO', 'DIGEST') }))));
  const holderOf = ({ holder }) => [...nodes.values()].find(({ id }) => id === holder)?.name ?? holder;
  const places = differing.slice(0, MAX_DIFFERENCES).map((each) => `slot ${each.slot} on ${holderOf(each)}`);
  result.classList.toggle('bad', differing.length > 0);
  write(result, [
    `${count(equal)} replicas hold what their primaries do.`,
    undecided && `${many(undecided, 'slot was', 'slots were')} not compared: written to, or in a full sync.`,
    differing.length && `${many(differing.length, 'replica differs', 'replicas differ')}, such as ${places.join(', ')}. `
      + 'RONDO DIGEST SLOT on both nodes tells in which keys.',
  ].filter(Boolean).join(' '));
}

export function start() {
  onClick('heal-all', healAll);
  onClick('rebalance', rebalance);
  onClick('compare', compareReplicas);
}
