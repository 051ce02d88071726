// Uses the console in a headless browser, as a user would. Arguments: the addresses of two
// consoles. At the first, the topic `orders`, the group `packers`, which lags, and the share group `mailing`,
// which has one dead letter, must exist. The second admits only the user `ann`.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

const [address, guarded] = process.argv.slice(2);
const markup = '<img src=x onerror=alert(1)><script>alert(2)</script>';

function browserPath() {
  for (const folder of process.env.PATH.split(delimiter)) {
    for (const name of ['chromium', 'chromium-browser', 'google-chrome']) {
      if (existsSync(join(folder, name))) {
        return join(folder, name);
      }
    }
  }
  throw new Error('there is no Chromium: apt-get install chromium');
}

const browser = await chromium.launch({
  executablePath: browserPath(),
  args: ['--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});
const page = await browser.newPage();
const errors = [];
const questions = [];
page.on('pageerror', (error) => errors.push(error.message));
page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
page.on('dialog', (dialog) => {
  questions.push(dialog.message());
  dialog.accept();
});
const button = (name) => page.getByRole('button', { name, exact: true }).click();
const link = (name) => page.getByRole('link', { name, exact: true }).first().click();
const heading = (name) => page.getByRole('heading', { name, exact: true }).waitFor();
const select = (name, label) => page.getByRole('combobox', { name, exact: true }).selectOption({ label });
const copy = (place) => button(`Edit a copy of the record at ${place}`);
const fill = (label, text) => page.getByLabel(label, { exact: true }).fill(text);
const cell = (text) => page.locator('td.data', { hasText: text }).first().waitFor();
const message = (text) => page.getByRole('status').filter({ hasText: text }).waitFor();

const rows = page.getByRole('region', { name: 'Records' }).locator('tbody tr');

/** Follows a link of the header, and waits for its page. */
async function open(name) {
  await link(name);
  await heading(name);
}

async function openTopic(name) {
  await open('Topics');
  await link(name);
  await heading(name);
}

async function tab(name) {
  await link(name);
  await page.locator('.tabs [aria-current]', { hasText: name }).waitFor();
}

async function download(name) {
  const [file] = await Promise.all([page.waitForEvent('download'), link(name)]);
  return readFileSync(await file.path(), 'utf8');
}

// The overview comes first.
await page.goto(address);
await heading('Overview');
await page.getByText('1 of 1').waitFor();
await page.getByRole('region', { name: 'Brokers' }).getByText('free of').waitFor();
await page.locator('.plot > *').first().waitFor();

// Brokers take a sample every ten seconds, so the test supplies those of one range itself.
await page.route(/\/api\/chart\?kind=node.*seconds=3600/, (route) => route.fulfill({
  body: '{"endMs":1700000000000,"stepMs":10000,"note":""}\n'
    + '{"metric":"records-out","subject":"","partition":-1,"values":[null,5,742]}\n',
}));
await select('Range', '1 hour');
await page.locator('.u-series', { hasText: 'out (estimate)' }).getByText('742').waitFor();
await select('Range', '15 minutes');

// Creates a topic, and sends a record that contains HTML.
await open('Topics');
await fill('New topic', 'notes');
await button('Create');
await page.getByRole('heading', { name: 'notes' }).waitFor();
await fill('Key', markup);
await fill('Value', `${markup}\nsecond line`);
await fill('Headers, as name: value', `trace: ${markup}`);
await button('Send');
await message('Sent to notes-0@0.');
await button('Read');
await cell('second line');
await cell(`trace: ${markup}`);
assert.equal(await page.locator('td img, td script').count(), 0);

// An edited copy of it.
await copy('0@0');
await fill('Value', 'edited');
await button('Send');
await message('Sent to notes-0@1.');

// A setting.
await tab('Settings');
await fill('Setting', 'retention.ms');
await fill('Value; empty for the default', '86400000');
await button('Set');
await message('retention.ms is set.');
await page.getByText('All settings').click();
await cell('86400000');

// The newest record of a key, and a topic that grows.
await tab('Records');
await fill('Newest record with the key', markup);
await button('Find');
await message('The newest one.');
await cell('edited');
await tab('Settings');
await fill('New number of partitions', '3');
await button('Add partitions');
await message('notes has 3 partitions.');

// A move to a broker that does not exist is refused.
await tab('Partitions');
await page.getByText('No partition is moving.').waitFor();
const broker = await page.getByRole('region', { name: 'Partitions' }).locator('td').nth(1).textContent();
await fill('Partition', '0');
await fill('To brokers, the leader first', '99');
await button('Move');
await message('99');
await fill('To brokers, the leader first', broker);
await button('Move');
await message('The move of notes-0 has started.');

// The newest records come first, a page at a time, and one of many is found.
await openTopic('orders');
await message('50 shown of 500 records.');
assert.match(await rows.first().textContent(), /order-500\./);
await button('Older');
await message('50 shown of 450 older records.');
assert.match(await rows.first().textContent(), /order-450\./);
await button('Newer');
await message('50 shown of 500 records.');
await fill('Since', '10');
await fill('Before', '13');
await button('Read');
await message('3 shown of 3 records.');
await fill('Since', '');
await fill('Before', '');
await fill('Key, value or header contains', 'ORDER-77');
await button('Read');
await message('1 shown of 500 records.');
await cell('order-77');
assert.equal(JSON.parse(await download('Export JSON lines')).value, 'of 77');
assert.match(await download('Export CSV'), /headers\r\n0,76,[^,]+,"order-77.","of 77",""\r\n$/);

// Records that contain a text go to another topic, where some are deleted.
await tab('Settings');
await fill('Copy records to the topic', 'notes');
await fill('that contain', 'order-77');
await button('Copy records');
await message('1 records were copied to notes.');
await openTopic('notes');
await cell('order-77');
await tab('Settings');
await fill('Delete records before', 'end');
await button('Delete records');
await message('3 records were deleted.');
await openTopic('orders');

// New records appear by themselves.
await fill('Since', 'end');
await page.getByLabel('follow').check();
await button('Read');
await message('0 shown of 0 records. Following.');
await fill('Value', 'just now');
await button('Send');
await cell('just now');

// A subject gets two versions, and a third that would break readers is explained.
const avro = (...more) => JSON.stringify({ type: 'record', name: 'Payment', fields: [{ name: 'id', type: 'long' }, ...more] });
await open('Schemas');
await fill('New subject', 'payments-value');
await button('Write its schema');
await fill('Schema', avro());
await button('Add');
await message('The schema has the ID 1.');
await fill('Schema', avro({ name: 'currency', type: 'string' }));
await button('Check');
await message('The schema is not compatible.');
await page.getByRole('listitem').filter({ hasText: 'currency' }).first().waitFor();
await fill('Schema', avro({ name: 'currency', type: 'string', default: 'EUR' }));
await button('Add');
await message('The schema has the ID 2.');
await select('Differences from', '1');
await page.locator('ins', { hasText: 'currency' }).waitFor();
await select('Compatibility level', 'FULL');
await button('Set level');
await message('The level is FULL.');
await button('Delete version 1');
await page.getByRole('button', { name: 'Delete version 1 permanently' }).waitFor();

// A record with that schema keeps all digits, also in a copy. The copy of a tombstone is one too.
await open('Topics');
await fill('New topic', 'payments');
await button('Create');
await fill('Key', 'ann');
await fill('Value', '{"id": 9007199254740993, "currency": "CHF"}');
await select('Value schema', 'version 2, AVRO');
await button('Send');
await message('Sent to payments-0@0.');
await page.getByLabel('tombstone').check();
await button('Send');
await message('Sent to payments-0@1.');
await button('Read');
await copy('0@0');
await button('Send');
await message('Sent to payments-0@2.');
await copy('0@1');
await button('Send');
await message('Sent to payments-0@3.');
await fill('Where', 'value.currency = CHF');
await button('Read');
await message('2 shown of 4 records.');
await rows.first().getByText('schema 2').waitFor();
await rows.first().locator('summary').press('Enter');
await rows.first().getByText('9007199254740993', { exact: true }).waitFor();
await fill('Where', 'value = null and key = ann');
await button('Read');
await rows.nth(1).getByText('tombstone').waitFor();

// A quota is set and removed.
await open('Quotas');
await fill('Client ID', 'loader');
await fill('Limit', '1000000');
await button('Set quota');
await message('The quota is set.');
await button('Remove producer_byte_rate of client-id loader');
await page.getByText('There are no quotas.').waitFor();

// A group lags, the console says why, and its offsets are reset to the end.
await link('Groups');
await link('packers');
await page.getByText('Members and rebalances').click();
await page.getByText('It has not rebalanced.').waitFor();
await message('Lag 501: nobody consumes.');
await button('Reset');
await message('Lag 0: it has caught up.');
await button('Delete this group');
await page.getByRole('heading', { name: 'Groups' }).waitFor();

// A dead letter is redriven, but only after a dry run.
await open('Queues');
await link('mailing');
await page.getByText('They are in the topic').getByRole('link').waitFor();
await message('Share group with a lag of 0.');
assert.equal(await page.getByRole('button', { name: 'Redrive' }).isDisabled(), true);
await button('Dry run');
await message('Records to redrive: 1.');
await button('Redrive');
await message('Records redriven: 1.');
await message('Share group with a lag of 1.');
await page.getByText('Suggestion: start a consumer.').waitFor();

// Nodes, users and ACLs. A broker without an authorizer keeps no ACLs, and says so.
await open('Nodes');
await page.getByText('None.').waitFor();
await page.getByRole('table').first().getByRole('link').click();
await fill('Setting', 'log.retention.ms');
await fill('Value; empty for the default', '604800000');
await button('Set');
await message('log.retention.ms is set.');
await open('Access');
await fill('User', 'alice');
await fill('Password', 'secret');
await button('Set password');
await message('alice can authenticate.');
await page.getByRole('button', { name: 'Delete user alice' }).click();
await page.getByRole('button', { name: 'Delete user alice' }).waitFor({ state: 'detached' });
await fill('Principal; * for all', 'alice');
await fill('Resource', 'topic:orders');
await button('Allow');
await message('creating ACLs');
const [denial] = await Promise.all([page.waitForRequest(/add-rule/), button('Deny')]);
assert.match(denial.url(), /isAllowed=false/);
await message('creating ACLs');

// The topic is deleted.
await openTopic('notes');
await tab('Settings');
await button('Delete this topic');
await page.getByRole('heading', { name: 'Topics' }).waitFor();
await page.getByRole('link', { name: 'orders' }).waitFor();
assert.equal(await page.getByRole('link', { name: 'notes' }).count(), 0);

// Nothing is wider than a phone.
await page.setViewportSize({ width: 360, height: 700 });
const isTooWide = () => page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
await link('orders');
await cell('order-');
assert.equal(await isTooWide(), false);
await open('Overview');
await page.getByText('1 of 1').waitFor();
assert.equal(await isTooWide(), false);

assert.deepEqual(errors.splice(0), []);

// A console without anonymous access asks for a password, and then shows the page of the address.
await page.goto(`${guarded}/#/quotas`);
await heading('Sign in');
await fill('User', 'ann');
await fill('Password', 'wrong');
await button('Sign in');
await page.locator('#message.alarm').waitFor();
await fill('Password', 'secret');
await button('Sign in');
await page.getByText('There are no quotas.').waitFor();
await page.reload();
await page.getByRole('banner').getByText('ann').waitFor();
await button('Sign out');
await heading('Sign in');
await page.reload();
await heading('Sign in');

assert.deepEqual(errors.filter((error) => !error.includes('status of 401')), []);
assert.deepEqual(questions, [
  'Delete the records of notes before end?',
  'Delete version 1 of payments-value?',
  'Reset the offsets of packers to end?',
  'Delete group packers with its offsets?',
  'Delete user alice?',
  'Delete topic notes with all its records?',
]);
await browser.close();
