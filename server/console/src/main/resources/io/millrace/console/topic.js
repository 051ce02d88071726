// The page of one topic.
import { address } from './address.js';
import { all } from './api.js';
import { OF_TOPIC, charts } from './charts.js';
import { operand, showCommand } from './command.js';
import { badge, element, facts, joined, link, main, orUnknown, title } from './dom.js';
import { compact, duration, number } from './format.js';
import { list } from './list.js';
import { moves } from './moves.js';
import { showRecords } from './records.js';
import { showSettings } from './settings.js';
import { showActions } from './topic-actions.js';
import { showClients } from './topic-clients.js';
import { recordsOf, sizeOf } from './topics.js';

const TABS = [['', 'Records'], ['clients', 'Clients'], ['charts', 'Charts'], ['partitions', 'Partitions'],
  ['settings', 'Settings'], ['actions', 'Actions']];

export async function showTopic(topic, tab) {
  const section = element('section');
  const summary = topicFacts(topic);
  main.replaceChildren(title(topic, { parent: ['Topics', '#/topics'] }), summary.node,
    element('nav', { class: 'tabs', 'aria-label': 'Parts of the topic' }, ...TABS.map(([name, text]) =>
      element('a', { href: address('topic', topic, { tab: name }), 'aria-current': name === tab && 'page' }, text))), section);
  main.querySelector('.tabs [aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  showCommand('topic', 'describe', operand(topic));
  switch (tab) {
    case 'clients':
      return showClients(topic, section);
    case 'charts':
      return section.append(charts('Traffic', OF_TOPIC.map((chart) => ({ ...chart, subject: topic }))));
    case 'partitions':
      return showPartitions(topic, section);
    case 'settings':
      return showSettings({ topic }, section, summary.load);
    case 'actions':
      return showActions(topic, section, summary.load);
    default:
      return showRecords(topic, section);
  }
}

function cleanup(settings) {
  const value = (name) => settings.find((line) => line.name === name)?.value ?? '';
  const ms = Number(value('retention.ms'));
  return [
    value('cleanup.policy').includes('compact') && 'compacted',
    value('cleanup.policy').includes('delete') && (ms < 0 ? 'unlimited' : duration(ms)),
  ].filter(Boolean).join(', ') || 'unlimited';
}

/** The line below the title. It leaves out what the user may not see, and the tabs say why. */
function topicFacts(topic) {
  const { node, set } = facts('Partitions', 'Replicas', 'Records', 'Size', 'Records/s', 'Retention', 'Schemas', 'Mirror', 'Table', 'Masked');
  const state = (line) => badge(line.state, line.problem ? 'alarm' : '');
  const parts = {
    topic: ([line, { masked }]) => {
      set('Partitions', number.format(line.partitions), ...(line.offline ? [' ', badge(`${line.offline} offline`, 'alarm')] : []));
      set('Replicas', number.format(line.replicas));
      set('Records', recordsOf(line));
      set('Size', ...(line.bytes < 0 && !line.storeBytes ? [] : [sizeOf(line)]));
      set('Records/s', ...(line.recordsIn > 0 ? [compact(line.recordsIn)] : []));
      set('Masked', ...joined(masked));
    },
    settings: (settings) => set('Retention', cleanup(settings)),
    'topic-subjects': (subjects) => set('Schemas', ...joined(subjects.map((line) => link('schema', line.subject)))),
    mirrors: (found) => set('Mirror', ...found.filter((line) => line.topic === topic).flatMap((line) =>
      [element('a', { href: `#/mirrors?q=${topic}` }, line.mirror), ' ', state(line)])),
    tables: (found) => set('Table', ...found.filter((line) => line.topic === topic && line.state !== 'detached').flatMap((line) =>
      [element('a', { href: `#/tables?q=${topic}` }, line.table), ' ', state(line)])),
  };
  const load = () => Promise.allSettled(Object.entries(parts).map(async ([path, show]) => show(await all(path, { topic }))));
  load();
  return { node, load };
}

async function showPartitions(topic, section) {
  const brokers = (text) => text.slice(1, -1).split(', ').filter(Boolean);
  const inSync = (line) => element('span', {}, line.inSync.slice(1, -1),
    ...(brokers(line.inSync).length < brokers(line.replicas).length ? [' ', badge('under-replicated', 'warning')] : []));
  const partitions = list('Partitions', [
    ['Partition', (line) => link('topic', topic, { partition: line.partition }, String(line.partition)), 'number ascending', (line) => line.partition],
    ['Leader', (line) => (line.leader < 0 ? badge('none', 'alarm') : link('node', line.leader)), 'number ascending', (line) => line.leader],
    ['Replicas', (line) => line.replicas.slice(1, -1)],
    ['In sync', inSync],
    ['First offset', (line) => orUnknown(line.start), 'number'],
    ['End offset', (line) => orUnknown(line.end), 'number', (line) => line.end],
    ['Size', sizeOf, 'number', (line) => line.bytes + line.storeBytes],
  ], { id: 'partitions', text: (line) => String(line.partition), sort: 'Partition' });
  const load = async () => partitions.show(await all('partitions', { topic }));
  section.replaceChildren(element('h2', {}, 'Partitions'), partitions.node, moves(load, topic));
  await load();
}
