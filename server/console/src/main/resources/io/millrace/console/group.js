// The page of one group.
import { aclSection } from './acls.js';
import { all, change } from './api.js';
import { LAG, charts } from './charts.js';
import { operand, showCommand } from './command.js';
import { button, element, facts, joined, link, main, markPage, orDash, orUnknown, section, table, title, withCode } from './dom.js';
import { duration, number } from './format.js';
import { stateBadge } from './groups.js';
import { list } from './list.js';
import { deadLetters, queueLag } from './queue.js';
import { resetForm } from './reset.js';

const MAX_NAMED_TOPICS = 8;
const MAX_NAMED_PARTITIONS = 12;

function offsetList(reset) {
  const place = (line) => `${line.topic}-${line.partition}`;
  const lag = (line) => (line.behind > 0
    ? Object.assign(link('topic', line.topic, { partition: line.partition, at: line.next }, number.format(line.behind)),
      { title: `Show the record that the group reads next in ${place(line)}` })
    : orUnknown(line.behind));
  return list('Offsets', [
    ['Topic', (line) => link('topic', line.topic), 'name', place],
    ['Partition', (line) => String(line.partition), 'number'],
    ['Committed offset', (line) => number.format(line.next), 'number'],
    ['End offset', (line) => orUnknown(line.end), 'number minor'],
    ['Lag', lag, 'number', (line) => line.behind],
    ['Lag in time', (line) => orDash(line.seconds * 1000, duration), 'number', (line) => line.seconds],
    ['Member', (line) => line.member || element('span', { class: 'none' }, 'none'), '', (line) => line.member],
    ['', (line) => button('Reset…', () => reset.choose(line.topic, line.partition), { 'aria-label': `Reset ${place(line)}` })],
  ], { id: 'offsets', text: (line) => `${place(line)} ${line.member}`, sort: 'Topic', empty: 'The group has committed no offsets.' });
}

function memberSection(group) {
  const assigned = ({ topic, partitions }) => element('span', {}, link('topic', topic),
    partitions.length > MAX_NAMED_PARTITIONS ? ` (${partitions.length} partitions)` : ` ${partitions.join(', ')}`);
  const members = list('Members', [
    ['Client ID', (line) => line.client, 'name', (line) => line.client],
    ['Host', (line) => line.host.replace(/^\//, ''), '', (line) => line.host],
    ['Member', (line) => line.member, 'data minor'],
    ['Partitions', (line) => (line.partitions ? element('span', {}, ...joined(line.assigned.map(assigned), '; ')) : element('span', { class: 'none' }, 'none')),
      '', (line) => line.partitions],
  ], { id: 'members', text: (line) => `${line.client} ${line.host} ${line.member}`, sort: 'Client ID', empty: 'The group has no members.' });
  const rebalances = element('p', { class: 'quiet' });
  const departures = table('Members that left', [
    ['Left (UTC)', (line) => line.time.replace('T', ' ').slice(0, 19), 'nowrap'],
    ['Client', (line) => line.gone],
    ['Reason', (line) => line.why.replaceAll('_', ' ')],
  ]);
  departures.node.hidden = true;
  return section('Members', async () => {
    members.show(await all('members', { group }));
    const history = await all('history', { group }).catch((failure) => {
      rebalances.textContent = failure.message;
    });
    if (!history) {
      return;
    }
    const causes = history.filter((line) => line.cause);
    rebalances.textContent = causes.length
      ? `Rebalances: ${causes.map((line) => `${line.cause.replaceAll('_', ' ')} ${line.count}`).join(', ')}.`
      : 'It has not rebalanced.';
    departures.replace(history.filter((line) => line.gone).reverse());
    departures.node.hidden = !departures.rows.length;
  }, members.node, rebalances, departures.node);
}

async function deleteGroup(group) {
  if (confirm(`Delete group ${group} with its offsets?`)) {
    showCommand('group', 'delete', operand(group));
    await change('delete-group', { group });
    location.hash = '#/groups';
  }
}

export async function showGroup(group) {
  showCommand('group', 'lag', operand(group));
  const [{ type, state, members }] = await all('group-state', { group });
  const isQueue = type === 'share';
  markPage(isQueue ? 'queues' : 'groups');
  const summary = facts('Type', 'State', 'Members', 'Topics');
  summary.set('Type', type);
  summary.set('State', stateBadge(state));
  summary.set('Members', number.format(members));
  const cause = element('div', { class: 'card verdict', role: 'status' }, 'Measuring the lag…');
  const reset = resetForm(group, () => load());
  const offsets = isQueue ? queueLag(reset) : offsetList(reset);
  const showTopics = (found) => {
    const topics = [...new Set(found.map((line) => line.topic).filter(Boolean))];
    reset.offer(topics);
    summary.set('Topics', ...joined(topics.slice(0, MAX_NAMED_TOPICS).map((topic) => link('topic', topic))),
      ...(topics.length > MAX_NAMED_TOPICS ? [` and ${number.format(topics.length - MAX_NAMED_TOPICS)} more`] : []));
  };
  const load = async () => {
    const found = await all(isQueue ? 'queue' : 'group', { group });
    showTopics(offsets.show(found) ?? found);
    if (isQueue) {
      cause.replaceChildren(element('strong', {}, `Share group with a lag of ${number.format(found[0].total)}.`), offsets.findings);
      return;
    }
    const [why] = await all('lag', { group });
    cause.replaceChildren(element('strong', {}, `Lag ${number.format(why.behind)}: ${why.what}.`), ...withCode(why.cure && ` Suggestion: ${why.cure}.`));
  };
  main.replaceChildren(
    title(group || '(no name)', {
      parent: isQueue ? ['Queues', '#/queues'] : ['Groups', '#/groups'],
      actions: [button('Delete this group', () => deleteGroup(group), { class: 'alarm' })],
    }),
    summary.node, cause, offsets.node, isQueue ? deadLetters(group, load) : '', memberSection(group),
    charts('Lag over time', LAG.filter((chart) => !isQueue || chart.unit === 'count').map((chart) => ({ ...chart, subject: group }))),
    reset.node, aclSection({ group }));
  await load();
}
