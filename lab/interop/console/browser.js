// Starts a headless Chromium, and has the steps that the scripts beside it share.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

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

export const browser = await chromium.launch({
  executablePath: browserPath(),
  // The certificate of the tests is signed by their own CA. Playwright's option for that answers each
  // connection's error, and fails requests when a page opens many at once.
  args: ['--ignore-certificate-errors', '--disable-gpu',
    '--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});
export const page = await browser.newPage({ locale: 'en-US', permissions: ['clipboard-read', 'clipboard-write'] });
// Other tests share the processors, and a starved renderer can take longer than the default 30 s.
page.setDefaultTimeout(150_000);
const pending = new Set();
page.on('request', (request) => pending.add(request));
page.on('requestfinished', (request) => pending.delete(request));
page.on('requestfailed', (request) => pending.delete(request));
export const errors = [];
export const questions = [];
page.on('pageerror', (error) => errors.push(error.message));
page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
page.on('dialog', (dialog) => {
  questions.push(dialog.message());
  dialog.accept();
});
// A timeout names what was missing, but only the page shows why.
process.once('uncaughtException', async (failure) => {
  console.error('requests without a response:', [...pending].map((request) => request.url()));
  console.error(failure, `\n${page.url()} shows:\n`, await page.locator('body').innerText({ timeout: 5000 }).catch(String));
  process.exit(1);
});
export const button = (name) => page.getByRole('button', { name, exact: true }).click();
export const link = (name) => page.getByRole('link', { name, exact: true }).first().click();
export const heading = (name) => page.getByRole('heading', { name, exact: true }).waitFor();
export const select = (name, label) => page.getByRole('combobox', { name, exact: true }).selectOption({ label });
export const edit = (place) => button(`Edit a copy of the record at ${place}`);
export const fill = (label, text) => page.getByLabel(label, { exact: true }).fill(text);
export const cell = (text) => page.locator('td.data', { hasText: text }).first().waitFor();
export const message = (text) => page.getByRole('status').filter({ hasText: text }).waitFor();

/** The rows of a table that have their figures. */
export const rowsOf = (table) => page.getByRole('region', { name: table, exact: true }).locator('tbody tr:not(:has(.pending))');
export const row = (table, text) => rowsOf(table).filter({ hasText: text }).first().waitFor();
export const rows = rowsOf('Records');
export const fact = (name) => page.locator('.facts div').filter({ has: page.getByText(name, { exact: true }) }).locator('dd');
export const clipboard = () => page.evaluate(() => navigator.clipboard.readText());

/** Follows a link of the header, and waits for its page. */
export async function open(name) {
  await link(name);
  await heading(name);
}

export async function openTopic(name) {
  await open('Topics');
  await link(name);
  await heading(name);
}

export async function createTopic(name) {
  await open('Topics');
  await open('New topic');
  await fill('Name', name);
  await button('Create');
  await heading(name);
}

/** Opens a page with the search box, by keyboard alone. */
export async function find(name) {
  await page.keyboard.press('Control+k');
  await page.keyboard.type(name);
  await page.keyboard.press('Enter');
  await heading(name);
}

/** Loads the page again until a step passes, for what the brokers measure at intervals. */
export async function eventually(step) {
  for (const end = Date.now() + 180_000; ; await page.reload()) {
    try {
      return await step({ timeout: 5000 });
    } catch (failure) {
      if (Date.now() > end) {
        throw failure;
      }
    }
  }
}

/** Pastes the command at the bottom of the page into a shell, and returns its output. */
export async function runCommand(repository, clientFile, more = '') {
  await button('Copy the command');
  await message('Copied the command.');
  const command = await clipboard();
  await page.evaluate(() => document.getElementById('message').replaceChildren());
  return execFileSync('bash', ['-c', command + more],
    { cwd: repository, env: { ...process.env, MILLRACE_CONFIG: clientFile }, encoding: 'utf8', stdio: 'pipe' });
}

export async function tab(name) {
  await page.locator('.tabs').getByRole('link', { name }).click();
  await page.locator('.tabs [aria-current]', { hasText: name }).waitFor();
}

export async function download(name) {
  const [file] = await Promise.all([page.waitForEvent('download'), link(name)]);
  return readFileSync(await file.path(), 'utf8');
}

export async function signIn(user, password) {
  await heading('Sign in');
  await fill('User', user);
  await fill('Password', password);
  await button('Sign in');
}

/** Saves the first screen and the whole page in light and dark, if SCREENSHOTS names a folder. */
export async function look(name) {
  for (const colorScheme of process.env.SCREENSHOTS ? ['dark', 'light'] : []) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${colorScheme}.png`) });
    await page.locator('footer').evaluate((footer) => footer.style.setProperty('position', 'static'));
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${colorScheme}-whole.png`), fullPage: true });
    await page.locator('footer').evaluate((footer) => footer.style.removeProperty('position'));
  }
}
