// The quotas of users, clients and addresses.
import { all, change } from './api.js';
import { button, choice, element, field, form, main, say, title } from './dom.js';
import { list } from './list.js';

const NAMES = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate', 'connection_creation_rate'];
const DEFAULT = '<default>';

const describe = (entity) => Object.entries(entity).map(([type, name]) => `${type} ${name ?? DEFAULT}`).join(', ');

export async function showQuotas() {
  const quotas = list('Quotas', [
    ['Applies to', (line) => describe(line.entity), 'name', (line) => describe(line.entity)],
    ['Quota', (line) => line.name, '', (line) => line.name],
    ['Limit', (line) => line.value, 'number'],
    ['', (line) => button('Remove', () => set({ ...line, value: '' }),
      { 'aria-label': `Remove ${line.name} of ${describe(line.entity)}` })],
  ], { id: 'quotas', text: (line) => describe(line.entity), sort: 'Applies to', empty: 'There are no quotas.' });
  const load = async () => quotas.show(await all('quotas'));
  const set = async (quota) => {
    await change('set-quota', {}, JSON.stringify(quota));
    await load();
    say(quota.value ? 'The quota is set.' : 'The quota was removed.');
  };
  const parts = [['user', 'User'], ['client-id', 'Client ID'], ['ip', 'IP address']]
    .map(([type, label]) => [type, ...field(label, { list: 'default', autocomplete: 'off' })]);
  const [nameLabel, name] = choice('Quota', NAMES);
  const [limitLabel, limit] = field('Limit', { required: true, inputmode: 'decimal', autocomplete: 'off' });
  main.replaceChildren(title('Quotas'), quotas.node, element('h2', {}, 'Set a quota'),
    element('p', { class: 'quiet' }, `Name a user, a client ID, both, or an IP address. ${DEFAULT} applies to each one without a quota of its own.`),
    element('datalist', { id: 'default' }, element('option', { value: DEFAULT })),
    form(() => set({
      entity: Object.fromEntries(parts.filter(([, , input]) => input.value)
        .map(([type, , input]) => [type, input.value === DEFAULT ? null : input.value])),
      name: name.value,
      value: limit.value,
    }), ...parts.map(([, label]) => label), nameLabel, limitLabel, element('button', {}, 'Set quota')));
  await load();
}
