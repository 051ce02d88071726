// The tasks of ann, who has few ACLs. Arguments: the address of the console of a Shop, the
// repository, and the administrator's client file.
import assert from 'node:assert/strict';
import {
  browser, button, cell, clipboard, download, errors, eventually, fact, fill, find, heading, link, message, open, page, row, rows, rowsOf,
  runCommand, select, signIn, tab,
} from './browser.js';

const [address, repository, clientFile] = process.argv.slice(2);
const text = (wanted) => page.getByText(wanted).first().waitFor();
/** Sends a request of the console by hand, as a curious user could. */
const ask = (path, method = 'GET') =>
  page.evaluate(async ([url, verb]) => (await fetch(url, { method: verb, headers: { 'X-Millrace-Console': '1' } })).text(), [`api/${path}`, method]);

// A link that a colleague has passed on shows its search after the sign-in.
await page.goto(`${address}/#/topic/orders?where=${encodeURIComponent('value.status = refunded and value.id <= 3000')}`);
await signIn('ann', 'word');
await message(/^3 shown of/);
assert.equal(await page.getByLabel('Where').inputValue(), 'value.status = refunded and value.id <= 3000');

// Her masked fields are in no page, copy or export, and no search or format reveals them.
await fact('Masked').filter({ hasText: 'header.card, value.email' }).waitFor();
assert.match(await rows.first().textContent(), /"email":"\*\*\*".*card: \*\*\*/);
assert.equal(await rows.first().getByRole('button', { name: 'Edit' }).isDisabled(), true);
await rows.first().getByRole('button', { name: 'Copy the value' }).click();
await message('Copied the value of orders-');
assert.deepEqual(JSON.parse(await clipboard()).customer, { name: 'Eva Novak', email: '***', city: 'Lisbon' });
for (const name of ['Export JSON lines', 'Export CSV']) {
  const exported = await download(name);
  assert.equal(exported.match(/refunded/g).length, 3);
  assert.doesNotMatch(exported, /example\.com|card\W+4/);
}
await find('customers');
await cell('Ada Lind');
await select('Values as', 'hex');
await cell('"email":"***"');
await fill('Key, value or header contains', 'example.com');
await button('Read');
await message('0 shown of 7 records.');
for (const path of ['records?topic=customers&from=start', 'newest?topic=customers&key=customer-1', 'page-at?topic=customers&partition=0&at=0']) {
  assert.match(await ask(path), /\*\*\*/);
  assert.doesNotMatch(await ask(path), /example\.com/);
}

// The search box has only what she may see.
await page.keyboard.press('Control+k');
await page.keyboard.type('payments');
await text('Nothing has such a name.');
await page.keyboard.press('Escape');

// She creates a topic within her prefix, and cannot copy masked records there.
await open('Topics');
await row('Topics', /^orders.*unknown/);
assert.deepEqual(await rowsOf('Topics').getByRole('link').allTextContents(), ['customers', 'meter-readings', 'orders']);
await open('New topic');
await fill('Name', 'notes');
await button('Create');
await message('Your ACLs do not allow this');
await fill('Name', 'support-notes');
await fill('Replicas', '2');
await fill('Retention', '3d');
await button('Create');
await fact('Retention').filter({ hasText: '3 days' }).waitFor();
await fact('Replicas').filter({ hasText: '2' }).waitFor();
await tab('Settings');
await row('Settings', 'retention.ms259200000 (3 days)set here');
assert.match(await ask('copy?topic=orders&to=support-notes', 'POST'), /masked for you/);

// A topic shows her the clients that she may see, and says what she may not.
await find('orders');
await tab('Clients');
await row('Consumers', 'billing');
await row('Consumers', 'support-replay');
assert.deepEqual((await rowsOf('Consumers').getByRole('link').allTextContents()).sort(), ['billing', 'support-replay']);
await row('Recent producers', 'checkoutapps127.0.0.1');
await page.locator('section', { hasText: 'ACLs that apply' }).getByText('Your ACLs do not allow this').last().waitFor();
await tab('Settings');
await page.getByRole('alert').filter({ hasText: 'Your ACLs do not allow this' }).waitFor();

// She may preview a reset of any group that she sees, and make it for her own.
for (const [group, outcome] of [['billing', 'Your ACLs do not allow this'], ['support-replay', 'Reset 1 partition.']]) {
  await find(group);
  await button('Reset orders-1');
  await fill('Reset offsets to', '7');
  await button('Preview');
  await row('Preview', /^orders-1\d+7would/);
  await button('Reset');
  await message(outcome);
}
await row('Offsets', /^orders17/);

// A lag leads to its record, and the record to its schema.
await rowsOf('Offsets').nth(1).getByRole('link').last().click();
await message('Partition 1 from offset 7 on');
assert.match(await rows.first().textContent(), /1@7.*"email":"\*\*\*"/);
await rows.first().getByRole('link', { name: 'schema 1' }).click();
await heading('orders-value');

// Binary keys, of which the command finds the same.
await find('meter-readings');
await select('Keys as', 'integer');
await button('Find a key');
await fill('Newest record with the key', '43');
await button('Find');
await message('The newest one.');
assert.equal(JSON.parse(await runCommand(repository, clientFile)).key, '43');

// The overview names her lagging groups, and does not vouch for what she cannot see.
await open('Overview');
await eventually((soon) => page.getByRole('listitem').filter({ hasText: 'Groups whose lag is high' }).getByRole('link', { name: 'billing' }).waitFor(soon));
await page.locator('summary', { hasText: 'Not checked:' }).waitFor();
assert.equal(await page.getByText('fraud-check').count(), 0);

// bea is in that group too, but finance is excepted from the mask.
await button('Sign out');
await signIn('bea', 'word');
await link('bea');
await find('customers');
await cell('ada.lind@example.com');

assert.deepEqual(errors.filter((error) => !error.includes('status of 401')), []);
await browser.close();
