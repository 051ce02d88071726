// The Iceberg tables of topics, with their lag and their bad records.
import { all, repeat } from './api.js';
import { MAX_ROWS, badge, element, link, main, number, showCommand, size, table } from './dom.js';

const TICK_MS = 5000;

export async function showTables() {
  showCommand('table', 'status');
  const state = element('p', { class: 'quiet' });
  const tables = table('Tables', [
    ['Table', (line) => line.table],
    ['Topic', (line) => (line.state === 'detached' ? `${line.topic} (deleted)` : link('topic', line.topic))],
    ['State', (line) => badge(line.state, line.problem ? 'alarm' : line.state === 'active' ? 'good' : '')],
    ['Rows', (line) => number.format(line.rows), 'number'],
    ['Size', (line) => size(line.bytes), 'number'],
    ['Lag', (line) => number.format(line.lag), 'number'],
    ['Behind', (line) => `${Math.round(line.lagMs / 1000)} s`, 'number'],
    ['Bad records', (line) => number.format(line.bad), 'number'],
    ['Missed offsets', (line) => number.format(line.missed), 'number'],
    ['Problem', (line) => line.problem],
  ]);
  tables.node.hidden = true;
  const load = async () => {
    const lines = (await all('tables')).sort((a, b) => Boolean(b.problem) - Boolean(a.problem));
    tables.node.hidden = !lines.length;
    state.textContent = lines.length
      ? `Tables: ${number.format(lines.length)}. Engines attach to /iceberg at a broker's HTTP address.`
      : 'No topic has a table. Set table.enable=true on one.';
    tables.replace(lines.slice(0, MAX_ROWS));
  };
  main.replaceChildren(element('h1', {}, 'Tables'), state, tables.node);
  repeat(load, (failure) => {
    state.textContent = failure.message;
  }, TICK_MS);
}
