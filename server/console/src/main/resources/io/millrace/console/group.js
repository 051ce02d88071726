// The page of one group.
import { all, change } from './api.js';
import { LAG, charts } from './charts.js';
import { attempt, element, field, form, inUtc, main, number, orUnknown, say, showCommand, table } from './dom.js';
import { deadLetters, queueLag } from './queue.js';

export async function showGroup(group) {
  showCommand('group', 'lag', group);
  const cause = element('p', { role: 'status' }, 'Measuring the lag…');
  const list = table('Offsets', [
    ['Topic', (line) => element('a', { href: `#/topic/${encodeURIComponent(line.topic)}` }, line.topic)],
    ['Partition', (line) => number.format(line.partition), 'number'],
    ['Committed offset', (line) => number.format(line.next), 'number'],
    ['End offset', (line) => orUnknown(line.end), 'number'],
    ['Lag', (line) => orUnknown(line.behind), 'number'],
    ['Member', (line) => line.member || 'none'],
  ]);
  const [toLabel, to] = field('Reset offsets to', { value: 'end', list: 'positions', required: true, autocomplete: 'off' });
  const [topicLabel, topic] = field('Topic', { placeholder: 'all with offsets', autocomplete: 'off' });
  const isQueue = (await all('queue', { group })).length > 0;
  const queue = queueLag();
  const loadQueue = async () => {
    const found = await all('queue', { group });
    queue.show(found);
    cause.textContent = `Share group with a lag of ${number.format(found[0].total)}.`;
  };
  const load = isQueue ? loadQueue : async () => {
    const offsets = await all('group', { group });
    list.clear();
    offsets.forEach(list.add);
    const [why] = await all('lag', { group });
    cause.textContent = `Lag ${number.format(why.behind)}: ${why.what}.`
      + (why.cure ? ` Suggestion: ${why.cure}.` : '');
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
    ['Reason', (line) => line.why.replaceAll('_', ' ')],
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
  main.replaceChildren(element('h1', {}, group || '(no name)'), cause,
    ...(isQueue ? [queue.node, deadLetters(group, load)] : [list.node]),
    charts('Lag over time', LAG.map((chart) => ({ ...chart, subject: group }))),
    element('details', {}, element('summary', {}, 'Members and rebalances'), members.node, rebalances, departures.node),
    form(async () => {
      if (confirm(`Reset the offsets of ${group} to ${to.value}?`)) {
        showCommand('group', 'seek', group, `--to=${inUtc(to.value)}`, ...(topic.value ? ['--topics', topic.value] : []));
        await change('seek', { group, to: to.value, topic: topic.value });
        await load();
        say('The offsets were reset.');
      }
    }, toLabel, topicLabel, element('button', {}, 'Reset')),
    element('p', { class: 'quiet' }, 'Offsets can be reset only while the group has no members.'),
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
