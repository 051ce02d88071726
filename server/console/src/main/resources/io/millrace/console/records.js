// The section of a topic page that reads, finds and sends records.
import { all, cancelRequests, change, lines } from './api.js';
import { attempt, element, field, form, number, say, showCommand, table } from './dom.js';

const LONG = 300;

/** A cell with the key or the value of a record. */
function data(value) {
  if (value === null) {
    return element('td', { class: 'data none' }, 'none');
  }
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  if (text.length <= LONG) {
    return element('td', { class: 'data' }, text);
  }
  const cell = element('td', { class: 'data' }, `${text.slice(0, LONG)}… `);
  cell.append(element('button', { type: 'button', onclick: () => cell.replaceChildren(text) },
    `all ${number.format(text.length)} characters`));
  return cell;
}

export function showRecords(topic, section) {
  const [fromLabel, from] = field('From', { value: '-100', list: 'positions', size: 12, autocomplete: 'off' });
  const [findLabel, find] = field('Key, value or header contains', { type: 'search', autocomplete: 'off' }, 'wide');
  const [partitionLabel, partition] = field('Partition', { type: 'number', min: 0, placeholder: 'all' });
  const [liveLabel, live] = field('follow', { type: 'checkbox' }, 'check');
  const [keyLabel, key] = field('Key', { autocomplete: 'off' });
  const [headersLabel, headers] = field('Headers, as name: value', { rows: 2 }, 'wide');
  const [valueLabel, value] = field('Value', { rows: 3 }, 'wide');
  const progress = element('p', { class: 'quiet', role: 'status' });
  const text = (part) => (part === null ? '' : typeof part === 'string' ? part : JSON.stringify(part));
  const list = table('Records', [
    ['Time', (line) => line.time.replace('T', ' '), 'nowrap'],
    ['Partition@offset', (line) => `${line.partition}@${line.offset}`, 'number'],
    ['Key', (line) => data(line.key)],
    ['Value', (line) => data(line.value)],
    ['Headers', (line) => data(line.headers.map(([name, part]) => `${name}: ${text(part)}`).join('\n'))],
    ['', (line) => element('button', {
      type: 'button',
      'aria-label': `Edit a copy of the record at ${line.partition}@${line.offset}`,
      onclick: () => {
        key.value = text(line.key);
        value.value = text(line.value);
        headers.value = line.headers.map(([name, part]) => `${name}: ${text(part)}`).join('\n');
        value.focus();
      },
    }, 'Copy')],
  ]);
  let reading = 0;
  const read = async () => {
    const mine = ++reading;
    cancelRequests();
    const command = ['consume', topic, `--from=${from.value}`, '-o', 'jsonl'];
    showCommand(...command, ...(live.checked ? ['-f'] : []), ...(partition.value ? ['-p', partition.value] : []));
    list.clear();
    progress.textContent = 'Reading…';
    const found = lines('records', {
      topic,
      from: from.value,
      find: find.value,
      partition: partition.value,
      follow: live.checked ? 'yes' : 'no',
    });
    const shown = [];
    for await (const line of found) {
      if (mine !== reading) {
        return;
      }
      if (line.seen === undefined) {
        shown.push(line);
        list.addFirst(line);
      } else {
        if (line.isCut !== undefined) {
          // The server sends one partition after the other.
          list.replace(shown.sort((a, b) => b.time.localeCompare(a.time) || b.offset - a.offset));
        }
        progress.textContent = `${number.format(list.rows.length)} found in ${number.format(line.seen)} records`
          + (line.isCut ? '; there are more.' : '');
      }
    }
  };
  const [newestLabel, newest] = field('Newest record with the key', { required: true, autocomplete: 'off' });
  section.replaceChildren(element('h2', {}, 'Records'),
    element('datalist', { id: 'positions' },
      ...['-100', '-10m', '-1h', '-1d', 'start', 'end'].map((option) => element('option', { value: option }))),
    form(read, fromLabel, findLabel, partitionLabel, liveLabel, element('button', {}, 'Read')),
    form(async () => {
      reading++; // ends a read in progress
      cancelRequests();
      showCommand('find', topic, '--key', newest.value);
      const found = await all('newest', { topic, key: newest.value });
      list.replace(found);
      progress.textContent = found.length ? 'The newest one.' : 'No record has this key.';
    }, newestLabel, element('button', {}, 'Find')),
    progress, list.node,
    element('h2', {}, 'Send a record'),
    form(async () => {
      const part = (typed) => (/^\{"base64":"[^"]*"\}$/.test(typed) ? JSON.parse(typed) : typed);
      const record = {
        key: key.value === '' ? null : part(key.value),
        value: part(value.value),
        headers: headers.value.split('\n').filter((line) => line.trim()).map((line) => {
          const colon = line.indexOf(':');
          return colon < 0 ? [line.trim(), null] : [line.slice(0, colon).trim(), part(line.slice(colon + 1).trim())];
        }),
      };
      showCommand('produce', topic, '-i', 'jsonl');
      const answer = await change('send', { topic }, JSON.stringify(record));
      say(`Sent to ${answer.place}.`);
    }, keyLabel, headersLabel, valueLabel, element('button', {}, 'Send')));
  attempt(read);
}
