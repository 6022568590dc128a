// Deletes topics, undoes that, and erases them: node trash.js ADDRESS SCREENSHOTS
//
// The address is the one that `weirlog dev` prints; the node is new.
import assert from 'node:assert/strict';
import {mkdirSync} from 'node:fs';
import {browse, PHONE, WIDE} from './browser.js';
import {callsTo} from './calls.js';
import {person} from './person.js';

const [address, folder] = process.argv.slice(2);
mkdirSync(folder, {recursive: true});
const call = callsTo(address);

await browse(address, async (page, complaints) => {
  const {act, go, photo, press} = person(page, address, folder);
  const remove = async (name, fields, plan, done) => {
    await go(`topics/${name}`, name);
    await press('Delete');
    await act({'Name of the topic': name, ...fields}, plan, 'Delete it', done, `delete-${name}`);
  };

  await go('trash', 'Trash');
  await page.getByText('It keeps deleted topics and records for 1 d.').waitFor();
  for (const name of ['orders', 'drafts', 'clicks', 'secrets']) {
    await call('AdminService/CreateTopic', {name, partitions: 1});
    await call(`topics/${name}/records`, {records: [{value: `first of ${name}`}, {value: `second of ${name}`}]});
  }
  await remove('orders', {}, /The trash keeps them for up to 1 d/, /is deleted/);
  await remove('secrets', {Undo: 'erase'}, /cannot be undone/, /is erased/);
  await call('AdminService/DeleteTopic', {name: 'drafts'});
  await call('AdminService/DeleteTopic', {name: 'clicks'});

  await go('trash', 'Trash');
  await page.getByRole('row', {name: /^clicks topic 2 .*complete/}).waitFor();
  await page.getByRole('row', {name: /^orders topic 2 .*complete/}).waitFor();
  assert.equal(await page.getByRole('row', {name: /secrets/}).count(), 0);
  await photo('trash');
  await page.setViewportSize(PHONE);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'the trash is too wide');
  await page.setViewportSize(WIDE);

  // A restore that outlasts a call goes on with the next one.
  let timeouts = 0;
  await page.route('**/RestoreTrash', route => route.request().postDataJSON().validate_only || timeouts++ > 0
    ? route.continue()
    : route.fulfill({status: 504, contentType: 'application/json', body: JSON.stringify({error: {message: 'too slow'}})}));
  await press('Restore orders');
  await act({}, /gets up to 2 records/, 'Restore it', /orders is restored/, 'restore-a-topic');
  assert.equal(timeouts, 2);

  await press('Erase drafts');
  await act({}, /1 entry is erased/, 'Erase it', /1 entry was erased/, 'erase-an-entry');
  await press('Empty the trash');
  await act({}, 'clicks', 'Erase all', /1 entry was erased/, 'empty-the-trash');
  await page.getByText('The trash is empty.').waitFor();

  await go('topics/orders', 'orders');
  await page.getByText('second of orders').waitFor();
  assert.deepEqual(complaints.filter(one => !/status of 504/.test(one)), []);
});
console.log('deletions are undone');
