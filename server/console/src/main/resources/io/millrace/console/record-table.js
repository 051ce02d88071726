// The table of records. A key or a value of the server is null, or has `text` or `base64`, and
// `shown` if it was read in a chosen format.
import { parameter } from './address.js';
import { badge, button, copyText, element, link, say, table } from './dom.js';
import { number, size, utc } from './format.js';
import { jsonTree } from './json-tree.js';
import { headerLines } from './send.js';

const LONG = 300;

function shortened(text) {
  if (text.length <= LONG) {
    return text;
  }
  const node = element('span', {}, `${text.slice(0, LONG)}… `,
    button(`all ${number.format(text.length)} characters`, () => node.replaceChildren(text)));
  return node;
}

function content(topic, part) {
  if (part.shown !== undefined) {
    return [jsonTree(part.shown) ?? shortened(part.shown)];
  }
  if (part.base64 !== undefined) {
    return [badge(`${size(part.bytes)}, base64`), ' ', shortened(part.base64)];
  }
  const schema = part.schema === undefined ? [] : [
    Object.assign(link('schema-id', part.schema, { topic }, `schema ${part.schema} ${part.message ?? ''}`.trim()), { className: 'badge schema' }),
  ];
  return [...schema, part.text === '' ? element('span', { class: 'none' }, 'empty') : jsonTree(part.text) ?? shortened(part.text)];
}

/** @param edit gets the line of a record of which the user wants to send a copy */
export function recordTable(topic, edit) {
  const place = (line) => `${line.partition}@${line.offset}`;
  const data = (kind, part, ifNull) => element('td', { class: `data ${kind}` }, element('div', {}, ...(part === null ? [ifNull] : content(topic, part))));
  const copy = async (line) => {
    await copyText(line.value?.shown ?? line.value?.text ?? line.value?.base64 ?? '');
    say(`Copied the value of ${topic}-${place(line)}.`);
  };
  const records = table('Records', [
    ['Time (UTC)', (line) => utc(line.timeMs), 'nowrap time'],
    ['Partition@offset', (line) => link('topic', topic, { partition: line.partition, at: line.offset, keys: parameter('keys'), values: parameter('values') }, place(line)), 'nowrap place'],
    ['Key', (line) => data(line.key ? 'key' : 'key absent', line.key, element('span', { class: 'none' }, 'none'))],
    ['Value', (line) => data('value', line.value, badge('tombstone', 'warning'))],
    ['Headers', (line) => element('td', { class: 'data headers' }, element('div', {}, shortened(headerLines(line.headers))))],
    ['', (line) => element('td', { class: 'nowrap buttons' },
      button('Copy', () => copy(line), { 'aria-label': `Copy the value at ${place(line)}`, disabled: line.value === null }), ' ',
      button('Edit', () => edit(line), {
        'aria-label': `Edit a copy of the record at ${place(line)}`,
        disabled: Boolean(line.isMasked),
        title: line.isMasked ? 'Its masked fields would be lost' : 'Send an edited copy',
      }))],
  ]);
  records.node.classList.add('records');
  records.node.firstChild.classList.remove('stacked');
  return records;
}
