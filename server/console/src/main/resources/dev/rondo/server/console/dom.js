// Elements, numbers with units, and questions. Text from nodes only ever becomes text nodes, never HTML.

export const find = (id) => document.getElementById(id);

/** An element with properties and children. A property "class" is the list of its classes. */
export function element(name, properties = {}, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(properties)) {
    if (key === 'class') made.className = value;
    else if (key in made) made[key] = value;
    else made.setAttribute(key, value);
  }
  made.append(...children);
  return made;
}

export function svg(name, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  made.append(...children);
  return made;
}

/** Shows text, without touching the element if it has this text already. */
export function write(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

/**
 * Gives a parent one child for each item. Children stay as long as their items, so they keep the focus.
 * create(item) makes a child, and update(child, item) brings it up to date.
 */
export function match(parent, items, keyOf, create, update) {
  const present = new Map([...parent.children].map((child) => [child.dataset.key, child]));
  let place = parent.firstElementChild;
  for (const item of items) {
    const key = String(keyOf(item));
    let child = present.get(key);
    present.delete(key);
    if (!child) {
      child = create(item);
      child.dataset.key = key;
    }
    if (child === place) place = place.nextElementSibling;
    else parent.insertBefore(child, place);
    update(child, item);
  }
  present.forEach((child) => child.remove());
}

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

export const count = (number) => whole.format(number);

export const many = (number, one, several) => `${count(number)} ${number === 1 ? one : several}`;

export function size(bytes) {
  const units = ['B', 'KB', 'MB', 'GB', 'TB'];
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value >= 100 ? whole.format(value) : short.format(value)} ${units[unit]}`;
}

export function duration(ms) {
  if (ms < 1) return `${whole.format(ms * 1000)} µs`;
  if (ms < 1000) return `${short.format(ms)} ms`;
  const seconds = ms / 1000;
  if (seconds < 120) return `${whole.format(seconds)} s`;
  if (seconds < 7200) return `${whole.format(seconds / 60)} min`;
  return seconds < 172800 ? `${whole.format(seconds / 3600)} h` : `${whole.format(seconds / 86400)} days`;
}

let settleQuestion = () => {};

/** Asks before something dangerous. Resolves to true for yes. The further elements let the user choose. */
export function confirmed(title, explanation, action, ...choices) {
  const dialog = find('question');
  settleQuestion(); // the browser can report the end of the last question after this one has begun
  dialog.querySelector('h3').textContent = title;
  dialog.querySelector('p').textContent = explanation;
  dialog.querySelector('.danger').textContent = action;
  find('choices').replaceChildren(...choices);
  dialog.returnValue = 'no';
  dialog.showModal();
  return new Promise((resolve) => {
    settleQuestion = () => resolve(dialog.returnValue === 'yes');
    dialog.onclose = () => {
      if (!dialog.open) settleQuestion();
    };
  });
}

/** Lets a button run an action, one at a time. The button keeps the focus meanwhile, which "disabled" would take. */
export function onClick(id, action) {
  const button = find(id);
  button.addEventListener('click', async () => {
    if (button.ariaDisabled) return;
    button.ariaDisabled = 'true';
    try {
      await action();
    } finally {
      button.ariaDisabled = null;
    }
  });
}

let hiding;

/** Tells the user something for a few seconds. */
export function notify(text) {
  const notice = find('notice');
  notice.textContent = text;
  notice.hidden = false;
  clearTimeout(hiding);
  hiding = setTimeout(() => { notice.hidden = true; }, 8000);
}
