// The page of one topic.
import { all, change } from './api.js';
import { OF_TOPIC, charts } from './charts.js';
import { button, element, field, form, inUtc, main, number, orUnknown, say, showCommand, size, table } from './dom.js';
import { moves } from './moves.js';
import { showRecords } from './records.js';
import { showSettings } from './settings.js';

/** The forms that add partitions, and copy or delete records. */
function showWork(topic, section) {
  const [countLabel, count] = field('New number of partitions', { type: 'number', min: 1, required: true });
  const [beforeLabel, before] = field('Delete records before', { required: true, list: 'positions', placeholder: '-1d', autocomplete: 'off' });
  const [toLabel, to] = field('Copy records to the topic', { required: true, autocomplete: 'off' });
  const [sinceLabel, since] = field('starting at', { value: 'start', list: 'positions', autocomplete: 'off' });
  const [withLabel, wanted] = field('that contain', { placeholder: 'anything', autocomplete: 'off' });
  section.replaceChildren(element('h2', {}, 'More'),
    form(async () => {
      showCommand('topic', 'set', topic, '--partitions', count.value);
      await change('grow', { topic, partitions: count.value });
      say(`${topic} has ${count.value} partitions.`);
    }, countLabel, element('button', {}, 'Add partitions')),
    form(async () => {
      // The command searches values only, and treats the text as a regular expression.
      const pattern = wanted.value.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
      showCommand('copy', topic, to.value, `--from=${inUtc(since.value)}`, ...(pattern ? ['--grep', `(?i)${pattern}`] : []));
      const answer = await change('copy', { topic, to: to.value, from: since.value, find: wanted.value });
      say(`${number.format(answer.records)} records were copied to ${to.value}.${answer.warning ? ` But ${answer.warning}.` : ''}`);
    }, toLabel, sinceLabel, withLabel, element('button', {}, 'Copy records')),
    form(async () => {
      if (confirm(`Delete the records of ${topic} before ${inUtc(before.value)}?`)) {
        showCommand('topic', 'trim', topic, `--before=${inUtc(before.value)}`);
        const answer = await change('trim', { topic, before: before.value });
        say(`${number.format(answer.records)} records were deleted.`);
      }
    }, beforeLabel, element('button', { class: 'alarm' }, 'Delete records')));
}

const TABS = [['', 'Records'], ['charts', 'Charts'], ['partitions', 'Partitions'], ['settings', 'Settings']];

export async function showTopic(topic, tab) {
  const section = element('section');
  main.replaceChildren(element('h1', {}, topic),
    element('nav', { class: 'tabs', 'aria-label': 'Parts of the topic' }, ...TABS.map(([name, title]) => element('a', {
      href: `#/topic/${encodeURIComponent(topic)}${name && `/${name}`}`,
      'aria-current': name === tab && 'page',
    }, title))), section);
  switch (tab) {
    case 'charts':
      return section.append(charts('Traffic', OF_TOPIC.map((chart) => ({ ...chart, subject: topic }))));
    case 'partitions':
      return showPartitions(topic, section);
    case 'settings':
      showWork(topic, main.appendChild(element('section')));
      main.append(button('Delete this topic', () => deleteTopic(topic), { class: 'alarm' }));
      return showSettings({ topic }, section);
    default:
      return showRecords(topic, section);
  }
}

async function deleteTopic(topic) {
  const [{ finalBecause }] = await all('deletion');
  if (confirm(`Delete topic ${topic} with all its records?${finalBecause ? ` It cannot be undeleted: ${finalBecause}.` : ''}`)) {
    showCommand('topic', 'delete', topic);
    await change('delete-topic', { topic });
    location.hash = '#/topics';
  }
}

async function showPartitions(topic, section) {
  const list = table('Partitions', [
    ['Partition', (line) => number.format(line.partition), 'number'],
    ['Leader', (line) => (line.leader < 0 ? 'none' : String(line.leader)), 'number'],
    ['Replicas', (line) => line.replicas.slice(1, -1)],
    ['In sync', (line) => line.inSync.slice(1, -1)],
    ['First offset', (line) => orUnknown(line.start), 'number'],
    ['End offset', (line) => orUnknown(line.end), 'number'],
    ['Size on disk', (line) => orUnknown(line.bytes, size), 'number'],
  ]);
  const load = async () => list.replace(await all('partitions', { topic }));
  section.replaceChildren(element('h2', {}, 'Partitions'), list.node, moves(load, topic));
  await load();
}
