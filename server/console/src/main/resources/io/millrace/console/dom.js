// Builds elements. User data, such as keys, values and names, enters the page only as text: no
// module uses innerHTML, and the server forbids inline scripts.

export const main = document.getElementById('main');
export const MAX_ROWS = 500;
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

/** Shows the equivalent command. */
export function showCommand(...words) {
  document.getElementById('command').textContent = words.length ? `bin/millrace ${words.map(shellWord).join(' ')}` : '';
}

/** Adds the zone to a time that names none: the console reads it as UTC, and a command as local time. */
export function inUtc(position) {
  const [, date, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ]([\d:.,]+))?$/i.exec(position.trim()) ?? [];
  return date ? `${date}T${time}Z` : position;
}

/** One word for bash and zsh, without characters that a terminal would obey when it is pasted. */
function shellWord(word) {
  if (/^[\w.,:=@%+/-]+$/.test(word)) {
    return word;
  }
  if (!/\p{C}/u.test(word)) {
    return `'${word.replaceAll("'", "'\\''")}'`;
  }
  const escaped = (letter) =>
    [...new TextEncoder().encode(letter)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
  return `$'${word.replace(/[\p{C}'\\!]/gu, escaped)}'`;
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

export const number = new Intl.NumberFormat();

/** Formats a value for which the server sends -1 if it cannot find it out. */
export const orUnknown = (value, format = number.format) =>
  (value < 0 ? element('span', { class: 'none' }, 'unknown') : format(value));

export function size(bytes) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const unit = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${(bytes / 1000 ** unit).toFixed(unit && bytes / 1000 ** unit < 10 ? 1 : 0)} ${units[unit]}`;
}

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
export const link = (page, name) =>
  element('a', { href: `#/${page}/${encodeURIComponent(name)}` }, String(name) || '(no name)');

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
