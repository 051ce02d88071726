// The parts of a group's page that only share groups have.
import { all, lines } from './api.js';
import { attempt, element, link, number, say, showCommand, table } from './dom.js';

const known = (value) => (value >= 0 ? number.format(value) : 'unknown');

/** The lag of each partition, and what holds it up. `show` takes the lines of `queue`. */
export function queueLag() {
  const list = table('Partitions', [
    ['Partition', (line) => line.partition],
    ['Start offset', (line) => known(line.start), 'number'],
    ['Lag', (line) => known(line.behind), 'number'],
    ['Unread', (line) => known(line.unread), 'number'],
    ['Ready', (line) => known(line.ready), 'number'],
    ['Held', (line) => known(line.acquired), 'number'],
    ['Waiting for key', (line) => known(line.waitingForKey), 'number'],
    ['Waiting for retry', (line) => known(line.waitingForRetry), 'number'],
    ['Scheduled', (line) => known(line.scheduled), 'number'],
    ['Dead', (line) => known(line.waitingForDeadLetterTopic), 'number'],
  ]);
  const findings = element('ul');
  return {
    node: element('div', {}, findings, list.node),
    show: (found) => {
      list.replace(found.filter((line) => line.partition));
      findings.replaceChildren(...found.filter((line) => line.what).map((line) =>
        element('li', {}, `${line.what}.${line.cure ? ` Suggestion: ${line.cure}.` : ''}`)));
    },
  };
}

/** The section for dead letters. Its button for redriving works only after a dry run. */
export function deadLetters(group, reload) {
  const results = table('Dead letters', [
    ['Result', (line) => line.result],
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
      showCommand('group', 'redrive', group);
      const found = [];
      for await (const line of lines('redrive', { group }, '')) {
        found.push(line);
      }
      const count = show(found.filter((line) => line.result));
      await reload();
      say(`Records redriven: ${number.format(count)}.`);
    }),
  }, 'Redrive');
  const dryRun = element('button', {
    type: 'button',
    onclick: () => attempt(async () => {
      showCommand('group', 'redrive', group, '--dry-run');
      const count = show(await all('dead-letters', { group }));
      redrive.disabled = !count;
      say(`Records to redrive: ${number.format(count)}. Nothing was changed.`);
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
