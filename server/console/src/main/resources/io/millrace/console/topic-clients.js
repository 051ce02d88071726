// The part of a topic page that shows who reads it, who writes to it, and who may.
import { aclSection } from './acls.js';
import { all, repeat } from './api.js';
import { element, section } from './dom.js';
import { ago, number, utc } from './format.js';
import { GROUP_COLUMNS } from './groups.js';
import { list } from './list.js';

export function showClients(topic, parent) {
  // The rate of a group is that of all its topics.
  const consumers = list('Consumers', GROUP_COLUMNS.filter(([name]) => !['Topics', 'Records/s'].includes(name)),
    { id: 'consumers', text: (line) => line.group, sort: 'Lag', empty: 'No group that you may see reads this topic.' });
  const producers = list('Recent producers', [
    ['Client ID', (line) => line.client || element('span', { class: 'none' }, 'none'), 'name', (line) => line.client],
    ['User', (line) => line.user, '', (line) => line.user],
    ['Host', (line) => line.host, '', (line) => line.host],
    ['Records', (line) => number.format(line.records), 'number', (line) => line.records],
    ['Last record', (line) => element('span', { title: `${utc(line.lastMs)} UTC` }, ago(line.lastMs)), 'number', (line) => line.lastMs],
  ], {
    id: 'producers',
    text: (line) => `${line.client} ${line.user} ${line.host}`,
    sort: 'Last record',
    empty: 'None has written since the brokers started, or you may not read this topic.',
  });
  const warning = element('div');
  let isComplete = false;
  const loadConsumers = async () => {
    if (!isComplete) {
      consumers.show(await all('consumers', { topic }));
      warning.replaceChildren();
      isComplete = true;
    }
  };
  const showIncomplete = (failure) => {
    warning.replaceChildren(element('p', { class: 'card warning', role: 'alert' }, failure.message));
    if (failure.rows?.length) {
      consumers.show(failure.rows);
    }
  };
  const note = element('p', { class: 'quiet' });
  const loadProducers = async () => {
    const found = await all('producers', { topic });
    const { hasMore, gaps } = found.pop();
    producers.show(found);
    note.textContent = [hasMore && 'Further clients produce too.', gaps.length && `Producers may be missing: ${gaps.join('; ')}.`]
      .filter(Boolean).join(' ');
  };
  parent.replaceChildren(
    section('Consumers', () => repeat(loadConsumers, showIncomplete, 5000), warning, consumers.node),
    section('Recent producers', loadProducers, producers.node, note),
    aclSection({ topic }));
}
