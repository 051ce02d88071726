// Signs in through Keycloak, behind a proxy that ends TLS and does not say so. Arguments: the
// proxy's address, the node's port, the address of an empty Keycloak, and a key with its certificate.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { browser, button, errors, fill, heading, link, look, message, open, page } from './browser.js';

const [address, port, keycloak, pem] = process.argv.slice(2);
const alert = (text) => page.getByRole('alert').filter({ hasText: text }).waitFor();

const proxy = https.createServer({ key: readFileSync(pem), cert: readFileSync(pem) }, (request, response) => {
  const path = request.url.replace(new URL(address).pathname, '/');
  request.pipe(http.request({ host: '127.0.0.1', port, path, method: request.method, headers: request.headers },
    (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers))));
}).listen(new URL(address).port, '127.0.0.1');

async function administer(method, path, body) {
  const form = new URLSearchParams({ grant_type: 'password', client_id: 'admin-cli', username: 'admin', password: 'admin' });
  const grant = await (await fetch(`${keycloak}/realms/master/protocol/openid-connect/token`, { method: 'POST', body: form })).json();
  const headers = { Authorization: `Bearer ${grant.access_token}`, 'Content-Type': 'application/json' };
  const response = await fetch(`${keycloak}/admin/realms${path}`, { method, headers, body: JSON.stringify(body) });
  assert.ok(response.ok, await response.text());
}

// Keycloak listens before its database is ready.
while (!(await fetch(`${keycloak}/realms/master`)).ok) {
  await new Promise((resolve) => setTimeout(resolve, 200));
}
await administer('POST', '', {
  realm: 'company',
  enabled: true,
  groups: ['admins', 'guests'].map((name) => ({ id: name, name })),
  users: [{
    id: 'ann', username: 'ann', enabled: true, email: 'ann@example.com', firstName: 'Ann', lastName: 'Example',
    groups: ['/guests'], credentials: [{ type: 'password', value: 'word' }],
  }],
  clients: [{ clientId: 'job', secret: 'secret', serviceAccountsEnabled: true }, {
    clientId: 'console',
    secret: 'a secret+%',
    redirectUris: [`${address}api/sso-callback`],
    attributes: { 'pkce.code.challenge.method': 'S256' },
    protocolMappers: [{
      name: 'groups', protocol: 'openid-connect', protocolMapper: 'oidc-group-membership-mapper',
      config: { 'claim.name': 'groups', 'full.path': 'false', 'id.token.claim': 'true' },
    }],
  }],
});

// She comes back to the page that she wanted, and learns why it is empty.
await page.goto(`${address}#/topics`);
await page.getByText('Or with a password').waitFor();
await look('sign-in');
await button('Sign in with your company account');
await page.locator('#username').fill('ann');
await page.locator('#password').fill('word');
const [callback] = await Promise.all([page.waitForRequest(/sso-callback\?/), page.keyboard.press('Enter')]);
await heading('Topics');
await alert('No ACL names you or one of your groups.');
await link('sso/ann');
await page.getByRole('cell', { name: 'Group:guests' }).waitFor();
await look('whoami');
await page.goto(callback.url());
await alert('was used before');
await look('sign-in-failure');

// A new group counts without another sign-in.
await administer('PUT', '/company/users/ann/groups/admins', {});
await link('Back to the console');
await open('Access');
await fill('Member', 'bob');
await fill('Group', 'staff');
await button('Add to group');
await page.getByRole('button', { name: 'Remove bob from staff' }).waitFor();
await fill('Principal; * for all', 'Group:staff');
await fill('Resource', 'topic:news');
await button('Allow');
await message('The ACL was added.');
await fill('Principal; * for all', 'bob');
await button('Check');
await message("by the ACL 'Group:staff may read topic:news'");
await look('access');

await administer('PUT', '/company/users/ann', { enabled: false });
await link('Nodes');
await alert('The session has ended');
assert.deepEqual(errors.filter((error) => !/status of 40[134]/.test(error)), []);
await browser.close();
proxy.close();
