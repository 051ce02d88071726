// The list of topics.
import { all, change } from './api.js';
import { MAX_ROWS, element, field, form, main, number, orUnknown, showCommand, size, table } from './dom.js';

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
    found.slice(0, MAX_ROWS).forEach(list.add);
    more.textContent = found.length > MAX_ROWS
      ? `${number.format(found.length - MAX_ROWS)} more topics match.`
      : found.length ? '' : text ? 'There is no such topic.' : 'There are no topics.';
  };
  find.addEventListener('input', show);
  internal.addEventListener('change', show);
  show();
}
