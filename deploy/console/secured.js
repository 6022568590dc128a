// Does the README's five minutes over HTTPS, after a login: node secured.js ADDRESS SCREENSHOTS CERTIFICATE
//
// The node is new, and the address shows that certificate. The user ann may use the topic orders and the group shipping.
import assert from 'node:assert/strict';
import {mkdirSync} from 'node:fs';
import {browse, trusting} from './browser.js';
import {fiveMinutes} from './five-minutes.js';
import {person} from './person.js';
import {sharesItsLogin} from './tabs.js';

const [address, folder, certificate] = process.argv.slice(2);
mkdirSync(folder, {recursive: true});

assert.match(address, /^https:/);
await browse(address, page => assert.rejects(page.goto(address), /ERR_CERT_AUTHORITY_INVALID/));

await browse(address, async (page, complaints) => {
  const {dialog, fill, go, photo, press} = person(page, address, folder);
  async function logIn(tab, password) {
    await tab.getByLabel('User', {exact: true}).fill('ann');
    await tab.getByLabel('Password', {exact: true}).fill(password);
    await press('Log in', tab);
  }

  await page.goto(address);
  await logIn(page, 'a wrong one');
  await page.getByText('the password is wrong').waitFor();
  await logIn(page, 'two books and a lamp');
  await page.getByRole('button', {name: 'Log out'}).waitFor();
  await page.getByRole('link', {name: 'Account of ann'}).waitFor();
  await photo('secured-cluster');
  await sharesItsLogin(page, logIn, 'two books and a lamp');

  await fiveMinutes(page, address, folder);

  // The role allows no other topic.
  await go('topics', 'Topics');
  await press('Create a topic');
  await fill({Name: 'salaries'});
  await press('Show the plan', dialog);
  await dialog.getByText(/'ann' has no right to CREATE topic salaries/).waitFor();

  assert.deepEqual(complaints, []);
}, trusting(certificate));
console.log('the first five minutes work over HTTPS');
