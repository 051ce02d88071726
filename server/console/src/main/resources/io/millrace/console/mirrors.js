// The mirrors of other clusters, with the state and the lag of their topics.
import { all, repeat } from './api.js';
import { grep, showCommand } from './command.js';
import { badge, element, link, main, orDash, table, title } from './dom.js';
import { count, duration } from './format.js';
import { list } from './list.js';

const TICK_MS = 5000;
const MAX_NOTES = 100;

export function showMirrors() {
  const state = element('p', { class: 'card quiet empty', hidden: true });
  const mirrors = table('Mirrors', [
    ['Mirror', (line) => line.mirror],
    ['Source', (line) => line.source],
    ['Age of group offsets', (line) => orDash(line.groupsAgeMs, duration), 'number'],
  ]);
  const topics = list('Mirrored topics', [
    ['Topic', (line) => link('topic', line.topic), 'name', (line) => line.topic],
    ['Mirror', (line) => line.mirror, '', (line) => line.mirror],
    ['State', (line) => badge(line.state, line.problem ? 'alarm' : 'good'), '', (line) => `${line.problem ? 0 : 1} ${line.state}`],
    ['Lag', (line) => orDash(line.lag), 'number', (line) => line.lag],
    ['Lag in time', (line) => orDash(line.lagMs, duration), 'number', (line) => line.lagMs],
    ['Problem', (line) => line.problem],
  ], {
    text: (line) => line.topic,
    sort: 'State',
    empty: 'No topic is mirrored yet.',
    onChange: (text) => showCommand('mirror', 'status', grep(text)),
  });
  const findings = element('ul', { class: 'findings' });
  const body = element('div', { hidden: true }, mirrors.node, findings, element('h2', {}, 'Topics'), topics.node);
  const notes = (line) => [
    ...line.notes.slice(0, MAX_NOTES),
    ...(line.notes.length > MAX_NOTES ? [`${count(line.notes.length - MAX_NOTES, 'more note')}.`] : []),
  ];
  const load = async () => {
    const lines = await all('mirrors');
    const heads = lines.filter((line) => !line.topic);
    body.hidden = !heads.length;
    Object.assign(state, { hidden: heads.length > 0, textContent: 'This cluster has no mirrors.' });
    mirrors.replace(heads);
    topics.refresh(lines.filter((line) => line.topic));
    findings.replaceChildren(...heads.flatMap((line) => [
      ...line.problems.map((text) => element('li', {}, badge('problem', 'alarm'), ` ${line.mirror}: ${text}`)),
      ...notes(line).map((text) => element('li', {}, `${line.mirror}: ${text}`)),
    ]));
  };
  main.replaceChildren(title('Mirrors'), state, body);
  repeat(load, (failure) => Object.assign(state, { hidden: false, textContent: failure.message }), TICK_MS);
}
