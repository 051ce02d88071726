// The section that resets the offsets of a group, after a preview.
import { all, change } from './api.js';
import { flag, inUtc, operand, showCommand } from './command.js';
import { button, element, field, form, orUnknown, say } from './dom.js';
import { count, number } from './format.js';
import { list } from './list.js';

function effect({ now, then }) {
  if (now < 0) {
    return 'would start there';
  }
  if (now === then) {
    return 'would not change';
  }
  return then > now ? `would skip ${count(then - now, 'offset')}` : `would read ${count(now - then, 'offset')} again`;
}

/** @param onChange reloads the offsets */
export function resetForm(group, onChange) {
  const topics = element('datalist', { id: 'group-topics' });
  const [topicLabel, topic] = field('Topic', { placeholder: 'all with offsets', list: topics.id, autocomplete: 'off' });
  const [partitionLabel, partition] = field('Partition', { type: 'number', min: 0, placeholder: 'all' });
  const [toLabel, to] = field('Reset offsets to', { value: 'end', list: 'positions', required: true, autocomplete: 'off' });
  const rows = list('Preview', [
    ['Partition', (line) => `${line.topic}-${line.partition}`, 'name'],
    ['Now', (line) => (line.now < 0 ? 'none' : orUnknown(line.now)), 'number'],
    ['Then', (line) => number.format(line.then), 'number'],
    ['Effect', effect],
  ], { id: 'preview', text: (line) => `${line.topic}-${line.partition}` });
  let planned = [];
  /** Counts the changes of the form, so that a late preview of former values is dropped. */
  let edits = 0;
  const apply = button('Reset', async () => {
    await change('seek', { group, previewed: 'yes' }, planned.map((line) => JSON.stringify(line)).join('\n'));
    preview.hidden = true;
    say(`Reset ${count(planned.length, 'partition')}.`);
    await onChange();
  }, { class: 'alarm' });
  const preview = element('div', { hidden: true }, rows.node, element('p', {}, apply));
  const discard = () => {
    edits++;
    preview.hidden = true;
    showCommand('group', 'lag', operand(group));
  };
  const fields = form(async () => {
    discard();
    const asked = edits;
    const found = await all('seek-preview', { group, topic: topic.value, partition: partition.value, to: to.value });
    if (asked === edits) {
      planned = found;
      showCommand('group', 'seek', operand(group), ...(partition.value
        ? flag('--partition', `${found[0].topic}-${found[0].partition}=${found[0].then}`)
        : [...flag('--to', inUtc(to.value)), ...flag('--topics', topic.value)]));
      rows.show(found);
      preview.hidden = false;
      say('This is a preview. Nothing was changed.');
    }
  }, topicLabel, partitionLabel, toLabel, element('button', {}, 'Preview'));
  fields.addEventListener('input', discard);
  return {
    node: element('section', {}, element('h2', {}, 'Reset offsets'),
      element('p', { class: 'quiet' }, 'Offsets can be reset only while the group has no members.'), topics, fields, preview),
    offer: (names) => topics.replaceChildren(...names.map((value) => element('option', { value }))),
    choose: (name, index) => {
      topic.value = name;
      partition.value = index;
      discard();
      fields.scrollIntoView({ block: 'center' });
      to.select();
      to.focus({ preventScroll: true });
    },
  };
}
