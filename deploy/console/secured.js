// Does the README's five minutes over HTTPS, after a login: node secured.js ADDRESS SCREENSHOTS CERTIFICATES
//
// The node is new, and shows localhost.crt of that folder. The user ann may use the topic orders and the group shipping.
import assert from 'node:assert/strict';
import {X509Certificate, createHash} from 'node:crypto';
import {mkdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {browse} from './browser.js';
import {fiveMinutes} from './five-minutes.js';
import {person} from './person.js';

const [address, folder, certificates] = process.argv.slice(2);
mkdirSync(folder, {recursive: true});

/** Makes Chromium accept the public key of this certificate, and no other that it does not trust. */
function pinning(name) {
  const key = new X509Certificate(readFileSync(join(certificates, name))).publicKey.export({type: 'spki', format: 'der'});
  return ['--ignore-certificate-errors-spki-list=' + createHash('sha256').update(key).digest('base64')];
}

assert.match(address, /^https:/);
await browse(address, page => assert.rejects(page.goto(address), /ERR_CERT_AUTHORITY_INVALID/), pinning('client.crt'));

await browse(address, async (page, complaints) => {
  const {dialog, fill, go, photo, press} = person(page, address, folder);
  async function logIn(password) {
    await page.getByLabel('User', {exact: true}).fill('ann');
    await page.getByLabel('Password', {exact: true}).fill(password);
    await press('Log in');
  }

  await page.goto(address);
  await logIn('a wrong one');
  await page.getByText('the password is wrong').waitFor();
  await logIn('two books and a lamp');
  await page.getByRole('button', {name: 'Log out'}).waitFor();
  await page.getByRole('link', {name: 'Account of ann'}).waitFor();
  await photo('secured-cluster');

  await fiveMinutes(page, address, folder);

  // The role allows no other topic.
  await go('topics', 'Topics');
  await press('Create a topic');
  await fill({Name: 'salaries'});
  await press('Show the plan', dialog);
  await dialog.getByText(/'ann' has no right to CREATE topic salaries/).waitFor();

  assert.deepEqual(complaints, []);
}, pinning('localhost.crt'));
console.log('the first five minutes work over HTTPS');
