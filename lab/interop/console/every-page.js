// Opens every page at the size of a desktop and of a phone. Argument: the address of the console of a Shop.
import assert from 'node:assert/strict';
import { browser, errors, heading, look, page, rows, signIn } from './browser.js';

const [address] = process.argv.slice(2);
const PAGES = ['overview', 'topics', 'new-topic', 'topic/orders', 'topic/orders?partition=2&at=100', 'topic/meter-readings?keys=integer&key=42',
  'topic/orders/clients', 'topic/orders/charts', 'topic/audit-log/partitions', 'topic/orders/settings', 'topic/orders/actions',
  'groups', 'group/billing', 'queues', 'group/mailers', 'schemas', 'schema/orders-value?from=1', 'tables', 'nodes', 'node/1', 'mirrors',
  'access', 'quotas', 'whoami'];

let pending = 0;
page.on('request', () => pending++);
page.on('requestfinished', () => pending--);
page.on('requestfailed', () => pending--);

async function visit(path) {
  await page.evaluate((hash) => new Promise((resolve) => {
    addEventListener('hashchange', resolve, { once: true });
    location.hash = hash;
  }), `#/${path}`);
  await page.locator('main:not([aria-busy]) h1').waitFor();
  do {
    await page.waitForTimeout(200);
  } while (pending > 0);
}

await page.goto(`${address}/#/whoami`);
await heading('Sign in');
await look('sign-in');
await signIn('admin', 'secret');
await heading('User:admin');
for (const [device, width, height] of [['desktop', 1360, 850], ['phone', 360, 700]]) {
  await page.setViewportSize({ width, height });
  for (const path of PAGES) {
    await visit(path);
    await look(`${device}-${path.replace(/\W+/g, '-')}`);
    assert.equal(await page.locator('.failure, #message.alarm').count(), 0, path);
    assert.doesNotMatch(await page.locator('main').innerText(), /undefined|NaN|\[object/, path);
    const isTooWide = await page.evaluate(() => [document.documentElement, ...document.querySelectorAll('.scroll')]
      .some((node) => node.scrollWidth > node.clientWidth));
    assert.equal(isTooWide, false, `${path} is wider than a ${device}`);
  }
}

// Several records fit on the first screen of a phone.
await visit('topic/orders');
const { y, height } = await rows.nth(3).boundingBox();
assert.ok(y + height <= (await page.locator('footer').boundingBox()).y);

// Times have units that people read, and the labels of an axis share one.
assert.deepEqual(await page.evaluate(async () => {
  const { duration } = await import('./format.js');
  return [...[0.25, 850, 5400, 59_700, 600_000, 9_000_000, 604_800_000].map((ms) => duration(ms)), duration(500, 1500)];
}), ['0.25 ms', '850 ms', '5.4 s', '60 s', '10 min', '2.5 h', '7 days', '0.5 s']);

assert.deepEqual(errors.filter((error) => !error.includes('status of 401')), []);
await browser.close();
