// The part of a topic page that masks fields, adds partitions, copies and deletes records, and deletes the topic.
import { all, change } from './api.js';
import { flag, inUtc, operand, showCommand } from './command.js';
import { button, element, field, form, say } from './dom.js';
import { count } from './format.js';

const MASK = 'console.mask';

const card = (heading, text, content) =>
  element('section', { class: 'card action' }, element('h2', {}, heading), element('p', { class: 'quiet' }, text), content);

/** A rule for a misspelt name would mask nobody. Without the permission to list users, none is reported. */
async function unknownPrincipals(rules) {
  const named = [...rules.matchAll(/"((?:User|Group):[^"]+)"|(?:User|Group):[^\s,;"]+/g)].map(([word, quoted]) => quoted ?? word);
  return Promise.all([all('users'), all('memberships')]).then(([users, memberships]) => {
    const known = ['User:*', ...[...users, ...memberships].map((line) => `User:${line.user}`), ...memberships.map((line) => `Group:${line.group}`)];
    return [...new Set(named)].filter((name) => !known.includes(name));
  }, () => []);
}

function maskForm(topic, onChange) {
  const [label, rules] = field('Fields, and for whom; empty for none',
    { placeholder: 'value.email, header.token for Group:support except User:ann', autocomplete: 'off', spellcheck: 'false', disabled: true }, 'wide');
  const save = element('button', { disabled: true }, 'Save');
  // Saving before the rules are known would replace them unseen.
  all('settings', { topic }).then((settings) => {
    rules.value = settings.find((line) => line.name === MASK)?.value ?? '';
    rules.disabled = save.disabled = false;
  }, (failure) => {
    rules.placeholder = failure.message;
  });
  return form(async () => {
    const value = rules.value.trim();
    showCommand('topic', value ? 'set' : 'unset', operand(topic), operand(value ? `${MASK}=${value}` : MASK));
    await change('set', { topic, name: MASK, value });
    await onChange();
    const unknown = await unknownPrincipals(value);
    say(!value ? 'No field is masked.' : `The mask is saved.${unknown.length
      ? ` But the cluster stores no ${unknown.join(' and no ')}: check the spelling, unless a provider or a certificate names them.` : ''}`,
    unknown.length > 0);
  }, label, save);
}

/** @param onChange reloads what the page says of the topic */
export function showActions(topic, section, onChange) {
  const [countLabel, partitions] = field('New number of partitions', { type: 'number', min: 1, required: true });
  const [beforeLabel, before] = field('Delete records before', { required: true, list: 'positions', placeholder: '-1d', autocomplete: 'off' });
  const [toLabel, to] = field('Copy records to the topic', { required: true, autocomplete: 'off' });
  const [sinceLabel, since] = field('starting at', { value: 'start', list: 'positions', autocomplete: 'off' });
  const [withLabel, wanted] = field('that contain', { placeholder: 'anything', autocomplete: 'off' });
  const grow = async () => {
    showCommand('topic', 'set', operand(topic), '--partitions', partitions.value);
    await change('grow', { topic, partitions: partitions.value });
    say(`${topic} has ${partitions.value} partitions.`);
    await onChange();
  };
  const copy = async () => {
    showCommand('copy', operand(topic), operand(to.value), ...flag('--from', inUtc(since.value)), ...flag('--contains', wanted.value));
    const answer = await change('copy', { topic, to: to.value, from: since.value, find: wanted.value });
    say(`Copied ${count(answer.records, 'record')} to ${to.value}.${answer.warning ? ` But ${answer.warning}.` : ''}`);
  };
  const trim = async () => {
    if (confirm(`Delete the records of ${topic} before ${inUtc(before.value)}?`)) {
      showCommand('topic', 'trim', operand(topic), ...flag('--before', inUtc(before.value)));
      const answer = await change('trim', { topic, before: before.value });
      say(`Deleted ${count(answer.records, 'record')}.`);
      await onChange();
    }
  };
  section.replaceChildren(
    card('Mask fields', 'The console then hides them in pages and exports. A user who may read the topic still gets them with a client.',
      maskForm(topic, onChange)),
    card('Add partitions', 'New records of a key may then go to another partition than its old ones.',
      form(grow, countLabel, element('button', {}, 'Add partitions'))),
    card('Copy records', 'The copies keep their keys, headers and times.',
      form(copy, toLabel, sinceLabel, withLabel, element('button', {}, 'Copy records'))),
    card('Delete old records', 'This cannot be undone.',
      form(trim, beforeLabel, element('button', { class: 'alarm' }, 'Delete records'))),
    card('Delete the topic', 'Its producers and consumers get errors, or create it again.',
      element('p', {}, button('Delete this topic', () => deleteTopic(topic), { class: 'alarm' }))));
}

async function deleteTopic(topic) {
  const [{ finalBecause }] = await all('deletion');
  if (confirm(`Delete topic ${topic} with all its records?${finalBecause ? ` It cannot be undeleted: ${finalBecause}.` : ''}`)) {
    showCommand('topic', 'delete', operand(topic));
    await change('delete-topic', { topic });
    location.hash = '#/topics';
  }
}
