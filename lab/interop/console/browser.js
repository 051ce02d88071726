// Starts a headless Chromium, and has the steps that the scripts beside it share.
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
  args: ['--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});
// The certificate of the tests is signed by their own CA.
export const page = await browser.newPage({ ignoreHTTPSErrors: true, locale: 'en-US' });
export const errors = [];
export const questions = [];
page.on('pageerror', (error) => errors.push(error.message));
page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
page.on('dialog', (dialog) => {
  questions.push(dialog.message());
  dialog.accept();
});
export const button = (name) => page.getByRole('button', { name, exact: true }).click();
export const link = (name) => page.getByRole('link', { name, exact: true }).first().click();
export const heading = (name) => page.getByRole('heading', { name, exact: true }).waitFor();
export const select = (name, label) => page.getByRole('combobox', { name, exact: true }).selectOption({ label });
export const copy = (place) => button(`Edit a copy of the record at ${place}`);
export const fill = (label, text) => page.getByLabel(label, { exact: true }).fill(text);
export const cell = (text) => page.locator('td.data', { hasText: text }).first().waitFor();
export const message = (text) => page.getByRole('status').filter({ hasText: text }).waitFor();

export const rows = page.getByRole('region', { name: 'Records' }).locator('tbody tr');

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

export async function tab(name) {
  await link(name);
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

/** Saves the page in light and dark, if SCREENSHOTS names a folder. */
export async function look(name) {
  for (const colorScheme of process.env.SCREENSHOTS ? ['dark', 'light'] : []) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${colorScheme}.png`), fullPage: true });
  }
}
