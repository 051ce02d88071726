// The list of nodes.
import { all } from './api.js';
import { showCommand } from './command.js';
import { badge, element, link, main, table, title } from './dom.js';
import { number } from './format.js';
import { list } from './list.js';
import { moves } from './moves.js';

export async function showNodes() {
  showCommand('cluster', 'status');
  const nodes = table('Nodes', [
    ['Node', (line) => link('node', line.node)],
    ['State', (line) => (line.isDown ? badge('down', 'alarm') : badge('up', 'good'))],
    ['Address', (line) => line.address],
    ['Rack', (line) => line.rack ?? ''],
    ['Leaders', (line) => number.format(line.leads), 'number'],
    ['Replicas', (line) => number.format(line.replicas), 'number'],
  ]);
  const lacking = list('Unhealthy partitions', [
    ['Topic', (line) => link('topic', line.topic), 'name'],
    ['Partition', (line) => String(line.partition), 'number'],
    ['Leader', (line) => (line.leader < 0 ? badge('none', 'alarm') : link('node', line.leader)), 'number'],
    ['Not in sync', (line) => line.missing.slice(1, -1)],
  ], { id: 'unhealthy', text: (line) => line.topic, empty: 'None.' });
  const load = async () => {
    nodes.replace(await all('nodes'));
    lacking.show((await all('lacking')).sort((a, b) => (b.leader < 0) - (a.leader < 0) || a.isInternal - b.isInternal));
  };
  main.replaceChildren(title('Nodes'), nodes.node, element('h2', {}, 'Offline and under-replicated partitions'), lacking.node, moves(load));
  await load();
}
