// The section with the settings of a topic or a node.
import { all, change } from './api.js';
import { operand, showCommand } from './command.js';
import { badge, button, element, field, form, say } from './dom.js';
import { duration, size } from './format.js';
import { list } from './list.js';

/** Returns a large number of milliseconds or bytes in a unit that people read. */
function readable({ name, value }) {
  const amount = /^\d{4,}$/.test(value) ? Number(value) : 0;
  const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? size : undefined;
  return !amount || !format ? '' : amount > 9e18 ? 'unlimited' : format(amount);
}

/**
 * @param of the query parameter that names the topic or the node
 * @param onChange reloads what else the page shows of the settings
 */
export async function showSettings(of, section, onChange = () => {}) {
  const { topic, node } = of;
  const [nameLabel, name] = field('Setting', { required: true, list: 'settings', autocomplete: 'off', size: 30 });
  const [valueLabel, value] = field('Value; empty for the default', { autocomplete: 'off' }, 'wide');
  const edit = (line) => {
    name.value = line.name;
    value.value = line.value === '(secret)' ? '' : line.value ?? '';
    value.select();
    value.focus();
  };
  const settings = list('Settings', [
    ['Setting', (line) => line.name, 'name', (line) => line.name],
    ['Value', (line) => element('span', {}, line.value ?? '', element('span', { class: 'quiet' }, readable(line) && ` (${readable(line)})`)), 'data'],
    ['From', (line) => (line.isOwn ? badge('set here', 'good') : element('span', { class: 'quiet' }, line.origin.replaceAll('_', ' '))),
      'nowrap', (line) => (line.isOwn ? 0 : line.origin === 'default' ? 2 : 1)],
    ['', (line) => button('Edit', () => edit(line), { 'aria-label': `Edit ${line.name}` })],
  ], { id: 'settings', text: (line) => line.name, sort: 'From' });
  settings.node.classList.add('settings');
  const names = element('datalist', { id: 'settings' });
  const load = async () => {
    const found = await all(topic ? 'settings' : 'node-settings', of);
    names.replaceChildren(...found.map((line) => element('option', { value: line.name })));
    settings.show(found);
  };
  section.replaceChildren(topic ? '' : element('h2', {}, 'Settings'), names,
    form(async () => {
      const assignment = value.value ? `${name.value}=${value.value}` : name.value;
      showCommand(...(topic ? ['topic', value.value ? 'set' : 'unset', operand(topic)] : ['config', 'set', node]), operand(assignment));
      await change(topic ? 'set' : 'set-node', { ...of, name: name.value, value: value.value });
      await Promise.all([load(), onChange()]);
      say(`${name.value} ${value.value ? 'is set' : 'has its default'}.`);
    }, nameLabel, valueLabel, element('button', {}, 'Set')),
    settings.node);
  await load();
}
