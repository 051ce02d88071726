// The list of nodes.
import { all } from './api.js';
import { MAX_ROWS, element, main, number, showCommand, table } from './dom.js';
import { moves } from './moves.js';

export async function showNodes() {
  showCommand('cluster', 'status');
  const list = table('Nodes', [
    ['Node', (line) => element('a', { href: `#/node/${line.node}` }, String(line.node)), 'number'],
    ['Address', (line) => line.address],
    ['Rack', (line) => line.rack ?? ''],
    ['Leaders', (line) => number.format(line.leads), 'number'],
    ['Replicas', (line) => number.format(line.replicas), 'number'],
  ]);
  const lacking = table('Unhealthy partitions', [
    ['Topic', (line) => element('a', { href: `#/topic/${encodeURIComponent(line.topic)}` }, line.topic)],
    ['Partition', (line) => number.format(line.partition), 'number'],
    ['Leader', (line) => (line.leader < 0 ? 'none' : String(line.leader)), 'number'],
    ['Not in sync', (line) => line.missing.slice(1, -1)],
  ]);
  const verdict = element('p');
  main.replaceChildren(element('h1', {}, 'Nodes'), list.node,
    element('h2', {}, 'Offline and under-replicated partitions'), verdict, lacking.node, moves());
  (await all('nodes')).forEach(list.add);
  const found = await all('lacking');
  found.slice(0, MAX_ROWS).forEach(lacking.add);
  lacking.node.hidden = !found.length;
  verdict.textContent = found.length ? `${number.format(found.length)} partitions` : 'None.';
}
