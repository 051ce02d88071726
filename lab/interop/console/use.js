// Uses the console as its anonymous user would. Argument: its address. The topic `orders`, the group
// `packers`, which lags, and the share group `mailing`, which has one dead letter, must exist.
import assert from 'node:assert/strict';
import {
  browser, button, cell, createTopic, download, edit, errors, fill, heading, link, message, open, openTopic, page, questions, row, rows, select, tab,
} from './browser.js';

const [address] = process.argv.slice(2);
const markup = '<img src=x onerror=alert(1)><script>alert(2)</script>';

// The overview comes first.
await page.goto(address);
await heading('Overview');
await page.getByText('1 of 1').waitFor();
await page.getByRole('region', { name: 'Brokers' }).getByText('free of').waitFor();

// Creates a topic, and sends a record that contains HTML.
await createTopic('notes');
await button('Send a record');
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
await edit('0@0');
await fill('Value', 'edited');
await button('Send');
await message('Sent to notes-0@1.');

// A setting.
await tab('Settings');
await fill('Setting', 'retention.ms');
await fill('Value; empty for the default', '86400000');
await button('Set');
await message('retention.ms is set.');
await cell('86400000');

// The newest record of a key, and a topic that grows.
await tab('Records');
await button('Find a key');
await fill('Newest record with the key', markup);
await button('Find');
await message('The newest one.');
await cell('edited');
await tab('Actions');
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
await page.getByRole('button', { name: 'Older' }).press('Enter');
await message('50 shown of 450 older records.');
await page.locator('button:focus', { hasText: 'Older' }).waitFor();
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
await tab('Actions');
await fill('Copy records to the topic', 'notes');
await fill('that contain', 'order-77');
await button('Copy records');
await message('Copied 1 record to notes.');
await openTopic('notes');
await cell('order-77');
await tab('Actions');
await fill('Delete records before', 'end');
await button('Delete records');
await message('Deleted 3 records.');
await openTopic('orders');

// New records appear by themselves.
await fill('Since', 'end');
await page.getByLabel('follow').check();
await button('Read');
await message('0 shown of 0 records. Following.');
await button('Send a record');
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
await createTopic('payments');
await button('Send a record');
await fill('Key', 'ann');
await fill('Value', '{"id": 9007199254740993, "currency": "CHF"}');
await select('Value schema', 'version 2, AVRO');
await button('Send');
await message('Sent to payments-0@0.');
await page.getByLabel('tombstone').check();
await button('Send');
await message('Sent to payments-0@1.');
await button('Read');
await edit('0@0');
await button('Send');
await message('Sent to payments-0@2.');
await edit('0@1');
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

// Protobuf and JSON Schema: the format is recognized, versions are compared, and records are decoded.
const proto = (type, more = '') =>
  `syntax = "proto3"; package shop; message Parcel { ${type} id = 1; ${more} } message Address { string city = 1; }`;
const json = (type, more) => JSON.stringify({ type: 'object', properties: { id: { type }, ...more }, additionalProperties: false });
for (const { topic, format, first, breaking, second, ids, problem } of [
  { topic: 'parcels', format: 'PROTOBUF', ids: [3, 4], problem: 'shop.Parcel.id',
    first: proto('int32'), breaking: proto('string'), second: proto('int32', 'string note = 2;') },
  { topic: 'visits', format: 'JSON', ids: [5, 6], problem: '$.id',
    first: json('integer'), breaking: json('string'), second: json('integer', { note: { type: 'string' } }) },
]) {
  await page.goto(`${address}/#/schema/${topic}-value`);
  await fill('Schema', first);
  await button('Add');
  await message(`The schema has the ID ${ids[0]}.`);
  await fill('Schema', breaking);
  await button('Check');
  await page.getByRole('listitem').filter({ hasText: problem }).waitFor();
  await fill('Schema', second);
  await page.getByRole('button', { name: 'Add', exact: true }).press('Enter');
  await message(`The schema has the ID ${ids[1]}.`);
  await page.locator('button:focus', { hasText: 'Add' }).waitFor();
  await select('Differences from', '1');
  await page.locator('ins', { hasText: 'note' }).waitFor();
  assert.equal(await page.locator('del').count(), 0);

  await createTopic(topic);
  await button('Send a record');
  await fill('Value', '{"id": "seven"}');
  await select('Value schema', `version 2, ${format}`);
  await button('Send');
  await message(`does not fit schema ${ids[1]}`);
  await fill('Value', '{"id": 7, "note": "fragile"}');
  await button('Send');
  await message(`Sent to ${topic}-0@0.`);
  await fill('Where', 'value.id = 7');
  await button('Read');
  await rows.first().getByText(`schema ${ids[1]}`).waitFor();
  await cell('"fragile"');
}

await open('Mirrors');
await page.getByText('This cluster has no mirrors.').waitFor();

await open('Tables');
await page.getByText('No topic has a table.').waitFor();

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
await page.getByText('It has not rebalanced.').waitFor();
await message('Lag 501: nobody consumes.');
await button('Preview');
await row('Preview', 'would skip 501 offsets');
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
await message('This would redrive 1 record.');
await button('Redrive');
await message('Redrove 1 record.');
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
await page.getByText('ACLs are off in this cluster').waitFor();
await fill('Principal; * for all', 'alice');
await fill('Resource', 'topic:orders');
await button('Allow');
await message('creating ACLs');
const [denial] = await Promise.all([page.waitForRequest(/add-rule/), button('Deny')]);
assert.match(denial.url(), /isAllowed=false/);
await message('creating ACLs');

// The topic is deleted.
await openTopic('notes');
await tab('Actions');
await button('Delete this topic');
await page.getByRole('heading', { name: 'Topics', exact: true }).waitFor();
await page.getByRole('link', { name: 'orders' }).waitFor();
assert.equal(await page.getByRole('link', { name: 'notes' }).count(), 0);

// And undeleted.
await button('Undelete notes');
await page.getByRole('heading', { name: 'notes' }).waitFor();
await tab('Settings');
await cell('86400000');

// The charts come last, because the broker takes a sample only every ten seconds.
await page.goto(`${address}/#/overview`);
const busiest = page.getByRole('figure').filter({ hasText: 'Busiest topics' });
for (const range of ['1 hour', '24 hours']) {
  await select('Range', range);
  await busiest.getByText(range === '1 hour' ? /^\d\d:\d\d:\d0$/ : /^\p{L}+,? \d\d:\d[05]$/u).waitFor();
  await busiest.getByText('orders').waitFor();
}

assert.deepEqual(errors, []);
assert.deepEqual(questions, [
  'Delete the records of notes before end?',
  'Delete version 1 of payments-value?',
  'Delete group packers with its offsets?',
  'Delete user alice?',
  'Delete topic notes with all its records?',
]);
await browser.close();
