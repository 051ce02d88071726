// The state of the cluster on one page.
import { all, repeat } from './api.js';
import { attention } from './attention.js';
import { LAG, TRAFFIC, charts } from './charts.js';
import { showCommand } from './command.js';
import { badge, element, link, main, table, title } from './dom.js';
import { number, size } from './format.js';

function disk({ path, stored, total, free }, index, disks) {
  const use = total > 0 ? [
    element('meter', { max: total, value: total - free, high: total * 0.8, optimum: 0, 'aria-label': `Use of ${path}` }),
    ` ${size(free)} free of ${size(total)}`,
  ] : [];
  return element('div', { title: path }, ...use,
    element('span', { class: 'quiet' }, ` · ${size(stored)} ${disks.length > 1 ? `in ${path}` : 'stored'}`));
}

export function showOverview() {
  showCommand('cluster', 'check');
  const totals = element('dl', { class: 'totals' });
  const failure = element('p', { class: 'card alarm', hidden: true });
  const brokers = table('Brokers', [
    ['Broker', (line) => link('node', line.node)],
    ['State', (line) => badge(line.state, line.state === 'serving' ? 'good' : 'alarm')],
    ['Address', (line) => line.address + (line.rack ? ` (${line.rack})` : ''), 'nowrap'],
    ['Leaders', (line) => number.format(line.leads), 'number'],
    ['Replicas', (line) => number.format(line.replicas), 'number'],
    ['Disks', (line) => (line.disks.length ? element('div', {}, ...line.disks.map(disk)) : element('span', { class: 'none' }, 'unknown')), 'nowrap'],
  ]);
  main.replaceChildren(title('Overview'), attention(), failure, totals, brokers.node,
    charts('Traffic and lag', [
      ...TRAFFIC,
      { title: 'Busiest topics, bytes in', kind: 'topic', unit: 'bytes', each: 'bytes-in' },
      ...LAG,
    ]));
  repeat(async () => {
    const found = await all('overview', { attention: 'no' });
    const cluster = found.find((line) => 'cluster' in line);
    const nodes = found.filter((line) => 'node' in line);
    const disks = nodes.flatMap((line) => line.disks);
    failure.hidden = true;
    totals.hidden = brokers.node.hidden = false;
    totals.replaceChildren(...[
      ['Brokers serving', `${nodes.filter((line) => line.state === 'serving').length} of ${nodes.length}`],
      ['Topics', number.format(cluster.topics)],
      ['Partitions', number.format(cluster.partitions)],
      ['On disks', disks.length ? size(disks.reduce((sum, each) => sum + each.stored, 0)) : 'unknown'],
    ].map(([name, value]) => element('div', { class: 'card' }, element('dt', {}, name), element('dd', {}, value))));
    // Replacing a row would take the keyboard focus from it.
    if (!brokers.node.querySelector('a:focus')) {
      brokers.replace(nodes);
    }
  }, (error) => {
    Object.assign(failure, { hidden: false, textContent: `The brokers cannot be listed: ${error.message}` });
    totals.hidden = brokers.node.hidden = true;
  });
}
