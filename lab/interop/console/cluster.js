// Moves a partition, and watches a broker fail. Arguments: the address of the console of broker 1 of
// three, and the process id of broker 3. The topic `single` has one replica, on broker 2.
import assert from 'node:assert/strict';
import { browser, button, errors, fill, heading, link, open, openTopic, page, row, tab } from './browser.js';

const [address, third] = process.argv.slice(2);

await page.goto(address);
await page.getByText('3 of 3').waitFor();
await openTopic('single');
await tab('Partitions');
await row('Partitions', /^0222/);
await fill('Partition', '0');
await fill('To brokers, the leader first', '3');
await button('Move');
await row('Partitions', /^0333/);
await page.getByText('No partition is moving.').waitFor();

await open('Overview');
process.kill(Number(third), 'SIGKILL');
await page.getByText('Partitions without a leader: single-0').waitFor();
await page.getByText('Broker 3 is down, so its history is missing.').waitFor();
await link('Broker 3 is down');
await heading('Nodes');
await row('Nodes', /^3down/);
await row('Unhealthy partitions', /^single0none/);
await link('single');
await tab('Partitions');
await row('Partitions', /^0none3.*unknown/);

// The overview calls a cluster healthy only without findings and gaps, and only while its node answers.
const verdicts = [[[], 'Nothing needs attention.'], [[{ unchecked: 'tls', why: 'down' }], 'Nothing that could be checked needs attention.'],
  [[{ isRestricted: true }], 'Nothing that your ACLs let you see needs attention.']];
for (const [found, verdict] of verdicts) {
  await page.route(/api\/attention/, (route) => route.fulfill({ body: found.map((line) => `${JSON.stringify(line)}\n`).join('') }));
  await open('Nodes');
  await open('Overview');
  await page.getByText(verdict).waitFor();
}
await page.route(/api\/attention/, () => {});
await page.getByText('The state of the cluster is unknown').waitFor({ timeout: 120_000 });
assert.equal(await page.getByText('needs attention.').count(), 0);

assert.deepEqual(errors, []);
await browser.close();
