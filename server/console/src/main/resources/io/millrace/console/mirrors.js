// The mirrors of other clusters, with the state and the lag of their topics.
import { all, repeat } from './api.js';
import { MAX_ROWS, badge, element, link, main, number, showCommand, table } from './dom.js';

const TICK_MS = 5000;

const seconds = (ms) => (ms < 0 ? '' : `${(ms / 1000).toFixed(1)} s`);

export async function showMirrors() {
  showCommand('mirror', 'status');
  const state = element('p', { class: 'quiet' });
  const mirrors = table('Mirrors', [
    ['Mirror', (line) => line.mirror],
    ['Source', (line) => line.source],
    ['Age of group offsets', (line) => seconds(line.groupsAgeMs), 'number'],
  ]);
  const topics = table('Mirrored topics', [
    ['Topic', (line) => link('topic', line.topic)],
    ['Mirror', (line) => line.mirror],
    ['State', (line) => badge(line.state, line.problem ? 'alarm' : 'good')],
    ['Lag', (line) => (line.lag < 0 ? '' : number.format(line.lag)), 'number'],
    ['Behind', (line) => seconds(line.lagMs), 'number'],
    ['Problem', (line) => line.problem],
  ]);
  const findings = element('ul');
  const body = element('div', {}, mirrors.node, findings, element('h2', {}, 'Topics'), topics.node);
  body.hidden = true;
  const load = async () => {
    const lines = await all('mirrors');
    const heads = lines.filter((line) => !line.topic);
    const found = lines.filter((line) => line.topic).sort((a, b) => Boolean(b.problem) - Boolean(a.problem));
    body.hidden = !heads.length;
    state.textContent = heads.length ? `Topics: ${number.format(found.length)}.` : 'This cluster has no mirrors.';
    mirrors.replace(heads);
    topics.replace(found.slice(0, MAX_ROWS));
    findings.replaceChildren(...heads.flatMap((line) => [
      ...line.problems.map((text) => element('li', {}, badge('problem', 'alarm'), ` ${line.mirror}: ${text}`)),
      ...line.notes.slice(0, MAX_ROWS).map((text) => element('li', {}, `${line.mirror}: ${text}`)),
    ]));
  };
  main.replaceChildren(element('h1', {}, 'Mirrors'), state, body);
  repeat(load, (failure) => {
    state.textContent = failure.message;
  }, TICK_MS);
}
