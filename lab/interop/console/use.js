// Uses the console in a headless browser, as a user would. Argument: the address of the
// console. The topic `orders`, the group `packers`, which lags, and the share group `mailing`,
// which has one dead letter, must exist.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

const address = process.argv[2];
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
const fill = (label, text) => page.getByLabel(label, { exact: true }).fill(text);
const cell = (text) => page.locator('td.data', { hasText: text }).first().waitFor();
const message = (text) => page.getByRole('status').filter({ hasText: text }).waitFor();

// Creates a topic, and sends a record that contains HTML.
await page.goto(address);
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
await page.getByRole('button', { name: 'Edit a copy of the record at 0@0' }).click();
await fill('Value', 'edited');
await button('Send');
await message('Sent to notes-0@1.');

// A setting.
await fill('Setting', 'retention.ms');
await fill('Value; empty for the default', '86400000');
await button('Set');
await message('retention.ms is set.');
await page.getByText('All settings').click();
await cell('86400000');

// The newest record of a key, and a topic that grows.
await fill('Newest record with the key', markup);
await button('Find');
await message('The newest one.');
await cell('edited');
await fill('New number of partitions', '3');
await button('Add partitions');
await message('notes has 3 partitions.');

// One record of many is found.
await page.getByRole('link', { name: 'Topics' }).click();
await page.getByRole('link', { name: 'orders' }).click();
await fill('From', 'start');
await fill('Key, value or header contains', 'ORDER-77');
await button('Read');
await message('1 found in 500 records');
await cell('order-77');

// Records that contain a text go to another topic, where some are deleted.
await fill('Copy records to the topic', 'notes');
await fill('that contain', 'order-77');
await button('Copy records');
await message('1 records were copied to notes.');
await page.getByRole('link', { name: 'Topics' }).click();
await page.getByRole('link', { name: 'notes' }).click();
await cell('order-77');
await fill('Delete records before', 'end');
await button('Delete records');
await message('3 records were deleted.');
await page.getByRole('link', { name: 'Topics' }).click();
await page.getByRole('link', { name: 'orders' }).click();

// New records appear by themselves.
await fill('From', 'end');
await fill('Key, value or header contains', '');
await page.getByLabel('follow').check();
await button('Read');
await message('0 found in 0 records');
await fill('Value', 'just now');
await button('Send');
await cell('just now');

// A group lags, the console says why, and its offsets are reset to the end.
await page.getByRole('link', { name: 'Groups' }).click();
await page.getByRole('link', { name: 'packers' }).click();
await page.getByText('Members and rebalances').click();
await page.getByText('It has not rebalanced.').waitFor();
await message('Lag 501: nobody consumes.');
await button('Reset');
await message('Lag 0: it has caught up.');
await button('Delete this group');
await page.getByRole('heading', { name: 'Groups' }).waitFor();

// A dead letter is redriven, but only after a dry run.
await page.getByRole('link', { name: 'mailing' }).click();
await message('Share group with a lag of 0.');
assert.equal(await page.getByRole('button', { name: 'Redrive' }).isDisabled(), true);
await button('Dry run');
await message('Records to redrive: 1.');
await button('Redrive');
await message('Records redriven: 1.');
await message('Share group with a lag of 1.');
await page.getByText('Suggestion: start a consumer.').waitFor();

// Nodes, users and ACLs. A broker without an authorizer keeps no ACLs, and says so.
await page.getByRole('link', { name: 'Nodes' }).click();
await page.getByText('None.').waitFor();
await page.getByRole('table').first().getByRole('link').click();
await fill('Setting', 'log.retention.ms');
await fill('Value; empty for the default', '604800000');
await button('Set');
await message('log.retention.ms is set.');
await page.getByRole('link', { name: 'Access' }).click();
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

// The topic is deleted.
await page.getByRole('link', { name: 'Topics' }).click();
await page.getByRole('link', { name: 'notes' }).click();
await button('Delete this topic');
await page.getByRole('heading', { name: 'Topics' }).waitFor();
await page.getByRole('link', { name: 'orders' }).waitFor();
assert.equal(await page.getByRole('link', { name: 'notes' }).count(), 0);

// Nothing is wider than a phone.
await page.setViewportSize({ width: 360, height: 700 });
await page.getByRole('link', { name: 'orders' }).click();
await cell('order-');
assert.equal(await page.evaluate(() => document.documentElement.scrollWidth > innerWidth), false);

assert.deepEqual(errors, []);
assert.deepEqual(questions, [
  'Delete the records of notes before end?',
  'Reset the offsets of packers to end?',
  'Delete group packers with its offsets?',
  'Delete user alice?',
  'Delete topic notes with all its records?',
]);
await browser.close();
