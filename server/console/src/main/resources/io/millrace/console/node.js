// The page of one node.
import { element, main, showCommand } from './dom.js';
import { showSettings } from './settings.js';

export async function showNode(node) {
  showCommand('config', 'get', node);
  const settings = element('section');
  main.replaceChildren(element('h1', {}, `Node ${node}`), settings);
  await showSettings({ node }, settings);
}
