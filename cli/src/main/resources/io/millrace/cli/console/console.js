// The console. What users wrote, such as keys, values and names, is only ever put into the page as
// text: there is no innerHTML here, and the server forbids scripts inside the page.
'use strict';

const main = document.getElementById('main');
const MOST_ROWS = 500;
const LONG = 300;

// --- Talking to the server

/** The requests of the page that is shown; they end with it. */
let visit = new AbortController();

async function* lines(path, parameters = {}, body) {
  const query = new URLSearchParams(parameters);
  const response = await fetch(`/api/${path}?${query}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: body === undefined ? {} : { 'X-Millrace-Console': '1' },
    body,
    signal: visit.signal,
  });
  if (!response.ok) {
    throw new Error(await response.text());
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    const parts = (rest + (value ?? '')).split('\n');
    rest = parts.pop();
    for (const part of parts) {
      const line = JSON.parse(part);
      if (line.error) {
        throw new Error(line.error);
      }
      yield line;
    }
    if (done) {
      return;
    }
  }
}

async function all(path, parameters) {
  const rows = [];
  for await (const line of lines(path, parameters)) {
    rows.push(line);
  }
  return rows;
}

/** Does something, and returns what the server says about it. */
async function change(path, parameters, body = '') {
  let answer = {};
  for await (const line of lines(path, parameters, body)) {
    answer = { ...answer, ...line };
  }
  return answer;
}

// --- Building the page

function element(tag, attributes = {}, ...children) {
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

function say(text, isAlarm = false) {
  const message = document.getElementById('message');
  message.textContent = text;
  message.className = isAlarm ? 'alarm' : '';
}

/** Shows the command that does the same. */
function showCommand(...words) {
  document.getElementById('command').textContent = `bin/millrace ${words.map(shellWord).join(' ')}`;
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

/** Runs what a button or a form does, and shows what went wrong. */
async function attempt(work) {
  try {
    say('');
    await work();
  } catch (failure) {
    if (failure.name !== 'AbortError') {
      say(failure.message, true);
    }
  }
}

const number = new Intl.NumberFormat();

function size(bytes) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const unit = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${(bytes / 1000 ** unit).toFixed(unit && bytes / 1000 ** unit < 10 ? 1 : 0)} ${units[unit]}`;
}

/** A table. `columns`: title, how a cell is made, and its class. */
function table(caption, columns) {
  const body = element('tbody');
  const head = element('tr', {}, ...columns.map(([title, , kind = '']) =>
    element('th', { scope: 'col', class: kind }, title)));
  const node = element('div', { class: 'scroll', tabindex: '0', role: 'region', 'aria-label': caption },
    element('table', {}, element('thead', {}, head), body));
  const row = (line) => element('tr', {}, ...columns.map(([, cell, kind = '']) => {
    const content = cell(line);
    return content instanceof Node && content.nodeName === 'TD'
      ? content : element('td', { class: kind }, content);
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

function field(label, attributes, kind = '') {
  const input = element(attributes.rows ? 'textarea' : 'input', attributes);
  return [element('label', { class: kind }, label, input), input];
}

function form(work, ...children) {
  return element('form', {
    onsubmit: (event) => {
      event.preventDefault();
      attempt(work);
    },
  }, ...children);
}

// --- Topics

async function showTopics() {
  showCommand('topic', 'list', '--sizes');
  const [findLabel, find] = field('Name contains', { type: 'search', autocomplete: 'off' });
  const [internalLabel, internal] = field('with those of the cluster itself', { type: 'checkbox' }, 'check');
  const list = table('Topics', [
    ['Topic', (line) => element('a', { href: `#/topic/${encodeURIComponent(line.topic)}` }, line.topic)],
    ['Partitions', (line) => number.format(line.partitions), 'number'],
    ['Replicas', (line) => number.format(line.replicas), 'number'],
    ['Records', (line) => number.format(line.records), 'number'],
    ['On disks', (line) => size(line.bytes), 'number'],
  ]);
  const more = element('p', { class: 'quiet' });
  const [nameLabel, name] = field('New topic', { required: true, autocomplete: 'off' });
  const [countLabel, count] = field('Partitions', { type: 'number', min: 1, value: 1 });
  main.replaceChildren(element('h1', {}, 'Topics'),
    element('div', { role: 'search' }, element('form', { onsubmit: (event) => event.preventDefault() }, findLabel, internalLabel)),
    list.node, more,
    form(async () => {
      showCommand('topic', 'create', name.value, '-p', count.value);
      await change('create-topic', { topic: name.value, partitions: count.value });
      location.hash = `#/topic/${encodeURIComponent(name.value)}`;
    }, nameLabel, countLabel, element('button', {}, 'Create')));
  const topics = await all('topics');
  const show = () => {
    const text = find.value.toLowerCase();
    const found = topics.filter((line) =>
      (internal.checked || !line.isInternal) && line.topic.toLowerCase().includes(text));
    list.clear();
    found.slice(0, MOST_ROWS).forEach(list.add);
    more.textContent = found.length > MOST_ROWS
      ? `${number.format(found.length - MOST_ROWS)} more have such a name.`
      : found.length ? '' : 'There is no such topic.';
  };
  find.addEventListener('input', show);
  internal.addEventListener('change', show);
  show();
}

// --- One topic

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

/** What else can be done with a topic. */
function showWork(topic, section) {
  const [countLabel, count] = field('New number of partitions', { type: 'number', min: 1, required: true });
  const [beforeLabel, before] = field('Delete records before', { required: true, list: 'positions', placeholder: '-1d', autocomplete: 'off' });
  const [toLabel, to] = field('Copy records to the topic', { required: true, autocomplete: 'off' });
  const [sinceLabel, since] = field('beginning with', { value: 'start', list: 'positions', autocomplete: 'off' });
  const [withLabel, wanted] = field('that contain', { placeholder: 'anything', autocomplete: 'off' });
  section.replaceChildren(element('h2', {}, 'More'),
    form(async () => {
      showCommand('topic', 'set', topic, '--partitions', count.value);
      await change('grow', { topic, partitions: count.value });
      say(`${topic} has ${count.value} partitions.`);
    }, countLabel, element('button', {}, 'Add partitions')),
    form(async () => {
      // The command looks into values only, and takes the text for a pattern.
      const pattern = wanted.value.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
      showCommand('copy', topic, to.value, `--from=${since.value}`, ...(pattern ? ['--grep', `(?i)${pattern}`] : []));
      const answer = await change('copy', { topic, to: to.value, from: since.value, find: wanted.value });
      say(`${number.format(answer.records)} records were copied to ${to.value}.${answer.warning ? ` But ${answer.warning}.` : ''}`);
    }, toLabel, sinceLabel, withLabel, element('button', {}, 'Copy records')),
    form(async () => {
      if (confirm(`Delete the records of ${topic} before ${before.value}?`)) {
        showCommand('topic', 'trim', topic, `--before=${before.value}`);
        const answer = await change('trim', { topic, before: before.value });
        say(`${number.format(answer.records)} records were deleted.`);
      }
    }, beforeLabel, element('button', { class: 'alarm' }, 'Delete records')));
}

function showTopic(topic) {
  const work = element('section');
  const records = element('section');
  const partitions = element('section');
  const settings = element('section');
  main.replaceChildren(element('h1', {}, topic), records, partitions, settings, work,
    element('button', {
      class: 'alarm',
      type: 'button',
      onclick: () => attempt(async () => {
        if (confirm(`Delete topic ${topic} with all its records?`)) {
          showCommand('topic', 'delete', topic);
          await change('delete-topic', { topic });
          location.hash = '#/topics';
        }
      }),
    }, 'Delete this topic'));
  showRecords(topic, records);
  showWork(topic, work);
  attempt(() => showPartitions(topic, partitions));
  attempt(() => showSettings({ topic }, settings));
}

function showRecords(topic, section) {
  const [fromLabel, from] = field('From', { value: '-100', list: 'positions', size: 12, autocomplete: 'off' });
  const [findLabel, find] = field('Key, value or header contains', { type: 'search', autocomplete: 'off' }, 'wide');
  const [partitionLabel, partition] = field('Partition', { type: 'number', min: 0, placeholder: 'all' });
  const [liveLabel, live] = field('go on with what comes', { type: 'checkbox' }, 'check');
  const [keyLabel, key] = field('Key', { autocomplete: 'off' });
  const [headersLabel, headers] = field('Headers, as name: value', { rows: 2 }, 'wide');
  const [valueLabel, value] = field('Value', { rows: 3 }, 'wide');
  const progress = element('p', { class: 'quiet', role: 'status' });
  const text = (part) => (part === null ? '' : typeof part === 'string' ? part : JSON.stringify(part));
  const list = table('Records', [
    ['Time', (line) => line.time.replace('T', ' '), 'nowrap'],
    ['Place', (line) => `${line.partition}@${line.offset}`, 'number'],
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
    visit.abort();
    visit = new AbortController();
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
          // Partitions come one after the other.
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
      reading++; // a page that is being read ends
      visit.abort();
      visit = new AbortController();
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

async function showPartitions(topic, section) {
  const list = table('Partitions', [
    ['Partition', (line) => number.format(line.partition), 'number'],
    ['Leader', (line) => (line.leader < 0 ? 'none' : String(line.leader)), 'number'],
    ['Replicas', (line) => line.replicas.slice(1, -1)],
    ['In sync', (line) => line.inSync.slice(1, -1)],
    ['First offset', (line) => number.format(line.start), 'number'],
    ['End offset', (line) => number.format(line.end), 'number'],
    ['On disks', (line) => size(line.bytes), 'number'],
  ]);
  section.replaceChildren(element('h2', {}, 'Partitions'), list.node);
  (await all('partitions', { topic })).forEach(list.add);
}

/** @param of the parameters that name whose settings they are: a topic's or a node's */
async function showSettings(of, section) {
  const { topic, node } = of;
  const [nameLabel, name] = field('Setting', { required: true, list: 'settings', autocomplete: 'off' });
  const [valueLabel, value] = field('Value; empty for the default', { autocomplete: 'off' });
  const list = table('Settings', [
    ['Setting', (line) => line.name],
    ['Value', (line) => line.value ?? '', 'data'],
    ['From', (line) => line.origin.replace('_', ' ')],
  ]);
  const names = element('datalist', { id: 'settings' });
  const load = async () => {
    const settings = await all(topic ? 'settings' : 'node-settings', of);
    names.replaceChildren(...settings.map((line) => element('option', { value: line.name })));
    list.clear();
    settings.sort((a, b) => b.isOwn - a.isOwn).forEach(list.add);
  };
  section.replaceChildren(element('h2', {}, 'Settings'), names,
    form(async () => {
      const assignment = value.value ? `${name.value}=${value.value}` : name.value;
      showCommand(...(topic ? ['topic', value.value ? 'set' : 'unset', topic] : ['config', 'set', node]), assignment);
      await change(topic ? 'set' : 'set-node', { ...of, name: name.value, value: value.value });
      say(`${name.value} is set.`);
      await load();
    }, nameLabel, valueLabel, element('button', {}, 'Set')),
    element('details', {}, element('summary', {}, 'All settings'), list.node));
  await load();
}

// --- Groups

async function showGroups() {
  showCommand('group', 'lag');
  const list = table('Groups', [
    ['Group', (line) => element('a', { href: `#/group/${encodeURIComponent(line.group)}` }, line.group || '(no name)')],
    ['State', (line) => line.state],
    ['Records behind', (line) => number.format(line.behind), 'number'],
  ]);
  const none = element('p', { class: 'quiet' });
  main.replaceChildren(element('h1', {}, 'Groups'), list.node, none);
  const groups = await all('groups');
  groups.sort((a, b) => b.behind - a.behind).slice(0, MOST_ROWS).forEach(list.add);
  none.textContent = groups.length > MOST_ROWS
    ? `${number.format(groups.length - MOST_ROWS)} more are not as far behind.`
    : groups.length ? '' : 'There are no groups.';
}

async function showGroup(group) {
  showCommand('group', 'lag', group);
  const cause = element('p', { role: 'status' }, 'Looking why it is behind…');
  const list = table('Offsets', [
    ['Topic', (line) => element('a', { href: `#/topic/${encodeURIComponent(line.topic)}` }, line.topic)],
    ['Partition', (line) => number.format(line.partition), 'number'],
    ['Next', (line) => number.format(line.next), 'number'],
    ['End', (line) => number.format(line.end), 'number'],
    ['Behind', (line) => number.format(line.behind), 'number'],
    ['Member', (line) => line.member || 'none'],
  ]);
  const [toLabel, to] = field('Go on from', { value: 'end', list: 'positions', required: true, autocomplete: 'off' });
  const [topicLabel, topic] = field('Topic', { placeholder: 'all it has read', autocomplete: 'off' });
  const load = async () => {
    const offsets = await all('group', { group });
    list.clear();
    offsets.forEach(list.add);
    const [why] = await all('lag', { group });
    cause.textContent = `${number.format(why.behind)} records behind: ${why.what}.`
      + (why.cure ? ` To mend it, ${why.cure}.` : '');
  };
  const members = table('Members', [
    ['Client', (line) => line.client],
    ['Host', (line) => line.host],
    ['Member', (line) => line.member, 'data'],
    ['Partitions', (line) => number.format(line.partitions), 'number'],
  ]);
  const rebalances = element('p', { class: 'quiet' });
  const departures = table('Members that left', [
    ['Time', (line) => line.time.replace('T', ' '), 'nowrap'],
    ['Client', (line) => line.gone],
    ['Why', (line) => line.why.replaceAll('_', ' ')],
  ]);
  const loadMembers = async () => {
    members.replace(await all('members', { group }));
    const history = await all('history', { group });
    const causes = history.filter((line) => line.cause);
    rebalances.textContent = causes.length
      ? `Rebalances: ${causes.map((line) => `${line.cause.replaceAll('_', ' ')} ${line.count}`).join(', ')}.`
      : 'It has not rebalanced.';
    departures.replace(history.filter((line) => line.gone).reverse());
  };
  main.replaceChildren(element('h1', {}, group || '(no name)'), cause, list.node,
    element('details', {}, element('summary', {}, 'Members, and who left'), members.node, rebalances, departures.node),
    element('datalist', { id: 'positions' },
      ...['start', 'end', '-100', '-1h', '-1d'].map((option) => element('option', { value: option }))),
    form(async () => {
      if (confirm(`Have ${group} go on from ${to.value}?`)) {
        showCommand('group', 'seek', group, `--to=${to.value}`, ...(topic.value ? ['--topics', topic.value] : []));
        await change('seek', { group, to: to.value, topic: topic.value });
        await load();
        say('The group goes on from there.');
      }
    }, toLabel, topicLabel, element('button', {}, 'Move')),
    element('p', { class: 'quiet' }, 'A group can be moved while it has no members.'),
    element('button', {
      class: 'alarm',
      type: 'button',
      onclick: () => attempt(async () => {
        if (confirm(`Delete group ${group} with its offsets?`)) {
          showCommand('group', 'delete', group);
          await change('delete-group', { group });
          location.hash = '#/groups';
        }
      }),
    }, 'Delete this group'));
  attempt(loadMembers);
  await load();
}

// --- Nodes

async function showNodes() {
  showCommand('cluster', 'status');
  const list = table('Nodes', [
    ['Node', (line) => element('a', { href: `#/node/${line.node}` }, String(line.node)), 'number'],
    ['Address', (line) => line.address],
    ['Rack', (line) => line.rack ?? ''],
    ['Leads', (line) => number.format(line.leads), 'number'],
    ['Replicas', (line) => number.format(line.replicas), 'number'],
  ]);
  const lacking = table('Partitions that lack something', [
    ['Topic', (line) => element('a', { href: `#/topic/${encodeURIComponent(line.topic)}` }, line.topic)],
    ['Partition', (line) => number.format(line.partition), 'number'],
    ['Leader', (line) => (line.leader < 0 ? 'none' : String(line.leader)), 'number'],
    ['Not in sync', (line) => line.missing.slice(1, -1)],
  ]);
  const verdict = element('p');
  main.replaceChildren(element('h1', {}, 'Nodes'), list.node,
    element('h2', {}, 'Partitions that lack a leader or a replica'), verdict, lacking.node);
  (await all('nodes')).forEach(list.add);
  const found = await all('lacking');
  found.slice(0, MOST_ROWS).forEach(lacking.add);
  verdict.textContent = found.length ? `${number.format(found.length)} partitions` : 'None.';
}

async function showNode(node) {
  showCommand('config', 'get', node);
  const settings = element('section');
  main.replaceChildren(element('h1', {}, `Node ${node}`), settings);
  await showSettings({ node }, settings);
}

// --- Access

async function showAccess() {
  showCommand('acl', 'list');
  const users = table('Users', [
    ['User', (line) => line.user],
    ['Logins', (line) => line.logins],
    ['', (line) => element('button', {
      type: 'button',
      'aria-label': `Delete user ${line.user}`,
      onclick: () => attempt(async () => {
        if (confirm(`Delete user ${line.user}?`)) {
          showCommand('user', 'delete', line.user);
          await change('delete-user', { user: line.user });
          await load();
        }
      }),
    }, 'Delete')],
  ]);
  const rules = table('Rules', [
    ['User', (line) => line.user],
    ['', (line) => (line.isAllowed ? 'may' : 'may not')],
    ['Operation', (line) => line.operation],
    ['Resource', (line) => line.resource],
    ['From', (line) => (line.host === '*' ? 'anywhere' : line.host)],
    ['', (line) => element('button', {
      type: 'button',
      'aria-label': `Delete the rule that ${line.user} ${line.isAllowed ? 'may' : 'may not'} ${line.operation} ${line.resource}`,
      onclick: () => attempt(async () => {
        showCommand('acl', 'delete', line.user, line.operation, line.resource);
        await change('delete-rule', line);
        await load();
      }),
    }, 'Delete')],
  ]);
  const [userLabel, user] = field('User', { required: true, autocomplete: 'off' });
  const [passwordLabel, password] = field('Password', { type: 'password', required: true, autocomplete: 'new-password' });
  const [whoLabel, who] = field('Who; * is everybody', { required: true, autocomplete: 'off' });
  const [whatLabel, what] = field('Operations', { required: true, value: 'read', autocomplete: 'off' });
  const [whereLabel, where] = field('On', { required: true, placeholder: 'topic:orders', autocomplete: 'off' });
  const obstacle = element('p', { class: 'quiet' });
  const load = async () => {
    users.replace(await all('users'));
    try {
      rules.replace(await all('rules'));
    } catch (failure) {
      obstacle.textContent = failure.message; // a broker may keep no rules
    }
  };
  main.replaceChildren(element('h1', {}, 'Access'), element('h2', {}, 'Users'), users.node,
    form(async () => {
      showCommand('user', 'add', user.value);
      await change('set-user', { user: user.value }, password.value);
      password.value = '';
      say(`${user.value} can log in.`);
      await load();
    }, userLabel, passwordLabel, element('button', {}, 'Set password')),
    element('h2', {}, 'Rules'), obstacle, rules.node,
    form(async () => {
      showCommand('acl', 'add', who.value, what.value, where.value);
      await change('add-rule', { user: who.value, operation: what.value, resource: where.value });
      say('The rule holds.');
      await load();
    }, whoLabel, whatLabel, whereLabel, element('button', {}, 'Allow'),
    element('button', {
      type: 'button',
      onclick: () => attempt(async () => {
        showCommand('acl', 'check', who.value, what.value, where.value);
        const found = await all('allowed', { user: who.value, operation: what.value, resource: where.value });
        say(found.map((line) => line.text).join('\n'));
      }),
    }, 'Check')));
  await load();
}

// --- Which page is shown

function show() {
  visit.abort();
  visit = new AbortController();
  const [, page = 'topics', name = ''] = location.hash.split('/');
  for (const link of document.querySelectorAll('nav a')) {
    if (link.hash.startsWith(`#/${page}`)) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  }
  const subject = decodeURIComponent(name);
  document.title = `${subject || page} – Millrace`;
  attempt(async () => {
    switch (page) {
      case 'topic': return showTopic(subject);
      case 'groups': return showGroups();
      case 'group': return showGroup(subject);
      case 'nodes': return showNodes();
      case 'node': return showNode(subject);
      case 'access': return showAccess();
      default: return showTopics();
    }
  });
}

addEventListener('hashchange', () => {
  show();
  main.focus();
});
show();
