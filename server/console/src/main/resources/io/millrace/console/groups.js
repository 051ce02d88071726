// The list of groups, and that of queues, which are the share groups.
import { all } from './api.js';
import { MAX_ROWS, badge, element, main, number, showCommand, table } from './dom.js';

export async function showGroups(onlyQueues = false) {
  const title = onlyQueues ? 'Queues' : 'Groups';
  showCommand('group', 'lag');
  const list = table(title, [
    ['Group', (line) => element('a', { href: `#/group/${encodeURIComponent(line.group)}` }, line.group || '(no name)')],
    ['Type', (line) => line.type],
    ['State', (line) => badge(line.state, line.state.toLowerCase() === 'stable' ? 'good' : '')],
    ['Lag', (line) => (line.behind < 0 ? 'unknown' : number.format(line.behind)), 'number'],
  ]);
  const none = element('p', { class: 'quiet' });
  main.replaceChildren(element('h1', {}, title), list.node, none);
  const groups = (await all('groups')).filter((line) => !onlyQueues || line.type.toLowerCase() === 'share');
  // An unknown lag comes first, because it may be the largest.
  groups.sort((a, b) => (b.behind < 0) - (a.behind < 0) || b.behind - a.behind).slice(0, MAX_ROWS).forEach(list.add);
  none.textContent = groups.length > MAX_ROWS
    ? `${number.format(groups.length - MAX_ROWS)} more groups have less lag.`
    : groups.length ? '' : `There are no ${title.toLowerCase()}.`;
}
