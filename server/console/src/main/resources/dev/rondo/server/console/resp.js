// Requests to the nodes, and their replies, in RESP2. Strings from nodes are bytes: each character is one byte.
// shown() makes text of them, and bytesOf() makes bytes of what somebody has typed.

const strict = new TextDecoder('utf-8', { fatal: true });
const encoder = new TextEncoder();
const MAX_BYTES = 1024 * 1024;

export class ReplyError extends Error {}

function binary(bytes) {
  let text = '';
  for (let at = 0; at < bytes.length; at += 8192) {
    text += String.fromCharCode(...bytes.subarray(at, at + 8192));
  }
  return text;
}

export function bytesOf(text) {
  return binary(encoder.encode(text));
}

function toArray(bytes) {
  return Uint8Array.from(bytes, (character) => character.charCodeAt(0));
}

/** The text of a string from a node. Bytes that are no text are written as \x01. */
export function shown(bytes) {
  const escaped = (character) => '\\x' + character.charCodeAt(0).toString(16).padStart(2, '0');
  try {
    return strict.decode(toArray(bytes)).replace(/[\x00-\x08\x0b-\x1f\x7f]/g, escaped);
  } catch {
    return bytes.replace(/[^\x20-\x7e]/g, escaped);
  }
}

/** Reads all replies in an array of bytes. Errors are instances of ReplyError, and very large integers are BigInts. */
export function replies(bytes) {
  const all = [];
  let at = 0;
  function line() {
    const end = bytes.indexOf(13, at);
    const text = binary(bytes.subarray(at, end));
    at = end + 2;
    return text;
  }
  function reply() {
    const head = line();
    const rest = head.slice(1);
    switch (head[0]) {
      case '+': return rest;
      case '-': return new ReplyError(rest);
      case ':': return Number.isSafeInteger(Number(rest)) ? Number(rest) : BigInt(rest);
      case '$': {
        if (rest === '-1') return null;
        const start = at;
        at += Number(rest) + 2;
        return binary(bytes.subarray(start, at - 2));
      }
      case '*': return rest === '-1' ? null : Array.from({ length: Number(rest) }, reply);
      default: throw new Error('The node sent something unknown.');
    }
  }
  while (at < bytes.length) {
    all.push(reply());
  }
  return all;
}

export function replyInBase64(text) {
  return replies(toArray(atob(text)))[0];
}

/** A flat list of names and values as a list of pairs. */
export const pairs = (list) => list.flatMap((item, index) => (index % 2 ? [] : [[item, list[index + 1]]]));

/** A flat list of names and values as an object. */
export function fields(list) {
  const object = {};
  for (let i = 0; i + 1 < list.length; i += 2) {
    object[list[i]] = list[i + 1];
  }
  return object;
}

function encode(requests) {
  return toArray(requests
    .map((words) => `*${words.length}\r\n` + words.map((word) => `$${String(word).length}\r\n${word}\r\n`).join(''))
    .join(''));
}

// The id of the session is in sessionStorage, which only this tab can read, and only at this port.
const SESSION = 'session';

function credentials() {
  const session = sessionStorage.getItem(SESSION);
  return session ? { Authorization: `Bearer ${session}` } : {};
}

export async function logIn(user, password) {
  sessionStorage.setItem(SESSION, binary(await post('/login', [[bytesOf(user), bytesOf(password)]])));
}

export async function logOut() {
  await post('/logout', []).finally(() => sessionStorage.removeItem(SESSION));
}

/** The server-sent events of the console, until the connection ends. EventSource can't send credentials in a header. */
export async function* events() {
  const answer = await fetch('/events', { headers: credentials() }).catch(() => null);
  if (answer?.status === 401) dispatchEvent(new Event('login-needed'));
  if (!answer?.ok) return;
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read().catch(() => ({ done: true }));
    if (done) return;
    const texts = (rest + value).split('\n\n');
    rest = texts.pop();
    for (const text of texts) {
      const [, topic, data] = /^event: (.*)\ndata: (.*)$/.exec(text);
      yield { topic, data };
    }
  }
}

async function post(path, requests) {
  const body = encode(requests);
  if (body.length > MAX_BYTES) throw new Error('The console sends at most 1 MB at once. Use redis-cli.');
  let answer;
  try {
    answer = await fetch(path, { method: 'POST', headers: credentials(), body });
  } catch {
    throw new Error('The console does not answer. Is its node running?');
  }
  if (!answer.ok) {
    const error = new Error(await answer.text());
    if (answer.status === 401) {
      dispatchEvent(new Event('login-needed'));
    }
    throw error;
  }
  return new Uint8Array(await answer.arrayBuffer());
}

/** Sends requests to a node and returns the replies, errors among them. */
export async function send(node, ...requests) {
  const answers = replies(await post('/commands?node=' + encodeURIComponent(node), requests));
  if (answers.some((each) => each instanceof ReplyError && each.message.startsWith('NOAUTH'))) {
    dispatchEvent(new Event('login-needed'));
  }
  return answers;
}

/** Like send(), in a database. Throws if it can't be selected. */
export async function sendIn(database, node, ...requests) {
  if (!database) return send(node, ...requests);
  const answers = await send(node, ['SELECT', database], ...requests);
  if (answers[0] instanceof ReplyError) throw answers[0];
  return answers.slice(1);
}

/** Sends one request. If the node names another one for it, sends it there. Throws if the reply is an error. */
export const ask = (node, ...words) => askIn(0, node, ...words);

/** Like ask(), in a database. Only for reads, because the request runs in database 0 if SELECT fails. */
export async function askIn(database, node, ...words) {
  let target = node;
  for (let tries = 0; tries < 5; tries++) {
    const [reply] = await sendIn(database, target, words);
    const moved = reply instanceof ReplyError && /^MOVED \d+ (\S+)/.exec(reply.message);
    if (!moved) {
      if (reply instanceof ReplyError) throw reply;
      return reply;
    }
    target = moved[1];
  }
  throw new Error('The slot of this key is moving. Try again.');
}
