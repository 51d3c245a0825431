// The browser of keys. It asks for everything in parts: keys with SCAN, and values page by page.

import { form, primary, sorted } from './cluster.js';
import { count, duration, element, find, many, size } from './dom.js';
import { ReplyError, askIn, bytesOf, pairs, sendIn, shown } from './resp.js';

const KEYS_ON_PAGE = 50;
const KEYS_IN_STEP = 1000;
const MAX_STEPS = 200;
const ITEMS_ON_PAGE = 100;
const BYTES_ON_PAGE = 4096;
const MAX_DOCUMENT_BYTES = 1 << 20;
const LAST_ARRAY_INDEX = 2n ** 64n - 2n;

const expiry = (ms) => (ms < 0 ? 'never' : `in ${duration(ms)}`);

// ---- the search ----

/** The nodes that serve keys. */
function primaries() {
  if (form !== 'replicated') return sorted().filter(({ primarySlots }) => primarySlots !== 0);
  if (!primary) throw new Error('There is no primary.');
  return [primary];
}

/** The keys of all nodes, one node after the other. */
async function* scan(database, pattern, type) {
  for (const { name } of primaries()) {
    let cursor = '0';
    do {
      const words = ['SCAN', cursor, 'MATCH', bytesOf(pattern), 'COUNT', KEYS_IN_STEP, ...(type ? ['TYPE', type] : [])];
      const [next, keys] = await askIn(database, name, ...words);
      cursor = next;
      yield { name, keys };
    } while (cursor !== '0');
  }
}

let search = null; // the present one; an earlier one stops when it sees that it is not this one

async function more(of) {
  find('more-keys').hidden = true;
  try {
    let isOver = false;
    for (let step = 0; step < MAX_STEPS && of.waiting.length < KEYS_ON_PAGE && !isOver; step++) {
      find('found').textContent = `Searching ... ${count(of.shown + of.waiting.length)} keys found`;
      const { value, done } = await of.scan.next();
      if (of !== search) return;
      isOver = done;
      if (value) of.waiting.push(...value.keys.map((key) => ({ key, node: value.name })));
    }
    const page = of.waiting.splice(0, KEYS_ON_PAGE).sort((a, b) => (a.key < b.key ? -1 : 1));
    const rows = await describe(of.database, page);
    if (of !== search) return;
    find('key-list').append(...rows);
    of.shown += page.length;
    const hasMore = of.waiting.length > 0 || !isOver;
    find('found').textContent = `${count(of.shown)} ${of.shown === 1 ? 'key' : 'keys'}${hasMore ? ' so far' : ''}`;
    find('more-keys').hidden = !hasMore;
  } catch (error) {
    if (of === search) find('found').textContent = error.message;
  }
}

/** Rows for keys. Type, expiry and memory of the keys of one node come with one request. */
async function describe(database, page) {
  const rows = new Map();
  for (const node of new Set(page.map((each) => each.node))) {
    const keys = page.filter((each) => each.node === node).map(({ key }) => key);
    const requests = keys.flatMap((key) => [['TYPE', key], ['PTTL', key], ['MEMORY', 'USAGE', key]]);
    const facts = await sendIn(database, node, ...requests);
    keys.forEach((key, index) => {
      const [type, ttl, bytes] = facts.slice(index * 3, index * 3 + 3)
        .map((fact) => (fact instanceof ReplyError ? null : fact));
      const button = element('button', { class: 'key' }, shown(key));
      button.addEventListener('click', () => open(database, node, key, button));
      rows.set(key, element('tr', {}, element('th', { scope: 'row' }, button), element('td', {}, type ?? '–'),
        element('td', { class: 'number' }, ttl === null ? '–' : expiry(ttl)),
        element('td', { class: 'number' }, bytes === null ? '–' : size(bytes))));
    });
  }
  return page.map(({ key }) => rows.get(key));
}

// ---- values ----

const singles = (list) => list.map((item) => [item]);

/** A reader that goes on with a cursor, as HSCAN and SSCAN do. */
const byCursor = (command, rowsOf) => async (request, from = '0') => {
  const [next, items] = await request(command, from, 'COUNT', ITEMS_ON_PAGE);
  return { rows: rowsOf(items), next: next === '0' ? undefined : next };
};

/** A reader that goes on with an index. */
const byIndex = (command, rowsOf, ...options) => async (request, from = 0) => {
  const items = rowsOf(await request(command, from, from + ITEMS_ON_PAGE - 1, ...options), from);
  return { rows: items, next: items.length === ITEMS_ON_PAGE ? from + ITEMS_ON_PAGE : undefined };
};

const texts = (rows) => rows.map((row) => row.map((item) => String(item ?? '-')));

/** A filter or sketch does not keep its items, so its view has its properties. */
const summary = (title, command) => ({
  title,
  columns: ['Property', 'Value'],
  read: async (request) => ({ rows: texts(pairs(await request(command))) }),
});

/** A reader for a value that comes in one reply. Its position is the rows that are left. */
const atOnce = (rowsOf) => async (request, left) => {
  const rows = left ?? await rowsOf(request);
  const rest = rows.slice(ITEMS_ON_PAGE);
  return { rows: rows.slice(0, ITEMS_ON_PAGE), next: rest.length > 0 ? rest : undefined };
};

/**
 * How each type is shown: the command for its length, the columns, and a function that reads one page.
 * A type without a length shows its memory.
 */
const types = {
  string: {
    length: 'STRLEN',
    units: ['byte', 'bytes'],
    columns: [],
    async read(request, from = 0) {
      const part = await request('GETRANGE', from, from + BYTES_ON_PAGE - 1);
      return { rows: [[part]], next: part.length === BYTES_ON_PAGE ? from + BYTES_ON_PAGE : undefined };
    },
  },
  hash: { length: 'HLEN', units: ['field', 'fields'], columns: ['Field', 'Value'], read: byCursor('HSCAN', pairs) },
  set: { length: 'SCARD', units: ['member', 'members'], columns: ['Member'], read: byCursor('SSCAN', singles) },
  list: {
    length: 'LLEN',
    units: ['element', 'elements'],
    columns: ['Index', 'Element'],
    read: byIndex('LRANGE', (items, from) => items.map((item, index) => [String(from + index), item])),
  },
  zset: {
    title: 'sorted set',
    length: 'ZCARD',
    units: ['member', 'members'],
    columns: ['Member', 'Score'],
    read: byIndex('ZRANGE', pairs, 'WITHSCORES'),
  },
  stream: {
    length: 'XLEN',
    units: ['entry', 'entries'],
    columns: ['Entry', 'Fields'],
    async read(request, from = '-') {
      const entries = await request('XRANGE', from, '+', 'COUNT', ITEMS_ON_PAGE);
      const rows = entries.map(([id, items]) => [id, pairs(items).map((pair) => pair.join(': ')).join('\n')]);
      return { rows, next: entries.length === ITEMS_ON_PAGE ? `(${entries.at(-1)[0]}` : undefined };
    },
  },
  array: {
    length: 'ARCOUNT',
    units: ['element', 'elements'],
    columns: ['Index', 'Element'],
    async read(request, from = 0) {
      const rows = texts(await request('ARSCAN', from, LAST_ARRAY_INDEX, 'LIMIT', ITEMS_ON_PAGE + 1));
      return { rows: rows.slice(0, ITEMS_ON_PAGE), next: rows[ITEMS_ON_PAGE]?.[0] };
    },
  },
  'ReJSON-RL': {
    title: 'JSON',
    columns: [],
    read: atOnce(async (request) => [[await request('MEMORY USAGE') > MAX_DOCUMENT_BYTES
      ? 'This document is too large to show. Read a part of it with JSON.GET and a path.'
      : await request('JSON.GET', 'INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' ')]]),
  },
  'TopK-TYPE': {
    title: 'Top-K',
    columns: ['Item', 'Count'],
    read: atOnce(async (request) => texts(pairs(await request('TOPK.LIST', 'WITHCOUNT')))),
  },
  'MBbloom--': summary('Bloom filter', 'BF.INFO'),
  bloomfltr: summary('Bloom filter of Valkey', 'BF.INFO'),
  MBbloomCF: summary('Cuckoo filter', 'CF.INFO'),
  'CMSk-TYPE': summary('Count-Min sketch', 'CMS.INFO'),
  'TDIS-TYPE': summary('t-digest', 'TDIGEST.INFO'),
};

const WITHOUT_VALUE = {
  none: 'This key is gone.',
  quarantined: 'The value of this key is unknown. Delete or overwrite the key, or run rondo admin quarantine.',
};

async function open(database, node, key, button) {
  document.querySelector('.key[aria-current]')?.removeAttribute('aria-current');
  button.setAttribute('aria-current', 'true');
  const place = find('value');
  const request = (command, ...words) => askIn(database, node, ...command.split(' '), key, ...words);
  try {
    const name = await request('TYPE');
    const type = types[name];
    if (!type) {
      place.replaceChildren(element('p', { class: 'hint' }, WITHOUT_VALUE[name] ?? `A value of type ${name}.`));
      return;
    }
    const extent = type.length ? many(await request(type.length), ...type.units) : size(await request('MEMORY USAGE'));
    const ttl = await request('PTTL');
    const body = element('tbody');
    const next = element('button', { class: 'quiet' }, 'More');
    let position;
    const read = async () => {
      next.disabled = true;
      const page = await type.read(request, position);
      body.append(...page.rows.map((row) => element('tr', {}, ...row.map((text) => element('td', {}, shown(text))))));
      position = page.next;
      next.hidden = position === undefined;
      next.disabled = false;
    };
    next.addEventListener('click', () => read().catch((error) => { next.replaceWith(error.message); }));
    await read();
    place.replaceChildren(
      element('h3', {}, shown(key)),
      element('p', { class: 'hint' }, `${type.title ?? name}, ${extent}, expires ${expiry(ttl)}, on ${node}`),
      element('div', { class: 'scrolls', tabIndex: 0 }, element('table', { class: 'content' },
        element('thead', {}, element('tr', {}, ...type.columns.map((each) => element('th', {}, each)))), body)),
      next,
    );
  } catch (error) {
    place.replaceChildren(element('p', { class: 'error' }, error.message));
  }
  place.scrollIntoView({ block: 'nearest' }); // in narrow windows it is below the list
}

// ---- the form ----

function begin() {
  const fields = find('search').elements;
  const database = Number(fields.database.value);
  search = { database, scan: scan(database, fields.pattern.value || '*', fields.type.value), waiting: [], shown: 0 };
  find('key-list').replaceChildren();
  more(search);
}

/** Searches when the view opens for the first time. */
export function show() {
  if (!search) begin();
}

function showQuarantined() {
  const { pattern, type } = find('search').elements;
  pattern.value = '*';
  type.value = 'quarantined';
  begin();
  location.hash = 'keys';
}

export function start() {
  find('show-quarantined').addEventListener('click', showQuarantined);
  find('search').addEventListener('submit', (event) => {
    event.preventDefault();
    begin();
  });
  find('more-keys').addEventListener('click', () => more(search));
}
