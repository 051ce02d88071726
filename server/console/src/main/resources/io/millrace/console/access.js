// Users and ACLs.
import { aclList, loadAcls } from './acls.js';
import { all, change } from './api.js';
import { flag, grep, operand, showCommand } from './command.js';
import { attempt, button, element, field, form, main, say, title } from './dom.js';
import { list } from './list.js';

export async function showAccess() {
  const users = list('Users', [
    ['User', (line) => line.user, 'name', (line) => line.user],
    ['Mechanisms', (line) => line.logins],
    ['', (line) => element('button', {
      type: 'button',
      'aria-label': `Delete user ${line.user}`,
      onclick: () => attempt(async () => {
        if (confirm(`Delete user ${line.user}?`)) {
          showCommand('user', 'delete', operand(line.user));
          await change('delete-user', { user: line.user });
          await load();
        }
      }),
    }, 'Delete')],
  ], { id: 'users', text: (line) => line.user, sort: 'User', empty: 'The cluster stores no passwords.' });
  const memberships = list('Groups of users', [
    ['Group', (line) => line.group, 'name', (line) => `${line.group} ${line.user}`],
    ['User', (line) => line.user, '', (line) => line.user],
    ['', (line) => button('Remove', () => changeGroup('leave', line), { 'aria-label': `Remove ${line.user} from ${line.group}` })],
  ], { id: 'groups', text: (line) => `${line.group} ${line.user}`, sort: 'Group', empty: 'The cluster stores no groups of users.' });
  const changeGroup = async (action, line) => {
    showCommand('user', action, operand(line.user), operand(line.group));
    await change(action, line);
    await load();
  };
  const [memberLabel, member] = field('Member', { required: true, autocomplete: 'off' });
  const [groupLabel, group] = field('Group', { required: true, autocomplete: 'off' });
  const [claimedLabel, claimed] = field('Groups of its token, for Check', { placeholder: 'ops, staff', autocomplete: 'off' });
  const deleteRule = async (line) => {
    showCommand('acl', 'delete', operand(line.user), operand(line.operation), operand(line.resource),
      ...flag('--host', line.host === '*' ? '' : line.host), ...(line.isAllowed ? [] : ['--deny']));
    await change('delete-rule', line);
    await load();
  };
  const rules = aclList([['', (line) => button('Delete', () => deleteRule(line),
    { 'aria-label': `Delete the ACL that says ${line.user} ${line.isAllowed ? 'may' : 'may not'} ${line.operation} ${line.resource}` })]],
  (text) => showCommand('acl', 'list', grep(text)));
  const [userLabel, user] = field('User', { required: true, autocomplete: 'off' });
  const [passwordLabel, password] = field('Password', { type: 'password', required: true, autocomplete: 'new-password' });
  const [whoLabel, who] = field('Principal; * for all', { required: true, placeholder: 'alice or Group:ops', autocomplete: 'off' });
  const [whatLabel, what] = field('Operations', { required: true, value: 'read', autocomplete: 'off' });
  const [whereLabel, where] = field('Resource', { required: true, placeholder: 'topic:orders', autocomplete: 'off' });
  const obstacle = element('p', { class: 'quiet' });
  const load = async () => {
    users.show(await all('users'));
    memberships.show(await all('memberships'));
    try {
      rules.show(await loadAcls());
    } catch (failure) {
      obstacle.textContent = failure.message; // the broker may have no authorizer
    }
  };
  const addRule = async (isAllowed) => {
    showCommand('acl', 'add', ...[who, what, where].map(({ value }) => operand(value)), ...(isAllowed ? [] : ['--deny']));
    await change('add-rule', { user: who.value, operation: what.value, resource: where.value, isAllowed });
    await load();
    say('The ACL was added.');
  };
  main.replaceChildren(title('Access'), element('h2', {}, 'Users'), users.node,
    form(async () => {
      showCommand('user', 'add', operand(user.value));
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
        showCommand('acl', 'check', ...[who, what, where].map(({ value }) => operand(value)), ...groups.flatMap((name) => flag('--group', name)));
        const found = await all('allowed', { user: who.value, operation: what.value, resource: where.value, groups });
        say(found.map((line) => line.text).join('\n'));
      }),
    }, 'Check')));
  await load();
}
