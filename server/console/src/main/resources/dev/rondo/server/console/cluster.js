// What is known of the cluster. It grows out of the events of the console, each with the reply of one node.

import { ReplyError, events, fields, replyInBase64 } from './resp.js';

export const SLOTS = 16384;
const COLOURS = 8;
const MAX_NEWS = 50;
const RECONNECT_MS = 2000;
/** Moves of slots between the same two nodes are one piece of news if they are not further apart than this. */
const SAME_MOVE_MS = 15000;
/** What the console itself asks every second, which would hide the work of others. */
const OWN_COMMANDS = /^(info|latency|rondo|auth|hotkeys|cluster\|slot)/;

/** The node that the page comes from. */
export let self = '';
/** Who is logged in; empty if nobody is. */
export let user = '';
/** Nodes by address. */
export const nodes = new Map();
/** Ranges of slots: first, last, owners and planned owners. The primary is the first owner. */
export let slots = [];
export const news = [];
/** Why links can't be shown or broken; empty if they can. */
export let obstacle = '';
/** The answer of the safety check; null until there is one. */
export let safety = null;
/** 'single', 'replicated' or 'sharded'; empty until the console has said it. */
export let form = '';
/** The name and term of the primary of a replicated server; null if no node knows one. */
export let primary = null;
/** Whether the page has had a primary, so that changes are news. */
let hadPrimary = false;
/** Counts the streams of events. Each one begins with the form, and names all members before its first tick. */
let stream = 0;

function node(name) {
  if (!nodes.has(name)) {
    if (slots.length || hadPrimary) tell(`${label(name)} has joined.`);
    nodes.set(name, { name, state: 'reachable', isSilent: false, info: {}, links: [], topSlots: [] });
  }
  return nodes.get(name);
}

/** The nodes by address. Each has a colour, which it keeps. */
export function sorted() {
  const all = [...nodes.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  for (const each of all.filter(({ colour }) => colour === undefined)) {
    const taken = all.map(({ colour }) => colour);
    each.colour = 0;
    while (taken.includes(each.colour) && each.colour < COLOURS - 1) each.colour++;
  }
  return all;
}

/** The nodes that answer. */
export const answering = () => sorted().filter(({ isSilent }) => !isSilent);

/** What the primary of a replicated server says of a replica: state, missing writes and lag. Undefined if nothing. */
export function progressOf(name) {
  const source = nodes.get(primary?.name);
  return source?.isSilent ? undefined : source?.progress?.find(({ address }) => address === name);
}

/** Whether a node is a member, but does not let clients in yet. */
export const isStarting = ({ name, isSilent, info, state }) => isSilent && !info.server_time_usec
  && !['away', 'unreachable'].includes(state) && (form === 'sharded' || progressOf(name)?.state === 'behind');

/** The class that gives an element the colour of a node. */
export const colour = (name) => (nodes.has(name) ? `node-${nodes.get(name).colour}` : 'nobody');

/** The shortest name that tells nodes apart: the port if they are all on one host. */
export function label(name) {
  const host = (address) => address.slice(0, address.lastIndexOf(':'));
  const isOneHost = [...nodes.keys()].every((each) => host(each) === host(name));
  return isOneHost ? name.slice(name.lastIndexOf(':') + 1) : name;
}

function tell(text, key = text) {
  news.unshift({ text, key, at: Date.now() });
  news.length = Math.min(news.length, MAX_NEWS);
}

// ---- one function for each topic ----

const topics = {
  info(of, reply) {
    of.info = Object.fromEntries(reply.split('\r\n').map((line) => line.split(/:(.*)/).slice(0, 2)));
    of.keys = [...reply.matchAll(/^db\d+:keys=(\d+)/gm)].reduce((sum, [, keys]) => sum + Number(keys), 0);
    of.progress = [...reply.matchAll(/^raft_replica\d+:(.*)/gm)]
      .map(([, line]) => Object.fromEntries(line.split(',').map((field) => field.split('='))));
  },

  /** Rate and 99th percentile since the last reply. Histograms count from the start of the node. */
  latency(of, reply) {
    const buckets = new Map();
    let calls = 0;
    for (const [name, command] of Object.entries(fields(reply))) {
      if (OWN_COMMANDS.test(name)) continue;
      const histogram = fields(command);
      calls += histogram.calls;
      let before = 0;
      for (const [limit, upToHere] of Object.entries(fields(histogram.histogram_usec))) {
        buckets.set(Number(limit), (buckets.get(Number(limit)) ?? 0) + upToHere - before);
        before = upToHere;
      }
    }
    const atUs = Number(of.info.server_time_usec);
    if (of.latest && atUs > of.latest.atUs) {
      of.rate = Math.max(0, (calls - of.latest.calls) / (atUs - of.latest.atUs) * 1e6);
      of.p99Ms = percentile(buckets, of.latest.buckets);
    }
    of.latest = { calls, buckets, atUs };
  },

  links(of, reply) {
    of.links = reply.map(fields);
  },

  'slot-stats'(of, reply) {
    of.topSlots = reply.map(([slot, figures]) => ({ slot, node: of.name, ...fields(figures) }));
  },

  nodes(of, reply) {
    const seen = new Set();
    for (const facts of reply.map(fields)) {
      const each = node(facts.address);
      seen.add(each.name);
      if (each.id && facts.state !== each.state) tell(`${label(each.name)} is ${facts.state}.`);
      Object.assign(each, {
        id: facts.id,
        state: facts.state,
        isCoordinator: facts.coordinator === 1,
        primarySlots: facts['primary-slots'],
        replicas: facts['replica-slots'],
      });
    }
    for (const each of [...nodes.values()].filter(({ name, state }) => !seen.has(name) && state !== 'excluded')) {
      tell(`${label(each.name)} is no longer a member.`);
      Object.assign(each, { state: 'excluded', isCoordinator: false, primarySlots: 0, replicas: 0 });
    }
  },

  check(of, reply) {
    const answer = fields(reply);
    safety = { isSafe: answer.safe === 1, reasons: answer.reasons };
    for (const facts of answer.nodes.map(fields).filter(({ address }) => nodes.has(address))) {
      nodes.get(facts.address).stopRefusal = facts['stop-refusal'];
    }
  },

  slots(of, reply) {
    useSlots(reply.map(([first, last, owners, target]) => ({ first, last, owners, target })));
  },

  /** The fallback for users that may not send RONDO. It has no replicas. */
  'cluster-slots'(of, reply) {
    if (!obstacle) return;
    const ranges = reply.map(([first, last, [host, port]]) => ({ first, last, owners: [`${host}:${port}`] }));
    ranges.forEach((range) => { range.target = range.owners; });
    const sizes = new Map();
    ranges.forEach(({ first, last, owners: [name] }) => sizes.set(name, (sizes.get(name) ?? 0) + last - first + 1));
    nodes.forEach((each) => { each.primarySlots = sizes.get(each.name) ?? 0; });
    useSlots(ranges);
  },
};

function percentile(buckets, before) {
  const fresh = [...buckets]
    .map(([limit, calls]) => [limit, calls - (before.get(limit) ?? 0)])
    .sort(([a], [b]) => a - b);
  let missing = fresh.reduce((sum, [, calls]) => sum + calls, 0) * 0.99;
  if (missing <= 0) return null;
  return fresh.find(([, calls]) => (missing -= calls) <= 0)[0] / 1000;
}

function useSlots(ranges) {
  const before = primaries(slots);
  slots = ranges;
  if (!before.length) return;
  const moved = new Map();
  primaries(slots).forEach((owner, slot) => {
    if (owner !== before[slot]) {
      const move = `${before[slot] ?? ''} ${owner ?? ''}`;
      moved.set(move, (moved.get(move) ?? 0) + 1);
    }
  });
  moved.forEach((number, move) => {
    const [from, to] = move.split(' ');
    const last = news.find((each) => each.key === move);
    const isSame = last && Date.now() - last.at < SAME_MOVE_MS;
    const total = number + (isSame ? last.slots : 0);
    if (isSame) news.splice(news.indexOf(last), 1);
    tell(`${total} slots: ${from ? label(from) : 'nobody'} → ${to ? label(to) : 'nobody'}`, move);
    news[0].slots = total;
  });
}

function primaries(ranges) {
  const all = ranges.length ? new Array(SLOTS) : [];
  ranges.forEach(({ first, last, owners }) => all.fill(owners[0], first, last + 1));
  return all;
}

/** Nodes can disagree during an election or a split. The highest term wins. */
function findPrimary() {
  const before = primary;
  primary = answering()
    .filter(({ info }) => info.raft_primary)
    .map(({ info }) => ({ name: info.raft_primary, term: Number(info.raft_term) }))
    .sort((a, b) => b.term - a.term)[0] ?? null;
  if (hadPrimary && primary?.name !== before?.name) {
    tell(primary ? `${label(primary.name)} is the primary, in term ${primary.term}.` : 'There is no primary.');
  }
  hadPrimary ||= primary !== null;
}

function forget(name) {
  if (nodes.delete(name)) tell(`${label(name)} can't be reached.`);
}

/** A new stream does not report the nodes that have left since the last one ended. */
function forgetEarlierMembers() {
  [...nodes.values()].filter((each) => each.stream < stream).forEach(({ name }) => forget(name));
}

// ---- events ----

function takeReply(topic, name, reply) {
  if (topic === 'nodes' || form === 'single') self = name; // nobody else is asked for it
  const of = node(name);
  of.isSilent = false;
  if (!(reply instanceof ReplyError)) {
    if (topic === 'nodes') obstacle = '';
    topics[topic](of, reply);
  } else if (reply.message.startsWith('NOAUTH')) {
    dispatchEvent(new Event('login-needed'));
  } else if (topic === 'nodes') {
    obstacle = reply.message;
  }
}

function take(topic, data) {
  const [name, text] = data.split(' ');
  if (topic in topics) takeReply(topic, name, replyInBase64(text));
  else if (topic === 'user') user = atob(data);
  else if (topic === 'form') [form, stream] = [data, stream + 1];
  else if (topic === 'member') node(name).stream = stream;
  else if (topic === 'tick') forgetEarlierMembers();
  else if (topic === 'gone') forget(name);
  else if (topic === 'silent' && nodes.has(name)) {
    Object.assign(nodes.get(name), { isSilent: true, rate: null, p99Ms: null, latest: null });
  }
  if (form === 'replicated') findPrimary();
}

/** Follows the cluster for as long as the page is open. Calls changed(topic) after each event. */
export async function follow(changed) {
  for (;;) {
    for await (const { topic, data } of events()) {
      try {
        take(topic, data);
        changed(topic);
      } catch (error) {
        reportError(error); // one event must not end the view
      }
    }
    changed('lost');
    await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
  }
}
