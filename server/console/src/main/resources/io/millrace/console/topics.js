// The list of topics.
import { address } from './address.js';
import { all, change } from './api.js';
import { matching, operand, showCommand } from './command.js';
import { badge, button, element, link, main, orDash, orUnknown, title } from './dom.js';
import { compact, number, size, utc } from './format.js';
import { list } from './list.js';

const totalBytes = (line) => (line.bytes < 0 ? line.bytes : line.bytes + line.storeBytes);

/** The size of a topic or a partition: all replicas, and what tiering has put into the object store. */
export function sizeOf(line) {
  if (!line.storeBytes) {
    return orUnknown(line.bytes, size);
  }
  const stored = `${size(line.storeBytes)} in the object store`;
  return line.bytes < 0 ? stored
    : element('span', { title: `${size(line.bytes)} on disks, ${stored}` }, badge('tiered'), ` ${size(totalBytes(line))}`);
}

export const recordsOf = (line) => (line.uncounted ? 'at least ' : '') + number.format(line.records);

export async function showTopics() {
  const topics = list('Topics', [
    ['Topic', (line) => element('span', {}, link('topic', line.topic), ...(line.offline ? [' ', badge(`${line.offline} offline`, 'alarm')] : [])),
      'name', (line) => line.topic],
    ['Partitions', (line) => number.format(line.partitions), 'number', (line) => line.partitions],
    ['Replicas', (line) => number.format(line.replicas), 'number minor', (line) => line.replicas],
    ['Records', recordsOf, 'number', (line) => line.records],
    ['Size', sizeOf, 'number', totalBytes],
    ['Records/s', (line) => orDash(line.recordsIn, compact), 'number', (line) => line.recordsIn],
    ['In/s', (line) => orDash(line.bytesIn, size), 'number minor', (line) => line.bytesIn],
    ['Out/s', (line) => orDash(line.bytesOut, size), 'number minor', (line) => line.bytesOut],
  ], {
    text: (line) => line.topic,
    sort: 'Topic',
    empty: 'There are no topics.',
    filters: [['internal', 'include internal topics', (line, isChecked) => isChecked || !line.isInternal]],
    onChange: (text, checked) => showCommand('topic', 'list', ...matching(text), '--sizes', ...(checked.size ? ['--internal'] : [])),
  });
  const deleted = element('section');
  main.replaceChildren(title('Topics', { actions: [element('a', { class: 'button', href: '#/new-topic' }, 'New topic')] }), topics.node, deleted);
  const found = await topics.load(all('topics'), async () =>
    (await all('names', { of: 'topics' })).map(({ name, isInternal }) => ({ topic: name, isInternal })));
  await showDeleted(deleted, found);
}

/** The topics that can be undeleted, if there are any. */
async function showDeleted(section, topics) {
  const lines = await all('deleted-topics');
  if (!lines.length) {
    return;
  }
  const minute = (ms) => utc(ms).slice(0, 16);
  const deleted = list('Deleted topics', [
    ['Topic', (line) => line.topic, 'name', (line) => line.topic],
    ['Partitions', (line) => number.format(line.partitions), 'number'],
    ['Deleted (UTC)', (line) => minute(line.deletedMs), 'number', (line) => line.deletedMs],
    ['Kept until', (line) => minute(line.expiresMs), 'number'],
    ['', (line) => button('Undelete', () => undelete(line, topics), { 'aria-label': `Undelete ${line.topic}` })],
  ], { id: 'deleted', text: (line) => line.topic, sort: 'Deleted (UTC)' });
  deleted.show(lines);
  section.replaceChildren(element('h2', {}, 'Deleted topics'), deleted.node);
}

async function undelete(line, topics) {
  const name = topics.some((other) => other.topic === line.topic)
    ? prompt(`Another topic has the name ${line.topic}. Undelete as:`, `${line.topic}-restored`) : line.topic;
  if (name) {
    showCommand('topic', 'undelete', operand(line.topic), `--id=${line.id}`, ...(name === line.topic ? [] : [`--as=${name}`]));
    await change('undelete-topic', { id: line.id, as: name });
    location.hash = address('topic', name);
  }
}
