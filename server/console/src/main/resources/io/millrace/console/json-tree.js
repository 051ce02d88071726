// Shows JSON as a collapsible tree. It works on the tokens of the text, because parsed values would
// lose the digits of large numbers, the order of fields, and repeated fields.
import { element } from './dom.js';
import { number } from './format.js';

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[^\s,:{}[\]"]+/g;
const PREVIEW = 200;
const STEP = 200;

function parse(text) {
  const open = [{ children: [] }];
  let name;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const parent = open.at(-1);
    if (token === '}' || token === ']') {
      open.pop().end = index + 1;
    } else if (parent.token === '{' && name === undefined) {
      name = JSON.parse(token);
    } else {
      const node = { name: parent.token === '[' ? String(parent.children.length) : name, token, start: index };
      name = undefined;
      parent.children.push(node);
      if (token === '{' || token === '[') {
        node.children = [];
        open.push(node);
      }
    }
  }
  return open[0].children[0];
}

function render({ name, token, start, end, children }, text) {
  const label = name === undefined ? '' : element('span', { class: 'name' }, `${name}: `);
  if (!children?.length) {
    return element('div', {}, label,
      element('span', { class: token.startsWith('"') ? 'string' : 'literal' }, children ? text.slice(start, end) : token));
  }
  const body = element('div');
  // Children are rendered on demand, since a record can have a million of them.
  const showFrom = (first) => {
    body.append(...children.slice(first, first + STEP).map((child) => render(child, text)));
    if (first + STEP < children.length) {
      body.append(element('button', {
        type: 'button',
        onclick: (event) => {
          event.target.remove();
          showFrom(first + STEP);
        },
      }, `${number.format(children.length - first - STEP)} more`));
    }
  };
  const preview = text.slice(start, Math.min(end, start + PREVIEW)).replace(/\s*\n\s*/g, ' ');
  return element('details', { ontoggle: () => body.hasChildNodes() || showFrom(0) },
    element('summary', {}, label,
      element('span', { class: 'quiet' }, token === '{' ? `{${children.length}} ` : `[${children.length}] `),
      element('span', { class: 'preview' }, preview + (end - start > PREVIEW ? '…' : ''))), body);
}

/** Returns the tree of an object or array, or null for any other text. */
export function jsonTree(text) {
  try {
    JSON.parse(text);
    return /^\s*[{[]/.test(text) ? element('div', { class: 'json' }, render(parse(text), text)) : null;
  } catch {
    return null;
  }
}
