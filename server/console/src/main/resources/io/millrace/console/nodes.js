// The list of nodes.
import { all } from './api.js';
import { MAX_ROWS, badge, element, main, number, showCommand, table } from './dom.js';
import { moves } from './moves.js';

export async function showNodes() {
  showCommand('cluster', 'status');
  const list = table('Nodes', [
    ['Node', (line) => element('a', { href: `#/node/${line.node}` }, String(line.node))],
    ['State', (line) => (line.isDown ? badge('down', 'alarm') : badge('up', 'good'))],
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
  const load = async () => {
    list.replace(await all('nodes'));
    const found = (await all('lacking')).sort((a, b) => (b.leader < 0) - (a.leader < 0) || a.isInternal - b.isInternal);
    lacking.replace(found.slice(0, MAX_ROWS));
    lacking.node.hidden = !found.length;
    verdict.textContent = found.length ? `Partitions: ${number.format(found.length)}.` : 'None.';
  };
  lacking.node.hidden = true;
  main.replaceChildren(element('h1', {}, 'Nodes'), list.node,
    element('h2', {}, 'Offline and under-replicated partitions'), verdict, lacking.node, moves(load));
  await load();
}
