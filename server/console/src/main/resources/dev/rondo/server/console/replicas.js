// Compares the copies of all slots by the replies to RONDO DIGEST, with the rules of the class ReplicaComparison.

import { fields } from './resp.js';

/** The sequence number of a slot that changed while its digest was computed. */
const UNSETTLED = -1;

function* copiesOf({ id, digests }) {
  for (const [primary, runs] of Object.entries(fields(digests))) {
    for (let at = 0; at < runs.length; at += 4) {
      const [first, last, sequence, digest] = runs.slice(at, at + 4);
      for (let slot = first; slot <= last; slot++) yield { holder: id, primary, slot, sequence, digest };
    }
  }
}

/** Takes the id and reply of each node. Counts equal copies and undecided slots, and lists copies that differ. */
export function compare(replies) {
  const all = replies.flatMap((reply) => [...copiesOf(reply)]);
  const originals = new Map(all.filter(({ holder, primary }) => holder === primary)
    .map((copy) => [`${copy.primary} ${copy.slot}`, copy]));
  const undecided = new Set();
  const differing = [];
  let equal = 0;
  for (const copy of all.filter(({ holder, primary }) => holder !== primary)) {
    const original = originals.get(`${copy.primary} ${copy.slot}`);
    if (original?.sequence !== copy.sequence || copy.sequence === UNSETTLED) undecided.add(copy.slot);
    else if (original.digest === copy.digest) equal++;
    else differing.push(copy);
  }
  return { equal, undecided: undecided.size, differing };
}
