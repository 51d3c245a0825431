// The primary of a replicated server, and below it the replicas with their lag.

import { colour, isStarting, label, nodes, primary, progressOf, sorted } from './cluster.js';
import { duration, element, find, many, match, write } from './dom.js';

const STATES = { in_sync: ['good', 'in sync'], behind: ['busy', 'behind'], down: ['bad', 'down'] };

/** Whether replicas name a primary that does not answer the console. */
const isPrimarySilent = () => nodes.get(primary?.name)?.isSilent;

/** The level and the text for a node that is not the primary. The primary knows best, if there is one. */
function stateOf(of) {
  if (isStarting(of)) return ['busy', 'starting'];
  if (of.isSilent) return STATES.down;
  if (isPrimarySilent()) return ['busy', 'lag unknown'];
  return STATES[progressOf(of.name)?.state] ?? ['busy', primary ? 'not heard by the primary' : 'waits for a primary'];
}

function box({ name }) {
  return element('li', {},
    element('span', { class: `dot ${colour(name)}` }), element('b'), element('span', { class: 'number' }),
    element('small'), element('small', { class: 'number' }));
}

function fill(item, level, ...texts) {
  item.dataset.level = level;
  texts.forEach((text, index) => write(item.children[index + 1], text));
}

function updatePrimary(item, { name, term }) {
  const [level, state] = isPrimarySilent() ? ['bad', 'primary, no answer'] : ['good', 'primary'];
  fill(item, level, label(name), `term ${term}`, state, '');
}

function updateReplica(item, of) {
  const [level, state] = stateOf(of);
  const progress = progressOf(of.name);
  const isLate = progress?.lag > 0; // otherwise, the missing writes are only those since its last heartbeat
  const lag = progress ? `lag ${isLate ? duration(progress.lag * 1000) : '< 1 s'}` : '';
  const missing = isLate ? `lacks ${many(Number(progress.missing), 'write', 'writes')}` : '';
  fill(item, level, label(of.name), lag, primary ? `replica, ${state}` : state, missing);
}

export function render() {
  const all = sorted();
  find('replication').hidden = !all.some(({ info }) => info.run_id); // the user may not send INFO
  find('no-primary').hidden = primary !== null;
  match(find('primary'), primary ? [primary] : [], ({ name }) => name, box, updatePrimary);
  match(find('replicas'), all.filter(({ name }) => name !== primary?.name), ({ name }) => name, box, updateReplica);
}
