// The state of the cluster on one page.
import { all, repeat } from './api.js';
import { LAG, TRAFFIC, charts } from './charts.js';
import { badge, element, link, main, number, showCommand, size, table } from './dom.js';

function disk({ path, stored, total, free }, index, disks) {
  const use = total > 0 ? [
    element('meter', { max: total, value: total - free, high: total * 0.85, optimum: 0, 'aria-label': `Use of ${path}` }),
    ` ${size(free)} free of ${size(total)}`,
  ] : [];
  return element('div', { title: path }, ...use,
    element('span', { class: 'quiet' }, ` · ${size(stored)} ${disks.length > 1 ? `in ${path}` : 'stored'}`));
}

/** Refreshes are frequent, and replacing an element would take the keyboard focus from it. */
function update(node, children) {
  if (node.textContent !== children.map((child) => child.textContent).join('')) {
    node.replaceChildren(...children);
  }
}

export function showOverview() {
  showCommand('cluster', 'status');
  const attention = element('ul', { class: 'attention', 'aria-label': 'What needs attention' });
  const totals = element('dl', { class: 'totals' });
  const brokers = table('Brokers', [
    ['Broker', (line) => link('node', line.node)],
    ['State', (line) => badge(line.state, line.state === 'serving' ? 'good' : 'alarm')],
    ['Address', (line) => line.address + (line.rack ? ` (${line.rack})` : ''), 'nowrap'],
    ['Leaders', (line) => number.format(line.leads), 'number'],
    ['Replicas', (line) => number.format(line.replicas), 'number'],
    ['Disks', (line) => (line.disks.length ? element('div', {}, ...line.disks.map(disk)) : element('span', { class: 'none' }, 'unknown')), 'nowrap'],
  ]);
  main.replaceChildren(element('h1', {}, 'Overview'), attention, totals, brokers.node,
    charts('Traffic and lag', [
      ...TRAFFIC,
      { title: 'Busiest topics, bytes in', kind: 'topic', unit: 'bytes', each: 'bytes-in' },
      ...LAG,
    ]));
  const item = (tone, content) => element('li', { class: `card ${tone}` }, content);
  repeat(async () => {
    const found = await all('overview');
    const cluster = found.find((line) => 'cluster' in line);
    const nodes = found.filter((line) => 'node' in line);
    const problems = found.filter((line) => line.attention).sort((a, b) => b.isUrgent - a.isUrgent);
    const disks = nodes.flatMap((line) => line.disks);
    update(attention, problems.length
      ? problems.map((line) => item(line.isUrgent ? 'alarm' : 'warning', element('a', { href: line.link }, line.attention)))
      : [item('good', nodes.some((line) => line.isRefused)
        ? 'Nothing that your ACLs let you see needs attention.' : 'Nothing needs attention.')]);
    update(totals, [
      ['Brokers serving', `${nodes.filter((line) => line.state === 'serving').length} of ${nodes.length}`],
      ['Topics', number.format(cluster.topics)],
      ['Partitions', number.format(cluster.partitions)],
      ['Stored', disks.length ? size(disks.reduce((sum, each) => sum + each.stored, 0)) : 'unknown'],
    ].map(([name, value]) => element('div', { class: 'card' }, element('dt', {}, name), element('dd', {}, value))));
    if (!brokers.node.querySelector('a:focus')) {
      brokers.replace(nodes);
    }
  }, (failure) => update(attention, [item('alarm', `The state of the cluster is unknown: ${failure.message}`)]));
}
