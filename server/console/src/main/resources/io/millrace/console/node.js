// The page of one node.
import { TRAFFIC, charts } from './charts.js';
import { element, main, showCommand } from './dom.js';
import { showSettings } from './settings.js';

export async function showNode(node) {
  showCommand('config', 'get', node);
  const settings = element('section');
  main.replaceChildren(element('h1', {}, `Node ${node}`),
    charts('Traffic', TRAFFIC.map((chart) => ({ ...chart, node }))), settings);
  await showSettings({ node }, settings);
}
