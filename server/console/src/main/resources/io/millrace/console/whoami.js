// Who the cluster takes the user for.
import { all } from './api.js';
import { showCommand } from './command.js';
import { element, main, table, title } from './dom.js';

export async function showWhoAmI() {
  showCommand('whoami');
  const [me] = await all('whoami');
  const groups = table('Your groups', [['Principal', ([name]) => `Group:${name}`], ['From', ([, source]) => source]]);
  groups.replace([...me.claimed.map((name) => [name, 'your provider']), ...me.stored.map((name) => [name, 'the cluster'])]);
  main.replaceChildren(title(`User:${me.user}`), element('p', {}, `Permissions: ${me.permissions}.`),
    element('h2', {}, 'Groups'),
    groups.rows.length ? groups.node : element('p', { class: 'quiet' },
      'You are in no group. If your provider should have sent some, check console.sso.groups.claim and console.sso.scopes.'));
}
