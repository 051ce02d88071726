// The section with the settings of a topic or a node.
import { all, change } from './api.js';
import { element, field, form, say, showCommand, table } from './dom.js';

/** @param of the query parameter that names the topic or the node */
export async function showSettings(of, section) {
  const { topic, node } = of;
  const [nameLabel, name] = field('Setting', { required: true, list: 'settings', autocomplete: 'off' });
  const [valueLabel, value] = field('Value; empty for the default', { autocomplete: 'off' });
  const list = table('Settings', [
    ['Setting', (line) => line.name],
    ['Value', (line) => line.value ?? '', 'data'],
    ['From', (line) => line.origin.replace('_', ' ')],
  ]);
  const names = element('datalist', { id: 'settings' });
  const load = async () => {
    const settings = await all(topic ? 'settings' : 'node-settings', of);
    names.replaceChildren(...settings.map((line) => element('option', { value: line.name })));
    list.clear();
    settings.sort((a, b) => b.isOwn - a.isOwn).forEach(list.add);
  };
  section.replaceChildren(element('h2', {}, 'Settings'), names,
    form(async () => {
      const assignment = value.value ? `${name.value}=${value.value}` : name.value;
      showCommand(...(topic ? ['topic', value.value ? 'set' : 'unset', topic] : ['config', 'set', node]), assignment);
      await change(topic ? 'set' : 'set-node', { ...of, name: name.value, value: value.value });
      say(`${name.value} is set.`);
      await load();
    }, nameLabel, valueLabel, element('button', {}, 'Set')),
    element('details', {}, element('summary', {}, 'All settings'), list.node));
  await load();
}
