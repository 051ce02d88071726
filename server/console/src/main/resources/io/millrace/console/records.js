// The part of a topic page that reads, finds and exports records.
import { all, lines, pageSignal } from './api.js';
import { MAX_ROWS, attempt, badge, button, element, field, form, inUtc, number, showCommand, size, table } from './dom.js';
import { jsonTree } from './json-tree.js';
import { headerLines, sendForm } from './send.js';

const LONG = 300;

function shortened(text) {
  if (text.length <= LONG) {
    return text;
  }
  const node = element('span', {}, `${text.slice(0, LONG)}… `,
    button(`all ${number.format(text.length)} characters`, () => node.replaceChildren(text)));
  return node;
}

/** A cell with the key or the value of a record. */
function data(part, ifNull) {
  const cell = (...children) => element('td', { class: 'data' }, ...children);
  if (part === null) {
    return cell(ifNull);
  }
  if (part.base64 !== undefined) {
    return cell(badge(`${size(part.bytes)}, base64`), ' ', shortened(part.base64));
  }
  const schema = part.schema === undefined ? [] : [badge(`schema ${part.schema} ${part.message ?? ''}`.trim(), 'good'), ' '];
  return cell(...schema, part.text === '' ? element('span', { class: 'none' }, 'empty') : jsonTree(part.text) ?? shortened(part.text));
}

function time(ms) {
  const date = new Date(ms);
  return ms < 0 || Number.isNaN(date.getTime()) ? String(ms) : date.toISOString().replace('T', ' ').replace('Z', '');
}

export function showRecords(topic, section) {
  const position = (placeholder) => ({ placeholder, list: 'positions', size: 10, autocomplete: 'off' });
  const [findLabel, find] = field('Key, value or header contains', { type: 'search', autocomplete: 'off' }, 'wide');
  const [whereLabel, where] = field('Where', { placeholder: 'value.total >= 100 and header.source = web', autocomplete: 'off' }, 'wide');
  const [sinceLabel, since] = field('Since', position('start'));
  const [beforeLabel, before] = field('Before', position('end'));
  const [partitionLabel, partition] = field('Partition', { type: 'number', min: 0, max: 999999, placeholder: 'all' });
  const [liveLabel, live] = field('follow', { type: 'checkbox' }, 'check');
  const [newestLabel, newest] = field('Newest record with the key', { required: true, autocomplete: 'off' });
  const status = element('span', { class: 'quiet', role: 'status' });
  const bar = element('progress', { hidden: true, 'aria-label': 'Records searched' });
  const sender = sendForm(topic);
  const list = table('Records', [
    ['Time (UTC)', (line) => time(line.timeMs), 'nowrap'],
    ['Partition@offset', (line) => `${line.partition}@${line.offset}`, 'number'],
    ['Key', (line) => data(line.key, element('span', { class: 'none' }, 'none'))],
    ['Value', (line) => data(line.value, badge('tombstone', 'warning'))],
    ['Headers', (line) => element('td', { class: 'data' }, shortened(headerLines(line.headers)))],
    ['', (line) => button('Copy', () => sender.copy(line),
      { 'aria-label': `Edit a copy of the record at ${line.partition}@${line.offset}` })],
  ]);
  list.node.classList.add('records');
  list.node.firstChild.classList.remove('stacked');

  let reading = new AbortController();
  /** The selection, the cursors of the pages up to the one shown, and the cursor of the next. */
  let selection;
  let cursors;
  let next;
  const newer = button('Newer', () => read(cursors.slice(0, -1)), { disabled: true });
  const older = button('Older', () => read([...cursors, next]), { disabled: true });
  const stop = button('Stop', () => {
    reading.abort();
    status.textContent = `Stopped, with ${number.format(list.rows.length)} records shown.`;
  }, { hidden: true });
  const exports = [['jsonl', 'Export JSON lines'], ['csv', 'Export CSV']]
    .map(([format, text]) => [format, element('a', { download: true }, text)]);

  const receive = (line, follows) => {
    if (line.isNew) {
      list.addFirst(line);
      list.rows[MAX_ROWS]?.remove();
    } else if ('offset' in line) {
      list.add(line);
    } else if ('seen' in line) {
      Object.assign(bar, { max: line.total || 1, value: line.seen, hidden: false });
      status.textContent = `Searched ${number.format(line.seen)} of ${number.format(line.total)} records…`;
    } else if ('cursor' in line) {
      next = line.cursor;
      older.disabled = !next;
      bar.hidden = true;
      status.textContent = `${number.format(list.rows.length)} shown of ${number.format(line.total)} `
        + `${cursors.length > 1 ? 'older ' : ''}records.`
        + (line.offline ? ` ${line.offline} offline partitions are left out.` : '')
        + (follows ? ' Following.' : '');
    }
  };
  const read = async (path) => {
    reading.abort();
    const mine = new AbortController();
    reading = mine;
    cursors = path;
    const follows = live.checked && path.length === 1;
    list.clear();
    status.textContent = 'Reading…';
    newer.disabled = path.length === 1;
    older.disabled = true;
    stop.hidden = false;
    exports.forEach(([format, node]) => node.setAttribute('href', `api/export?${new URLSearchParams({ ...selection, format })}`));
    try {
      const signal = AbortSignal.any([mine.signal, pageSignal()]);
      for await (const line of lines('page', { ...selection, follow: follows ? 'yes' : 'no' }, path.at(-1), signal)) {
        receive(line, follows);
      }
    } catch (failure) {
      if (!mine.signal.aborted) {
        status.textContent = '';
      }
      throw failure;
    } finally {
      if (reading === mine) {
        stop.hidden = true;
        bar.hidden = true;
      }
    }
  };
  const search = () => {
    selection = { topic, find: find.value, where: where.value, since: since.value, before: before.value, partition: partition.value };
    showCommand('consume', topic, `--from=${inUtc(since.value || 'start')}`, '-o', 'jsonl',
      ...(live.checked ? ['-f'] : []), ...(partition.value ? ['-p', partition.value] : []));
    return read(['']);
  };
  const findNewest = async () => {
    reading.abort();
    live.checked = false;
    showCommand('find', topic, '--key', newest.value);
    const [found] = await all('newest', { topic, key: newest.value });
    if (found) {
      // Reading it as a page decodes it.
      selection = { topic, partition: found.partition, since: found.offset, before: found.offset + 1 };
      await read(['']);
    } else {
      list.clear();
    }
    older.disabled = true;
    newer.disabled = true;
    status.textContent = found ? 'The newest one.' : 'No record has this key.';
  };
  section.replaceChildren(
    form(search, findLabel, whereLabel, sinceLabel, beforeLabel, partitionLabel, liveLabel, element('button', {}, 'Read')),
    element('p', { class: 'row' }, status, bar, stop), list.node,
    element('p', { class: 'row' }, newer, older, ...exports.map(([, node]) => node)),
    form(findNewest, newestLabel, element('button', {}, 'Find')), sender.node);
  attempt(search);
}
