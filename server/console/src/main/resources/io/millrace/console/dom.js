// Builds elements. User data, such as keys, values and names, enters the page only as text: no
// module uses innerHTML, and the server forbids inline scripts.
import { address } from './address.js';
import { number } from './format.js';

export const main = document.getElementById('main');
const MAX_PHONE_COLUMNS = 4;

export function element(tag, attributes = {}, ...children) {
  const node = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) {
      node.addEventListener(name.slice(2), value);
    } else if (value !== false && value !== undefined) {
      node.setAttribute(name, value === true ? '' : value);
    }
  }
  node.append(...children);
  return node;
}

export function say(text, isAlarm = false) {
  const message = document.getElementById('message');
  message.textContent = text;
  message.className = isAlarm ? 'alarm' : '';
}

/** Marks the link in the header whose page begins with a name. */
export function markPage(name) {
  for (const each of document.querySelectorAll('header nav a')) {
    each.ariaCurrent = each.hash.startsWith(`#/${name}`) ? 'page' : null;
  }
  document.querySelector('header [aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}

/** Runs the action of a button or form, and shows its error. */
export async function attempt(work) {
  const focused = document.activeElement;
  try {
    say('');
    await work();
  } catch (failure) {
    if (failure.name !== 'AbortError') {
      say(failure.message, true);
    }
  }
  restoreFocus(focused);
}

/** A button loses the keyboard focus when its action disables it for a while, or renders it again. */
function restoreFocus(former) {
  if (document.activeElement === document.body && former instanceof HTMLButtonElement) {
    const name = (node) => node.ariaLabel ?? node.textContent;
    const successor = former.isConnected ? former : [...main.querySelectorAll('button')].find((each) => name(each) === name(former));
    successor?.focus({ preventScroll: true });
  }
}

/** Formats a value for which the server sends -1 if it cannot find it out. */
export const orUnknown = (value, format = number.format) =>
  (value < 0 ? element('span', { class: 'none' }, 'unknown') : format(value));

/** Formats a value that is often 0, or not measured. A dash lets the others stand out. */
export const orDash = (value, format = number.format) => (value > 0 ? format(value) : element('span', { class: 'quiet' }, '–'));

/** A table. `columns`: the title, a function that renders a cell, and a CSS class. */
export function table(caption, columns) {
  const body = element('tbody');
  const head = element('tr', {}, ...columns.map(([title, , kind = '']) =>
    element('th', { scope: 'col', class: kind }, title || element('span', { class: 'unseen' }, 'Actions'))));
  const node = element('div', { class: 'scroll', tabindex: '0', role: 'region', 'aria-label': caption },
    element('table', { class: columns.length > MAX_PHONE_COLUMNS && 'stacked' }, element('thead', {}, head), body));
  const row = (line) => element('tr', {}, ...columns.map(([title, cell, kind = '']) => {
    const content = cell(line);
    return content instanceof Node && content.nodeName === 'TD'
      ? content : element('td', { class: kind, 'data-title': title || undefined }, content);
  }));
  return {
    node,
    head,
    add: (line) => body.append(row(line)),
    addFirst: (line) => body.prepend(row(line)),
    replace: (shown) => body.replaceChildren(...shown.map(row)),
    clear: () => body.replaceChildren(),
    rows: body.rows,
  };
}

export function field(label, attributes, kind = '') {
  const input = element(attributes.rows ? 'textarea' : 'input', attributes);
  return [element('label', { class: kind }, label, input), input];
}

/** A drop-down list. An option is a text, or a value and a text. */
export function choice(label, options) {
  const select = element('select', { 'aria-label': label }, ...options.map(option));
  return [element('label', {}, label, select), select];
}

export function option(item) {
  const [value, text] = Array.isArray(item) ? item : [item, item];
  return element('option', { value }, text);
}

export const button = (text, work, attributes = {}) =>
  element('button', { type: 'button', onclick: () => attempt(work), ...attributes }, text);

/** A link to the page of a topic, a group, a node or a subject. */
export const link = (page, name, parameters = {}, text = String(name) || '(no name)') =>
  element('a', { href: address(page, name, parameters) }, text);

export const joined = (nodes, separator = ', ') => nodes.flatMap((node, index) => (index ? [separator, node] : [node]));

/** Returns the parts of a sentence, with the commands that it quotes as code. */
export const withCode = (text) =>
  text.split(/'((?:millrace|kafka-)[^']*)'(?=[ .,]|$)/).map((part, index) => (index % 2 ? element('code', {}, part) : part));

/** The head of a page. `parent` is the title and the address of the list that it belongs to. */
export function title(text, { parent, actions = [] } = {}) {
  return element('div', { class: 'title' },
    parent ? element('a', { class: 'parent', href: parent[1] }, parent[0]) : '', element('h1', {}, text), ...actions);
}

/** A line of names with their values, below a title. A name is shown once `set` has given it a value. */
export function facts(...names) {
  const items = new Map(names.map((name) => [name, element('div', { hidden: true }, element('dt', {}, name), element('dd'))]));
  return {
    node: element('dl', { class: 'facts' }, ...items.values()),
    set: (name, ...value) => {
      items.get(name).hidden = !value.length;
      items.get(name).lastChild.replaceChildren(...value);
    },
  };
}

/** A section whose content is loaded on its own, so that a refusal or a failure hides nothing else. */
export function section(heading, load, ...children) {
  const body = element('div', {}, ...children);
  load().catch((failure) => failure.name === 'AbortError' || body.replaceChildren(element('p', { class: 'card quiet' }, failure.message)));
  return element('section', {}, element('h2', {}, heading), body);
}

export async function copyText(text) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
    return;
  }
  // A page without TLS has only this way, unless it comes from the same machine.
  const focused = document.activeElement;
  const area = document.body.appendChild(element('textarea', { class: 'unseen' }, text));
  area.select();
  const isCopied = document.execCommand('copy');
  area.remove();
  focused.focus();
  if (!isCopied) {
    throw new Error('The browser does not allow copying.');
  }
}

/** `tone`: good, warning or alarm. */
export const badge = (text, tone = '') => element('span', { class: `badge ${tone}` }, text);

export function form(work, ...children) {
  return element('form', {
    onsubmit: (event) => {
      event.preventDefault();
      attempt(work);
    },
  }, ...children);
}
