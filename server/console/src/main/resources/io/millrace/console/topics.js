// The list of topics.
import { all, change } from './api.js';
import { MAX_ROWS, button, element, field, form, main, number, orUnknown, showCommand, size, table } from './dom.js';

export async function showTopics() {
  showCommand('topic', 'list', '--sizes');
  const [findLabel, find] = field('Name contains', { type: 'search', autocomplete: 'off' });
  const [internalLabel, internal] = field('include internal topics', { type: 'checkbox' }, 'check');
  const list = table('Topics', [
    ['Topic', (line) => element('a', { href: `#/topic/${encodeURIComponent(line.topic)}` }, line.topic)],
    ['Partitions', (line) => number.format(line.partitions), 'number'],
    ['Replicas', (line) => number.format(line.replicas), 'number'],
    ['Records', (line) => (line.offline ? 'at least ' : '') + number.format(line.records), 'number'],
    ['Size on disk', (line) => orUnknown(line.bytes, size), 'number'],
  ]);
  const more = element('p', { class: 'quiet' });
  const [nameLabel, name] = field('New topic', { required: true, autocomplete: 'off' });
  const [countLabel, count] = field('Partitions', { type: 'number', min: 1, value: 1 });
  const deleted = element('section');
  main.replaceChildren(element('h1', {}, 'Topics'),
    element('div', { role: 'search' }, element('form', { onsubmit: (event) => event.preventDefault() }, findLabel, internalLabel)),
    list.node, more,
    form(async () => {
      showCommand('topic', 'create', name.value, '-p', count.value);
      await change('create-topic', { topic: name.value, partitions: count.value });
      location.hash = `#/topic/${encodeURIComponent(name.value)}`;
    }, nameLabel, countLabel, element('button', {}, 'Create')),
    deleted);
  const topics = await all('topics');
  const show = () => {
    const text = find.value.toLowerCase();
    const found = topics.filter((line) =>
      (internal.checked || !line.isInternal) && line.topic.toLowerCase().includes(text));
    list.clear();
    found.slice(0, MAX_ROWS).forEach(list.add);
    more.textContent = found.length > MAX_ROWS
      ? `${number.format(found.length - MAX_ROWS)} more topics match.`
      : found.length ? '' : text ? 'There is no such topic.' : 'There are no topics.';
  };
  find.addEventListener('input', show);
  internal.addEventListener('change', show);
  show();
  await showDeleted(deleted, topics);
}

/** The topics that can be undeleted, if there are any. */
async function showDeleted(section, topics) {
  const lines = await all('deleted-topics');
  if (!lines.length) {
    return;
  }
  const time = (ms) => new Date(ms).toLocaleString();
  const list = table('Deleted topics', [
    ['Topic', (line) => line.topic],
    ['Partitions', (line) => number.format(line.partitions), 'number'],
    ['Deleted', (line) => time(line.deletedMs)],
    ['Kept until', (line) => time(line.expiresMs)],
    ['', (line) => button('Undelete', () => undelete(line, topics), { 'aria-label': `Undelete ${line.topic}` })],
  ]);
  lines.slice(0, MAX_ROWS).forEach(list.add);
  section.replaceChildren(element('h2', {}, 'Deleted topics'), list.node,
    element('p', { class: 'quiet' }, lines.length > MAX_ROWS ? `${number.format(lines.length - MAX_ROWS)} older ones are not shown.` : ''));
}

async function undelete(line, topics) {
  const name = topics.some((other) => other.topic === line.topic)
    ? prompt(`Another topic has the name ${line.topic}. Undelete as:`, `${line.topic}-restored`) : line.topic;
  if (name) {
    showCommand('topic', 'undelete', line.topic, '--id', line.id, ...(name === line.topic ? [] : ['--as', name]));
    await change('undelete-topic', { id: line.id, as: name });
    location.hash = `#/topic/${encodeURIComponent(name)}`;
  }
}
