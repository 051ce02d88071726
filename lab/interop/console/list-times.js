// Prints how long the pages take from a click to their rows. Argument: the address of a console.
import { browser, heading, page, signIn } from './browser.js';

const [address] = process.argv.slice(2);
const ROUNDS = 7;

await page.goto(`${address}/#/whoami`);
await signIn('admin', 'secret');
await heading('User:admin');
for (const [hash, selector] of [['#/topics', 'tbody tr'], ['#/groups', 'tbody tr'], ['#/schemas', 'tbody tr'],
  ['#/topic/team-0.events-0/clients', '[aria-label=Consumers] tbody tr'], ['#/overview', '.attention strong']]) {
  const times = [];
  for (let round = 0; round < ROUNDS; round++) {
    await page.goto(`${address}/#/whoami`);
    await heading('User:admin');
    await page.waitForTimeout(1000);
    times.push(await page.evaluate(async ([next, wanted]) => {
      const start = performance.now();
      location.hash = next;
      const until = async (condition) => {
        while (!condition()) {
          await new Promise(requestAnimationFrame);
        }
        return Math.round(performance.now() - start);
      };
      return [await until(() => document.querySelector(`main ${wanted}`)), await until(() => !document.querySelector('main .pending'))];
    }, [hash, selector]));
  }
  const summary = (stage) => `first ${times[0][stage]} ms, median ${times.map((each) => each[stage]).sort((a, b) => a - b)[ROUNDS >> 1]} ms`;
  console.log(`${hash}: rows ${summary(0)}; with all figures ${summary(1)}`);
}
await browser.close();
