// The list of groups, and that of queues, which are the share groups.
import { all } from './api.js';
import { matching, showCommand } from './command.js';
import { badge, element, joined, link, main, orDash, orUnknown, title } from './dom.js';
import { compact, duration, number } from './format.js';
import { list } from './list.js';

export const stateBadge = (state) => badge(state, { stable: 'good', empty: '' }[state.toLowerCase()] ?? 'warning');

const lag = (line) => element('span', {}, ...(line.isGrowing ? [badge('growing', 'warning'), ' '] : []), orUnknown(line.behind));

const topics = (line) => element('span', {}, ...joined(line.topics.map((topic) => link('topic', topic))),
  line.topicCount > line.topics.length ? ` and ${number.format(line.topicCount - line.topics.length)} more` : '');

export const GROUP_COLUMNS = [
  ['Group', (line) => link('group', line.group), 'name', (line) => line.group],
  ['Type', (line) => line.type.toLowerCase(), 'minor', (line) => line.type],
  ['State', (line) => stateBadge(line.state), '', (line) => line.state],
  ['Topics', topics, 'minor', (line) => line.topics[0] ?? ''],
  ['Members', (line) => orUnknown(line.members), 'number', (line) => line.members],
  ['Records/s', (line) => orDash(line.recordsOut, compact), 'number', (line) => line.recordsOut],
  // An unknown lag comes first, because it may be the largest.
  ['Lag', lag, 'number', (line) => (line.behind < 0 ? Infinity : line.behind)],
  ['Lag in time', (line) => orDash(line.seconds * 1000, duration), 'number', (line) => line.seconds],
];

/** Returns the groups that the brokers have told. If some are missing, it says so above `node`. */
const groupLines = (path, parameters, node) => all(path, parameters).catch((failure) => {
  if (!failure.rows?.length) {
    throw failure;
  }
  node.before(element('p', { class: 'card warning', role: 'alert' }, failure.message));
  return failure.rows;
});

export async function showGroups(onlyQueues = false) {
  const name = onlyQueues ? 'Queues' : 'Groups';
  const groups = list(name, GROUP_COLUMNS.filter(([column]) => !onlyQueues || !['Type', 'Records/s', 'Lag in time'].includes(column)), {
    text: (line) => line.group,
    sort: 'Lag',
    empty: `There are no ${name.toLowerCase()}.`,
    filters: [['lagging', 'only those that lag', (line, isChecked) => !isChecked || line.behind !== 0]],
    onChange: (text, checked) =>
      showCommand('group', 'list', ...matching(text), ...(onlyQueues ? ['--type', 'share'] : []), ...(checked.size ? ['--lagging'] : [])),
  });
  main.replaceChildren(title(name), groups.node);
  const wanted = (lines) => lines.filter((line) => !onlyQueues || line.type.toLowerCase() === 'share');
  await groups.load(groupLines('groups', {}, groups.node).then(wanted), async () =>
    wanted(await all('names', { of: 'groups' })).map((line) => ({ group: line.name })));
}
