// The command line.

import { primary, self, sorted } from './cluster.js';
import { element, find, match } from './dom.js';
import { ReplyError, ask, bytesOf, shown } from './resp.js';

const MAX_ENTRIES = 100;
const MAX_LINES = 1000;
const ESCAPES = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/** Splits a line as redis-cli does: words, 'quoted' words, and "quoted" ones with \n and \x01. */
export function words(line) {
  const found = [];
  const word = /\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s"']+))(?=\s|$)/y;
  while (line.slice(word.lastIndex).trim()) {
    const match = word.exec(line);
    if (!match) throw new Error('A quote is not closed, or has no space after it.');
    const [, double, single, plain] = match;
    if (double !== undefined) {
      found.push(double.split(/(\\x[0-9a-fA-F]{2}|\\.)/).map((part) => (
        /^\\x../.test(part) ? String.fromCharCode(parseInt(part.slice(2), 16))
          : part[0] === '\\' ? ESCAPES[part[1]] ?? bytesOf(part.slice(1)) : bytesOf(part))).join(''));
    } else {
      found.push(bytesOf(single !== undefined ? single.replace(/\\'/g, "'") : plain));
    }
  }
  return found;
}

/** The lines of a reply, in the form of redis-cli. */
function lines(reply) {
  if (reply === null) return ['(nil)'];
  if (['number', 'bigint'].includes(typeof reply)) return [`(integer) ${reply}`];
  if (reply instanceof ReplyError) return [`(error) ${reply.message}`];
  if (!Array.isArray(reply)) return shown(reply).split(/\r?\n/);
  if (!reply.length) return ['(empty array)'];
  const width = String(reply.length).length;
  return reply.flatMap((item, index) => lines(item).map((line, at) => (
    at ? ' '.repeat(width + 2) : `${String(index + 1).padStart(width)}) `) + line));
}

function print(line, text, isError) {
  const output = find('output');
  output.append(element('p', { class: 'asked' }, line), element('pre', { class: isError ? 'error' : '' }, text));
  while (output.children.length > 2 * MAX_ENTRIES) output.firstElementChild.remove();
  output.scrollTop = output.scrollHeight;
}

async function run(line) {
  try {
    const request = words(line);
    if (!request.length) return;
    const all = lines(await ask(find('target').value, ...request));
    const rest = all.length > MAX_LINES ? `\n... and ${all.length - MAX_LINES} more lines` : '';
    print(line, all.slice(0, MAX_LINES).join('\n') + rest, false);
  } catch (error) {
    print(line, error.message, true);
  }
}

let offeredPrimary;

/** Offers the present nodes. In a replicated server, it chooses each new primary. */
export function render() {
  const target = find('target');
  const option = ({ name }) => element('option', { selected: name === self }, name);
  match(target, sorted(), ({ name }) => name, option, () => {});
  if (primary && primary.name !== offeredPrimary) {
    offeredPrimary = primary.name;
    target.value = offeredPrimary;
  }
}

export function start() {
  const input = find('command');
  const history = [];
  let at = 0;
  find('prompt').addEventListener('submit', (event) => {
    event.preventDefault();
    const line = input.value.trim();
    if (line && line !== history.at(-1)) history.push(line);
    at = history.length;
    input.value = '';
    run(line);
  });
  input.addEventListener('keydown', (event) => {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (!step) return;
    event.preventDefault();
    at = Math.max(0, Math.min(history.length, at + step));
    input.value = history[at] ?? '';
  });
}
