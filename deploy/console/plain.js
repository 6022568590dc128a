// Looks at what the console offers without TLS: node plain.js ADDRESS SCREENSHOTS TOKEN
//
// The node demands logins, has http.records.read, and has a record "hello" in the topic orders, which the queue orders reads.
import assert from 'node:assert/strict';
import {browse} from './browser.js';
import {person} from './person.js';
import {sharesItsLogin} from './tabs.js';

const [address, folder, token] = process.argv.slice(2);
// The browser reaches this machine by that name, but takes it for another one.
const NAME = 'broker.internal';
const elsewhere = address.replace('127.0.0.1', NAME);

await browse(elsewhere, async (page, complaints) => {
  const {go, press} = person(page, elsewhere, folder);
  await page.goto(elsewhere);
  await page.getByRole('heading', {level: 1, name: 'Log in'}).waitFor();
  assert.equal(await page.getByLabel('Password', {exact: true}).count(), 0, 'a password would cross the network');
  await page.getByText('A login by password needs HTTPS').waitFor();
  async function logIn(tab, secret) {
    await tab.getByLabel('Token').fill(secret);
    await press('Log in', tab);
  }
  await logIn(page, token);
  await page.getByRole('button', {name: 'Log out'}).waitFor();
  await sharesItsLogin(page, logIn, token);

  await go('topics/orders', /orders/);
  await page.locator('table.records').getByText('hello').waitFor();
  for (const name of ['Write a record', 'Delete']) {
    assert.equal(await page.getByRole('button', {name, exact: true}).count(), 0, name);
  }
  await go('queues/orders', /orders/);
  await page.getByRole('table', {name: 'Jobs'}).getByText('hello').waitFor();
  assert.equal(await page.getByRole('button', {name: /^Drop/}).count(), 0);
  // Chromium notes that this header has no effect without TLS.
  assert.deepEqual(complaints.filter(one => !one.includes('Cross-Origin-Opener-Policy')), []);
}, [`--host-resolver-rules=MAP ${NAME} 127.0.0.1`, '--no-proxy-server']);
console.log('nothing is offered that does not work');
