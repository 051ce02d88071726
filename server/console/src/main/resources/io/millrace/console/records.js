// The part of a topic page that reads, finds and exports records. The address has the selection,
// and may have `key`, to show the newest record of a key, or `at`, to show a partition from an offset on.
import { parameter, remember } from './address.js';
import { all, lines, pageSignal } from './api.js';
import { flag, inUtc, operand, showCommand } from './command.js';
import { attempt, button, choice, element, field, form } from './dom.js';
import { count, number } from './format.js';
import { recordTable } from './record-table.js';
import { sendForm } from './send.js';

const PAGE_SIZE = 50;
const MAX_FOLLOWED = 500;
const FORMATS = ['auto', 'text', 'integer', 'decimal', ['uuid', 'UUID'], 'hex', 'base64'];

/** Returns the form of the selection. Its fields have the names of the parameters. */
function selectionForm(onSubmit) {
  const position = (placeholder) => ({ placeholder, list: 'positions', size: 9, autocomplete: 'off' });
  const fields = {
    find: field('Key, value or header contains', { type: 'search', autocomplete: 'off' }, 'wide'),
    where: field('Where', { placeholder: 'value.total >= 100 and header.source = web', autocomplete: 'off' }, 'wide'),
    since: field('Since', position('start')),
    before: field('Before', position('end')),
    partition: field('Partition', { type: 'number', min: 0, max: 999999, placeholder: 'all' }),
    keys: choice('Keys as', FORMATS),
    values: choice('Values as', FORMATS),
  };
  const [followLabel, follow] = field('follow', { type: 'checkbox', checked: parameter('follow') === 'yes' }, 'check');
  const usual = (input) => (input instanceof HTMLSelectElement ? 'auto' : '');
  Object.entries(fields).forEach(([name, [, input]]) => {
    // A page from an offset on has no filter.
    const isUnused = parameter('at') && ['find', 'where', 'since', 'before'].includes(name);
    input.value = isUnused ? '' : parameter(name, usual(input));
  });
  const [[findLabel], ...others] = Object.values(fields);
  const more = element('div', { class: 'more' }, ...others.map(([label]) => label), followLabel);
  const unfold = button('Filters', () => {
    unfold.ariaExpanded = String(more.classList.toggle('open'));
  }, { class: 'phone-only', 'aria-expanded': 'false' });
  const node = form(onSubmit, findLabel, more, unfold, element('button', {}, 'Read'));
  node.className = 'selection';
  return {
    node,
    follow,
    formats: [fields.keys[1], fields.values[1]],
    values: () => Object.fromEntries(Object.entries(fields).map(([name, [, input]]) => [name, input.value === usual(input) ? '' : input.value])),
  };
}

/** Returns a button that shows and hides a panel, and a function that shows it. */
function toggle(text, panel) {
  const show = (isShown) => {
    panel.hidden = !isShown;
    node.ariaExpanded = String(isShown);
  };
  const node = button(text, () => {
    show(panel.hidden);
    panel.querySelector('input').focus();
  });
  panel.classList.add('card', 'panel');
  show(false);
  return [node, () => show(true)];
}

/** A download that is refused fails in silence, so this first asks whether the session has ended. */
function startExport(event) {
  event.preventDefault();
  attempt(async () => {
    await all('session');
    element('a', { href: event.target.href, download: true }).click();
  });
}

export function showRecords(topic, section) {
  const selection = selectionForm(() => go({}));
  const [keyLabel, key] = field('Newest record with the key', { required: true, autocomplete: 'off', value: parameter('key') }, 'wide');
  const finder = element('div', {}, form(() => go({ key: key.value }), keyLabel, element('button', {}, 'Find')),
    element('p', { class: 'quiet' }, 'For a binary key, choose its format under “Keys as”.'));
  const sender = sendForm(topic);
  const [findButton, openFinder] = toggle('Find a key', finder);
  const [sendButton, openSender] = toggle('Send a record', sender.node);
  const records = recordTable(topic, (line) => {
    openSender();
    sender.copy(line);
  });
  const status = element('span', { class: 'quiet', role: 'status' });
  const bar = element('progress', { hidden: true, 'aria-label': 'Records searched' });
  const exports = [['jsonl', 'Export JSON lines'], ['csv', 'Export CSV']]
    .map(([format, text]) => [format, element('a', { download: true, onclick: startExport }, text)]);

  let reading = new AbortController();
  /** What the two buttons for paging do; undefined where there is no such page. */
  const turns = {};
  const turn = (text, name) => button(text, async () => {
    await turns[name]();
    records.node.scrollIntoView({ block: 'nearest' });
  });
  const newer = turn('Newer', 'newer');
  const older = turn('Older', 'older');
  const offer = (offered) => {
    Object.assign(turns, offered);
    newer.disabled = !turns.newer;
    older.disabled = !turns.older;
  };
  const stop = button('Stop', () => {
    reading.abort();
    status.textContent = `Stopped, with ${count(records.rows.length, 'record')} shown.`;
  }, { hidden: true });

  /** Replaces the records with those that `work` adds. `exported` selects the same for a download. */
  const read = async (exported, work) => {
    reading.abort();
    const mine = new AbortController();
    reading = mine;
    records.clear();
    records.node.classList.remove('from-offset');
    status.textContent = 'Reading…';
    offer({ newer: undefined, older: undefined });
    stop.hidden = false;
    exports.forEach(([format, node]) => {
      node.hidden = !exported;
      node.setAttribute('href', `api/export?${new URLSearchParams({ topic, ...exported, format })}`);
    });
    try {
      await work(AbortSignal.any([mine.signal, pageSignal()]));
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

  /** @param cursors those of the pages up to the one to show */
  const readNewest = (chosen, cursors) => read(chosen, async (signal) => {
    const follows = parameter('follow') === 'yes' && cursors.length === 1;
    offer({ newer: cursors.length > 1 ? () => readNewest(chosen, cursors.slice(0, -1)) : undefined });
    for await (const line of lines('page', { topic, ...chosen, follow: follows ? 'yes' : 'no' }, cursors.at(-1), signal)) {
      if (line.isNew) {
        records.addFirst(line);
        records.rows[MAX_FOLLOWED]?.remove();
      } else if ('offset' in line) {
        records.add(line);
      } else if ('seen' in line) {
        Object.assign(bar, { max: line.total || 1, value: line.seen, hidden: false });
        status.textContent = `Searched ${number.format(line.seen)} of ${count(line.total, 'record')}…`;
      } else if ('cursor' in line) {
        offer({ older: line.cursor ? () => readNewest(chosen, [...cursors, line.cursor]) : undefined });
        bar.hidden = true;
        status.textContent = `${number.format(records.rows.length)} shown of ${count(line.total, cursors.length > 1 ? 'older record' : 'record')}.`
          + (line.offline ? ` ${count(line.offline, 'offline partition is', 'offline partitions are')} left out.` : '')
          + (line.uncommitted ? ` An open transaction holds back ${count(line.uncommitted, 'newer offset')}.` : '')
          + (follows ? ' Following.' : '');
      }
    }
  });

  const readFrom = (formats, partition, at) => read({ ...formats, partition, since: at }, async (signal) => {
    const offsets = [];
    records.node.classList.add('from-offset');
    for await (const line of lines('page-at', { topic, ...formats, partition, at }, undefined, signal)) {
      if ('offset' in line) {
        offsets.push(line.offset);
        records.add(line);
      } else if (line.isWaiting) {
        status.textContent = 'Waiting for the records. Their broker, or the object store, is slow or does not respond.';
      } else if ('end' in line) {
        const jump = (offset) => () => go({ partition, at: offset });
        offer({
          newer: offsets.at(-1) + 1 < line.end ? jump(offsets.at(-1) + 1) : undefined,
          older: offsets[0] === Number(at) && at > 0 ? jump(Math.max(0, at - PAGE_SIZE)) : undefined,
        });
        status.textContent = offsets.length
          ? `Partition ${partition} from offset ${offsets[0]} on, oldest first.` : `Partition ${partition} has no record from offset ${at} on.`;
      }
    }
  });

  const readKey = (formats, wanted) => read(undefined, async (signal) => {
    const [found] = await all('newest', { topic, key: wanted, keys: formats.keys }, signal);
    if (found) {
      // Reading it as a page decodes it.
      const one = { topic, ...formats, partition: found.partition, since: found.offset, before: found.offset + 1 };
      for await (const line of lines('page', one, '', signal)) {
        if ('offset' in line) {
          records.add(line);
        }
      }
    }
    status.textContent = found ? 'The newest one.' : 'No record has this key.';
  });

  /** Shows what the address says. */
  const show = () => {
    const chosen = Object.fromEntries(Object.keys(selection.values()).map((name) => [name, parameter(name)]));
    const formats = { keys: chosen.keys, values: chosen.values };
    const output = [...flag('--key-as', formats.keys), ...flag('--value-as', formats.values), '--decode', 'auto', '-o', 'jsonl'];
    if (parameter('key')) {
      openFinder();
      showCommand('find', operand(topic), ...flag('--key', parameter('key')), ...output);
      return readKey(formats, parameter('key'));
    }
    if (parameter('at')) {
      showCommand('consume', operand(topic), '-p', chosen.partition || '0', ...flag('--from', inUtc(parameter('at'))), '-n', PAGE_SIZE, ...output);
      return readFrom(formats, chosen.partition || '0', parameter('at'));
    }
    showCommand('consume', operand(topic), ...flag('-p', chosen.partition), ...flag('--from', inUtc(chosen.since)),
      ...flag('--to', inUtc(chosen.before)), ...flag('--contains', chosen.find), ...flag('--where', chosen.where),
      ...(parameter('follow') === 'yes' ? ['-f'] : []), ...output);
    return readNewest(chosen, ['']);
  };
  /** Puts the form into the address, and shows it. */
  const go = (mode) => {
    remember({ ...selection.values(), follow: selection.follow.checked ? 'yes' : '', key: '', at: '', ...mode }, true);
    return show();
  };
  selection.formats.forEach((select) =>
    select.addEventListener('change', () => attempt(() => go({ key: parameter('key'), at: parameter('at') }))));

  section.replaceChildren(selection.node,
    element('div', { class: 'row toolbar' }, status, bar, stop, element('span', { class: 'row end' }, findButton, sendButton)),
    finder, sender.node, records.node,
    element('p', { class: 'row' }, newer, older, ...exports.map(([, node]) => node)));
  attempt(show);
}
