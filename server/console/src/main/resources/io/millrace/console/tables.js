// The Iceberg tables of topics, with their lag and their bad records.
import { all, repeat } from './api.js';
import { grep, showCommand } from './command.js';
import { badge, element, link, main, orDash, title } from './dom.js';
import { duration, number, size } from './format.js';
import { list } from './list.js';

const TICK_MS = 5000;

export function showTables() {
  const failure = element('p', { class: 'card alarm', hidden: true });
  const tables = list('Tables', [
    ['Table', (line) => line.table, 'name', (line) => line.table],
    ['Topic', (line) => (line.state === 'detached' ? `${line.topic} (deleted)` : link('topic', line.topic)), '', (line) => line.topic],
    ['State', (line) => badge(line.state, line.problem ? 'alarm' : line.state === 'active' ? 'good' : ''),
      '', (line) => `${line.problem ? 0 : 1} ${line.state}`],
    ['Rows', (line) => number.format(line.rows), 'number', (line) => line.rows],
    ['Size', (line) => size(line.bytes), 'number', (line) => line.bytes],
    ['Lag', (line) => orDash(line.lag), 'number', (line) => line.lag],
    ['Lag in time', (line) => orDash(line.lagMs, duration), 'number', (line) => line.lagMs],
    ['Bad records', (line) => orDash(line.bad), 'number', (line) => line.bad],
    ['Missed offsets', (line) => orDash(line.missed), 'number', (line) => line.missed],
    ['Problem', (line) => line.problem],
  ], {
    text: (line) => `${line.table} ${line.topic}`,
    sort: 'State',
    empty: 'No topic has a table. Set table.enable=true on one.',
    onChange: (text) => showCommand('table', 'status', grep(text)),
  });
  main.replaceChildren(title('Tables'), failure, tables.node,
    element('p', { class: 'quiet' }, "Engines attach to /iceberg at a broker's HTTP address."));
  repeat(async () => {
    tables.refresh(await all('tables'));
    failure.hidden = true;
  }, (error) => Object.assign(failure, { hidden: false, textContent: error.message }), TICK_MS);
}
