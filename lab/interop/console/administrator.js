// The tasks of an administrator. Arguments: the address of the console of a Shop, the repository,
// and the administrator's client file.
import assert from 'node:assert/strict';
import {
  browser, button, cell, clipboard, download, errors, eventually, fact, fill, find, heading, link, message, open, page, row, rows, rowsOf,
  runCommand, select, signIn, tab,
} from './browser.js';

const [address, repository, clientFile] = process.argv.slice(2);
const command = (more) => runCommand(repository, clientFile, more);
const names = (table) => rowsOf(table).locator('td:first-child a').allTextContents();
const listed = async (field) => JSON.parse(await command(' -o json')).map((line) => line[field]);
const lines = (text) => text.trim().split('\n').map((line) => JSON.parse(line));

await page.goto(`${address}/#/topics`);
await signIn('admin', 'secret');

// Lists are paged, sorted and filtered, all of which a link keeps, and the command lists the same.
await row('Topics', 'orders');
await page.getByText(/^1–50 of 6\d$/).waitFor();
await button('Next page of Topics');
await row('Topics', 'stock.warehouse-55');
await fill('Filter Topics', 'STOCK*-5');
await page.getByRole('region', { name: 'Topics', exact: true }).getByRole('button', { name: 'Topic' }).click();
const filtered = [55, 54, 53, 52, 51, 50, 5].map((index) => `stock.warehouse-${index}`);
assert.deepEqual(await names('Topics'), filtered);
await page.reload();
await row('Topics', 'stock');
assert.deepEqual(await names('Topics'), filtered);
assert.deepEqual((await listed('topic')).sort(), filtered.toSorted());
await fill('Filter Topics', '');
await button('Records/s');
await eventually((soon) => rowsOf('Topics').first().filter({ hasText: /^(orders|payments).*B$|^(orders|payments).*B–$/ }).waitFor(soon));

// A tiered topic has its size although its records have left the disks.
await fill('Filter Topics', 'audit');
await eventually((soon) => rowsOf('Topics').locator('[title^="0 B on disks, 2."]').filter({ hasText: /tiered 2\.\d MB/ }).waitFor(soon));
assert.ok((await listed('store'))[0] > 2_000_000);

await open('Groups');
await row('Groups', /^shippingconsumerStableorders2/);
await page.getByLabel('only those that lag').check();
await fill('Filter Groups', 'L');
await row('Groups', 'billing');
assert.deepEqual((await names('Groups')).sort(), ['billing', 'mailers', 'support-replay']);
assert.deepEqual(await listed('group'), ['billing', 'mailers', 'support-replay']);
await open('Schemas');
await fill('Filter Subjects', 'Orders');
await row('Subjects', 'orders-valueAVRO2');
assert.deepEqual(await listed('subject'), ['orders-value']);

// The search box, with the arrow keys.
await heading('Schemas');
await page.locator('main').focus();
await page.keyboard.press('/');
await page.keyboard.type('ORDERS');
await page.getByRole('option', { name: 'orders-value subject' }).waitFor();
await page.getByRole('option', { name: 'orders topic', selected: true }).waitFor();
await page.keyboard.press('ArrowDown');
await page.keyboard.press('Enter');
await heading('orders-value');

// Everything leads to what belongs to it.
await fact('Topic').getByRole('link').click();
await heading('orders');
await fact('Schemas').getByRole('link', { name: 'orders-value' }).waitFor();
await fact('Table').getByRole('link').click();
await row('Tables', 'orders');
assert.match(await command(), /^orders [^\n]*\n$/);
await rowsOf('Tables').getByRole('link').click();
await rows.first().getByRole('link', { name: 'schema 1' }).click();
await heading('orders-value');
assert.doesNotMatch(await page.locator('pre').textContent(), /coupon/);
assert.doesNotMatch(await command(), /coupon/);
await find('invoices');
await fact('Mirror').getByRole('link', { name: 'old-site' }).click();
await row('Mirrored topics', 'invoices');
await find('orders');
await tab('Clients');
await row('Recent producers', 'checkoutapps127.0.0.1');
await row('ACLs', 'Group:finance');
assert.deepEqual(await rowsOf('ACLs').getByRole('link').allTextContents(), ['topic:ord*', 'topic:orders', 'topic:*', 'topic:*']);
await row('Consumers', 'shipping');
await link('shipping');
await row('Members', /^shipping-2127\.0\.0\.1.*orders \d, \d, \d$/);
await fact('Topics').getByRole('link', { name: 'orders' }).waitFor();

// One partition is reset, and only after the preview.
await find('support-replay');
await button('Reset orders-2');
await fill('Reset offsets to', '130');
await button('Preview');
await row('Preview', 'orders-2100130would skip 30 offsets');
await page.reload();
await row('Offsets', /^orders2100/);
await button('Reset orders-2');
await fill('Reset offsets to', '130');
await button('Preview');
await button('Reset');
await row('Offsets', /^orders2130/);
await row('Offsets', /^orders3100/);
await button('Reset orders-2');
await fill('Reset offsets to', '120');
await button('Preview');
await row('Preview', 'would read 10 offsets again');
await command(' --yes');
await page.reload();
await row('Offsets', /^orders2120/);
await rowsOf('Offsets').nth(2).getByRole('link').last().click();
await message('Partition 2 from offset 120 on');
assert.deepEqual(lines(await command()).map((line) => `2@${line.offset}`), await rows.locator('.place').allTextContents());

// A search is in the address, Back returns to the one before, and the command selects the same.
await fill('Partition', '');
await fill('Key, value or header contains', 'KRAKÓW');
await fill('Where', "value.total > 280 and value.id < 3000 and value.status != it's");
await button('Read');
await message(/^\d+ shown of/);
const found = await rows.locator('.place').allTextContents();
const places = (text) => lines(text).map((line) => `${line.partition}@${line.offset}`).sort();
assert.ok(found.length > 10 && found.length < 50);
assert.deepEqual(places(await command()), found.toSorted());
assert.deepEqual(places(await download('Export JSON lines')), found.toSorted());
await rows.first().getByRole('button', { name: 'Copy the value' }).click();
await message('Copied the value');
assert.match(JSON.parse(await clipboard()).customer.email, /@example\.com$/);
await page.goBack();
await message('Partition 2 from offset 120 on');

// Formats of keys and values, and binary keys.
await find('meter-readings');
await cell('8 B, base64');
await select('Keys as', 'integer');
await select('Values as', 'UUID');
await row('Records', '42feed0000-0000-4000-0000-00000000002a');
await fill('Where', 'key >= 43');
await button('Read');
await message('2 shown of 5 records.');
assert.deepEqual(lines(await command()).map((line) => line.key), ['43', '44']);
await select('Keys as', 'hex');
await button('Find a key');
await fill('Newest record with the key', '0x0000000000000029');
await button('Find');
await row('Records', '0000000000000029feed0000');
await fill('Newest record with the key', 'xyz');
await button('Find');
await message("'xyz' is not in the format hex");

// A new topic, by the form and by its command.
await open('Topics');
await open('New topic');
await fill('Name', 'by-command');
await fill('Partitions', '4');
await fill('Replicas', '2');
await select('Cleanup', 'keep the newest of each key');
await fill('More settings, one on each line', 'max.message.bytes = 8MB\nconsole.mask=key for nobody');
await button('Create');
await message("'nobody' is not User:NAME or Group:NAME");
await fill('More settings, one on each line', 'max.message.bytes = 8MB\nconsole.mask=key for User:admin');
await command();
await fill('Name', 'by-form');
await button('Create');
await heading('by-form');
for (const name of ['by-form', 'by-command']) {
  await page.goto(`${address}/#/topic/${name}/settings`);
  await heading(name);
  await fact('Partitions').filter({ hasText: '4' }).waitFor();
  await fact('Replicas').filter({ hasText: '2' }).waitFor();
  await fact('Retention').filter({ hasText: 'compacted' }).waitFor();
  await fact('Masked').filter({ hasText: 'key' }).waitFor();
  await row('Settings', 'max.message.bytes8388608');
}

await tab('Actions');
await fill('Fields, and for whom; empty for none', 'value.iban except Group:finance Group:suport');
await button('Save');
await message('the cluster stores no Group:suport:');
await fact('Masked').filter({ hasText: 'value.iban' }).waitFor();

// A dry run says what would happen.
await find('mailers');
await button('Dry run');
await row('Dead letters', /^would be redriven1.*would be delivered/);
assert.match(await command(), /would be delivered/);

// What needs attention, each with its remedy, and the same checks as the command.
await open('Overview');
const problem = (title) => page.getByRole('list', { name: 'What needs attention' }).getByRole('listitem').filter({ hasText: title });
await eventually((soon) => problem('lag is high or growing').getByRole('link', { name: /^fraud-check .*growing/ }).waitFor(soon));
await eventually((soon) => problem('lag is high or growing').getByRole('link', { name: /^billing .* h/ }).waitFor(soon));
await eventually((soon) => problem('have no members').getByRole('link', { name: /^support-replay/ }).waitFor(soon));
await problem('have no members').getByRole('link', { name: /^mailers/ }).waitFor();
await problem('Leaders are unevenly spread: broker 1 leads').getByText('millrace cluster balance on').waitFor();
await page.getByText('The checklist for production').click();
for (const { check, status, remedy } of JSON.parse(await command(' -o json || true'))) {
  if (status === 'failed') {
    await page.getByText(`docs/production.md#${check}`, { exact: true }).locator('..').filter({ hasText: remedy.split("'")[0] }).waitFor();
  }
}

// An export after the end of the session asks for a sign-in.
await find('customers');
await cell('Ada Lind');
await page.context().clearCookies();
await link('Export CSV');
await signIn('admin', 'secret');
await cell('Ada Lind');

// What users wrote stays text, in pages and in commands.
const markup = '-<img src=x onerror=alert(1)> $(exit 3) \'"?#/%';
await page.goto(`${address}/#/group/${encodeURIComponent(markup)}`);
await page.getByRole('alert').filter({ hasText: 'no such group' }).waitFor();
await page.evaluate((group) => fetch(`api/seek?${new URLSearchParams({ group, topic: 'customers', to: 'start' })}`,
  { method: 'POST', headers: { 'X-Millrace-Console': '1' } }).then((response) => response.text()), markup);
await open('Groups');
await find(markup);
await message('nobody consumes');
assert.match(await command(), /has a lag of 7 records/);
await fact('Topics').getByRole('link').click();
await tab('Clients');
await row('Consumers', markup);
assert.equal(await page.locator('main img').count(), 0);
await link(markup);
await button('Delete this group');
await heading('Groups');

assert.deepEqual(errors.filter((error) => !error.includes('status of 401')), []);
await browser.close();
