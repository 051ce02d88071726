// The page of one node.
import { TRAFFIC, charts } from './charts.js';
import { showCommand } from './command.js';
import { element, main, title } from './dom.js';
import { showSettings } from './settings.js';

export async function showNode(node) {
  showCommand('config', 'get', node);
  const settings = element('section');
  main.replaceChildren(title(`Node ${node}`, { parent: ['Nodes', '#/nodes'] }),
    charts('Traffic', TRAFFIC.map((chart) => ({ ...chart, node }))), settings);
  await showSettings({ node }, settings);
}
