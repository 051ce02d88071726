// The parts of a group's page that only share groups have.
import { all, lines } from './api.js';
import { operand, showCommand } from './command.js';
import { attempt, button, element, link, orDash, orUnknown, say, table, withCode } from './dom.js';
import { count, number } from './format.js';
import { list } from './list.js';

/** A leader counts records only while the group has consumers. */
const known = (value) => (value === undefined ? orDash(0) : orUnknown(value));

/** The lag of each partition, and what holds it up. `show` takes the lines of `queue`, and returns those of the partitions. */
export function queueLag(reset) {
  const lag = (line) => (line.behind > 0
    ? Object.assign(link('topic', line.topic, { partition: line.index, at: line.start }, number.format(line.behind)),
      { title: `Show the oldest unfinished record of ${line.partition}` })
    : known(line.behind));
  const partitions = list('Partitions', [
    ['Partition', (line) => link('topic', line.topic, {}, line.partition), 'name', (line) => line.partition],
    ['Start offset', (line) => known(line.start), 'number minor'],
    ['Lag', lag, 'number', (line) => line.behind],
    ['Unread', (line) => known(line.unread), 'number'],
    ['Ready', (line) => known(line.ready), 'number'],
    ['Held', (line) => known(line.acquired), 'number'],
    ['Waiting for key', (line) => known(line.waitingForKey), 'number'],
    ['Waiting for retry', (line) => known(line.waitingForRetry), 'number'],
    ['Scheduled', (line) => known(line.scheduled), 'number'],
    ['Dead', (line) => known(line.waitingForDeadLetterTopic), 'number'],
    ['', (line) => button('Reset…', () => reset.choose(line.topic, line.index), { 'aria-label': `Reset ${line.partition}` })],
  ], { id: 'offsets', text: (line) => line.partition, sort: 'Partition', empty: 'The group has not started on any partition.' });
  const findings = element('ul', { class: 'findings' });
  return {
    node: partitions.node,
    findings,
    show: (found) => {
      const rows = found.filter((line) => line.partition).map((line) => {
        const [, topic, index] = /^(.*)-(\d+)$/.exec(line.partition);
        return { ...line, topic, index };
      });
      partitions.show(rows);
      findings.replaceChildren(...found.filter((line) => line.what).map((line) =>
        element('li', {}, `${line.what}.`, ...withCode(line.cure && ` Suggestion: ${line.cure}.`))));
      return rows;
    },
  };
}

/** The section for dead letters. Its button for redriving works only after a dry run. */
export function deadLetters(group, reload) {
  const results = table('Dead letters', [
    ['Result', (line) => (line.isDryRun && ['redriven', 'copied'].includes(line.result) ? `would be ${line.result}` : line.result)],
    ['Letters', (line) => number.format(line.letters), 'number'],
    ['First letter', (line) => line.first],
    ['Meaning', (line) => line.meaning],
  ]);
  const show = (found) => {
    results.replace(found);
    results.node.hidden = !found.length;
    return found.find((line) => line.result === 'redriven')?.letters ?? 0;
  };
  const redrive = element('button', {
    type: 'button',
    disabled: true,
    onclick: () => attempt(async () => {
      redrive.disabled = true;
      showCommand('group', 'redrive', operand(group));
      const found = [];
      for await (const line of lines('redrive', { group }, '')) {
        found.push(line);
      }
      const letters = show(found.filter((line) => line.result));
      await reload();
      say(`Redrove ${count(letters, 'record')}.`);
    }),
  }, 'Redrive');
  const dryRun = element('button', {
    type: 'button',
    onclick: () => attempt(async () => {
      showCommand('group', 'redrive', operand(group), '--dry-run');
      const letters = show((await all('dead-letters', { group })).map((line) => ({ ...line, isDryRun: true })));
      redrive.disabled = !letters;
      say(`This would redrive ${count(letters, 'record')}. Nothing was changed.`);
    }),
  }, 'Dry run');
  show([]);
  const place = element('p');
  attempt(async () => {
    const [found] = await all('dead-letter-topic', { group });
    place.append(...(found ? ['They are in the topic ', link('topic', found.topic), '.'] : ['This group has no dead-letter topic.']));
  });
  return element('section', {}, element('h2', {}, 'Dead letters'), place,
    element('p', { class: 'quiet' }, 'A redrive delivers the dead letters since the last one to this group again.'),
    element('p', {}, dryRun, ' ', redrive), results.node);
}
