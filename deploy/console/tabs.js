// Uses the login of one tab in others.
import assert from 'node:assert/strict';

/** @typedef {import('playwright-core').Page} Page */

/**
 * Ends with the page logged in, as it was.
 *
 * @param {Page} page is logged in
 * @param {(tab: Page, secret: string) => Promise<void>} logIn submits the form
 * @param {string} secret
 */
export async function sharesItsLogin(page, logIn, secret) {
  const context = page.context();
  const url = page.url();
  /** @type {(...tabs: Page[]) => Promise<unknown>} */
  const areIn = (...tabs) => Promise.all(tabs.map(tab => tab.getByRole('button', {name: 'Log out'}).waitFor()));
  /** @type {(...tabs: Page[]) => Promise<unknown>} */
  const areOut = (...tabs) => Promise.all(tabs.map(tab => tab.getByRole('heading', {level: 1, name: 'Log in'}).waitFor()));
  /** @param {Page} tab */
  const kept = tab => tab.evaluate(() => JSON.stringify({...sessionStorage}));
  async function open() {
    const tab = await context.newPage();
    await tab.goto(url);
    return tab;
  }

  const [second, away] = [await open(), await open()];
  await areIn(second, away);
  assert.deepEqual(await context.cookies(), []);
  assert.match(await page.evaluate(() => Object.values(localStorage).join()), /^[\d-]+$/, 'only an id outlives the tabs');

  // One tab misses the logout. It must neither keep the login nor hand it out again.
  await away.goto(new URL('../healthz', url).href);
  await second.getByRole('button', {name: 'Log out'}).click();
  await areOut(page, second);
  assert.notEqual(await kept(away), '{}');
  await away.goto(url);
  await areOut(page, second, away);
  assert.deepEqual(await Promise.all([page, second, away].map(kept)), ['{}', '{}', '{}']);

  // A wrong login stays in its tab, and a right one reaches all.
  await Promise.all([second.waitForResponse(response => response.status() === 401), logIn(second, 'a wrong one')]);
  assert.equal(await page.evaluate(() => localStorage.length + sessionStorage.length), 0);
  await logIn(away, secret);
  await areIn(page, second, away);

  // The login does not depend on the tab in which it was typed.
  await away.close();
  await second.close();
  const last = await open();
  await areIn(last);
  await last.close();
}
