// The page that creates a topic.
import { address } from './address.js';
import { change } from './api.js';
import { flag, operand, showCommand } from './command.js';
import { choice, element, field, form, main, title } from './dom.js';

const DEFAULT = 'default';

export function showNewTopic() {
  const [nameLabel, name] = field('Name', { required: true, autocomplete: 'off', autocapitalize: 'none' }, 'full');
  const [partitionsLabel, partitions] = field('Partitions', { type: 'number', min: 1, placeholder: DEFAULT });
  const [replicasLabel, replicas] = field('Replicas', { type: 'number', min: 1, placeholder: DEFAULT });
  const [policyLabel, policy] = choice('Cleanup', [['', DEFAULT], ['delete', 'delete old records'],
    ['compact', 'keep the newest of each key'], ['compact,delete', 'both']]);
  const [retentionLabel, retention] = field('Retention', { placeholder: `${DEFAULT}; 7d, or -1 for ever`, autocomplete: 'off' });
  const [moreLabel, more] = field('More settings, one on each line',
    { rows: 4, placeholder: 'min.insync.replicas=2\nmax.message.bytes=8MB', spellcheck: 'false' }, 'full');
  const settings = () => [
    policy.value && `cleanup.policy=${policy.value}`,
    retention.value.trim() && `retention.ms=${retention.value.trim()}`,
    ...more.value.split('\n').map((line) => line.trim().replace(/\s*=\s*/, '=')),
  ].filter(Boolean);
  const describe = () => showCommand('topic', 'create', operand(name.value || 'NAME'), ...flag('-p', partitions.value),
    ...flag('-r', replicas.value), ...settings().flatMap((setting) => flag('-c', setting)));
  const fields = form(async () => {
    await change('create-topic', { topic: name.value, partitions: partitions.value, replicas: replicas.value, settings: 'yes' },
      settings().join('\n'));
    location.hash = address('topic', name.value);
  }, nameLabel, partitionsLabel, replicasLabel, policyLabel, retentionLabel, moreLabel, element('button', {}, 'Create'));
  fields.className = 'card sheet';
  fields.addEventListener('input', describe);
  describe();
  main.replaceChildren(title('New topic', { parent: ['Topics', '#/topics'] }), fields);
  name.focus();
}
