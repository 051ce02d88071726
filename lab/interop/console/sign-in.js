// Signs in over TLS, and acts as two users. Argument: the address of the console of an empty cluster
// with an authorizer and the administrator `admin`.
import assert from 'node:assert/strict';
import { browser, button, cell, createTopic, errors, fill, heading, link, message, open, page, signIn } from './browser.js';

const [address] = process.argv.slice(2);
const alert = (text) => page.getByRole('alert').filter({ hasText: text }).waitFor();

// The console asks for a password, and then shows the page of the address.
await page.goto(`${address}/#/topics`);
await signIn('admin', 'wrong');
await alert('The user name or the password is wrong.');
await page.keyboard.type('secret');
await page.keyboard.press('Enter');
await page.getByText('There are no topics.').waitFor();
const [{ secure, httpOnly }] = await page.context().cookies();
assert.ok(secure && httpOnly);

// The administrator lets ann read all topics but one.
for (const topic of ['news', 'salaries']) {
  await createTopic(topic);
  await button('Send a record');
  await fill('Value', `about ${topic}`);
  await button('Send');
  await message(`Sent to ${topic}-0@0.`);
}
await open('Access');
await fill('User', 'ann');
await fill('Password', 'word');
await button('Set password');
await message('ann can authenticate.');
await fill('Principal; * for all', 'ann');
await fill('Resource', 'topic:*');
await button('Allow');
await message('The ACL was added.');
await fill('Resource', 'topic:salaries');
await button('Deny');
await page.getByRole('row').filter({ hasText: /User:ann.*deny.*read.*topic:salaries/ }).waitFor();
await button('Check');
await message('User:ann may not read topic:salaries');
await button('Sign out');

// What she may not see is refused or unknown, and never shown as empty or zero.
await signIn('ann', 'word');
await alert('Your ACLs do not allow this');
await page.reload();
await page.getByRole('banner').getByText('ann').waitFor();
await open('Overview');
await page.locator('summary', { hasText: 'Not checked:' }).waitFor();
await page.getByRole('figure').filter({ hasText: 'Produce latency' }).getByText('Your ACLs do not allow this').waitFor();
await open('Topics');
await page.getByRole('row').filter({ hasText: 'news' }).getByText('unknown').waitFor();
await link('news');
await cell('about news');
await button('Send a record');
await fill('Value', 'from ann');
await button('Send');
await message('Your ACLs do not allow this');
await page.goto(`${address}/#/topic/salaries`);
await heading('salaries');
await message('Your ACLs do not allow this');
assert.equal(await page.getByText('about salaries').count(), 0);

await button('Sign out');
await heading('Sign in');
await page.reload();
await heading('Sign in');
assert.deepEqual(errors.filter((error) => !error.includes('status of 401')), []);
await browser.close();
