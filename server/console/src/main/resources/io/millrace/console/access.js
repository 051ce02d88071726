// Users and ACLs.
import { all, change } from './api.js';
import { attempt, badge, button, element, field, form, main, say, showCommand, table } from './dom.js';

export async function showAccess() {
  showCommand('acl', 'list');
  const users = table('Users', [
    ['User', (line) => line.user],
    ['Mechanisms', (line) => line.logins],
    ['', (line) => element('button', {
      type: 'button',
      'aria-label': `Delete user ${line.user}`,
      onclick: () => attempt(async () => {
        if (confirm(`Delete user ${line.user}?`)) {
          showCommand('user', 'delete', line.user);
          await change('delete-user', { user: line.user });
          await load();
        }
      }),
    }, 'Delete')],
  ]);
  const memberships = table('Groups of users', [
    ['User', (line) => line.user],
    ['Group', (line) => line.group],
    ['', (line) => button('Remove', () => changeGroup('leave', line), { 'aria-label': `Remove ${line.user} from ${line.group}` })],
  ]);
  const changeGroup = async (action, line) => {
    showCommand('user', action, line.user, line.group);
    await change(action, line);
    await load();
  };
  const [memberLabel, member] = field('Member', { required: true, autocomplete: 'off' });
  const [groupLabel, group] = field('Group', { required: true, autocomplete: 'off' });
  const [claimedLabel, claimed] = field('Groups of its token, for Check', { placeholder: 'ops, staff', autocomplete: 'off' });
  const rules = table('ACLs', [
    ['Principal', (line) => line.user],
    ['Permission', (line) => (line.isAllowed ? badge('allow', 'good') : badge('deny', 'alarm'))],
    ['Operation', (line) => line.operation],
    ['Resource', (line) => line.resource],
    ['Host', (line) => (line.host === '*' ? 'any' : line.host)],
    ['', (line) => element('button', {
      type: 'button',
      'aria-label': `Delete the ACL that says ${line.user} ${line.isAllowed ? 'may' : 'may not'} ${line.operation} ${line.resource}`,
      onclick: () => attempt(async () => {
        showCommand('acl', 'delete', line.user, line.operation, line.resource, ...(line.isAllowed ? [] : ['--deny']));
        await change('delete-rule', line);
        await load();
      }),
    }, 'Delete')],
  ]);
  const [userLabel, user] = field('User', { required: true, autocomplete: 'off' });
  const [passwordLabel, password] = field('Password', { type: 'password', required: true, autocomplete: 'new-password' });
  const [whoLabel, who] = field('Principal; * for all', { required: true, placeholder: 'alice or Group:ops', autocomplete: 'off' });
  const [whatLabel, what] = field('Operations', { required: true, value: 'read', autocomplete: 'off' });
  const [whereLabel, where] = field('Resource', { required: true, placeholder: 'topic:orders', autocomplete: 'off' });
  const obstacle = element('p', { class: 'quiet' });
  const load = async () => {
    users.replace(await all('users'));
    memberships.replace(await all('memberships'));
    try {
      const order = (line) => `${line.user} ${line.resource} ${line.operation}`;
      rules.replace((await all('rules')).sort((a, b) => order(a).localeCompare(order(b))));
    } catch (failure) {
      obstacle.textContent = failure.message; // the broker may have no authorizer
    }
  };
  const addRule = async (isAllowed) => {
    showCommand('acl', 'add', who.value, what.value, where.value, ...(isAllowed ? [] : ['--deny']));
    await change('add-rule', { user: who.value, operation: what.value, resource: where.value, isAllowed });
    await load();
    say('The ACL was added.');
  };
  main.replaceChildren(element('h1', {}, 'Access'), element('h2', {}, 'Users'), users.node,
    form(async () => {
      showCommand('user', 'add', user.value);
      await change('set-user', { user: user.value }, password.value);
      password.value = '';
      say(`${user.value} can authenticate.`);
      await load();
    }, userLabel, passwordLabel, element('button', {}, 'Set password')),
    element('h2', {}, 'Groups of users'), memberships.node,
    form(() => changeGroup('join', { user: member.value, group: group.value }), memberLabel, groupLabel, element('button', {}, 'Add to group')),
    element('h2', {}, 'ACLs'), obstacle, rules.node,
    form(() => addRule(true), whoLabel, whatLabel, whereLabel, element('button', {}, 'Allow'),
    button('Deny', () => who.form.reportValidity() && addRule(false), { class: 'alarm' }), claimedLabel,
    element('button', {
      type: 'button',
      onclick: () => attempt(async () => {
        const groups = claimed.value.split(',').map((name) => name.trim()).filter(Boolean);
        showCommand('acl', 'check', who.value, what.value, where.value, ...groups.flatMap((name) => ['--group', name]));
        const found = await all('allowed', { user: who.value, operation: what.value, resource: where.value, groups });
        say(found.map((line) => line.text).join('\n'));
      }),
    }, 'Check')));
  await load();
}
