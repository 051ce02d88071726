// The section with the moves of partitions between brokers.
import { all, change, repeat } from './api.js';
import { operand, showCommand } from './command.js';
import { badge, button, element, field, form, link, say, table } from './dom.js';

const TICK_MS = 2000;
/** The plan is work for the controller, so it is asked for less often while nothing moves. */
const IDLE_TICKS = 5;

/**
 * @param onChange reloads what the page shows of replicas, when a move has started or ended
 * @param only the topic whose moves are shown; all topics if it is missing
 */
export function moves(onChange, only) {
  const state = element('p', { class: 'quiet' });
  const list = table('Moves', [
    ['Topic', (line) => link('topic', line.topic)],
    ['Partition', (line) => String(line.partition), 'number'],
    ['To brokers', (line) => line.to.join(', ')],
    ['State', (line) => (line.isRunning ? badge('running', 'good') : badge('planned'))],
    ['Reason', (line) => line.reason],
    ['', (line) => (line.isRunning
      ? button('Cancel', () => move(line.topic, String(line.partition), ''), { 'aria-label': `Cancel the move of ${line.topic}-${line.partition}` })
      : '')],
  ]);
  list.node.hidden = true;
  let previous;
  let isMoving = false;
  let ticks = 0;
  const load = async () => {
    const found = await all('moves');
    const shown = found.filter((line) => line.topic && (!only || line.topic === only));
    const balancer = found.find((line) => line.balancer);
    isMoving = shown.some((line) => line.isRunning);
    list.node.hidden = !shown.length;
    state.textContent = (shown.length ? '' : 'No partition is moving. ')
      + (balancer ? `The balancer is ${balancer.balancer}; planned moves: ${balancer.planned}.` : '')
      + (balancer?.waiting ? ` It waits: ${balancer.waiting}.` : '');
    const current = JSON.stringify(shown);
    if (current !== previous) {
      const isFirst = previous === undefined;
      previous = current;
      list.replace(shown);
      if (!isFirst) {
        await onChange();
      }
    }
  };
  const move = async (name, index, brokers) => {
    showCommand('cluster', 'move', operand(name), operand(index), ...(brokers ? ['--to', brokers] : ['--cancel']));
    await change('move', { topic: name, partition: index, to: brokers });
    previous = ''; // a short move may be over already
    await load();
    say(`The move of ${name}-${index} ${brokers ? 'has started' : 'was cancelled'}.`);
  };
  const [topicLabel, topic] = field('Topic', { required: true, value: only, autocomplete: 'off' });
  const [partitionLabel, partition] = field('Partition', { type: 'number', min: 0, required: true });
  const [toLabel, to] = field('To brokers, the leader first', { required: true, pattern: '.*\\d.*', placeholder: '1,2,3', autocomplete: 'off' });
  topicLabel.hidden = Boolean(only);
  repeat(async () => (ticks++ % IDLE_TICKS === 0 || isMoving) && load(), (failure) => {
    state.textContent = failure.message;
  }, TICK_MS);
  return element('section', {}, element('h2', {}, 'Moves of partitions'), state, list.node,
    form(() => move(topic.value, partition.value, to.value), topicLabel, partitionLabel, toLabel, element('button', {}, 'Move')));
}
