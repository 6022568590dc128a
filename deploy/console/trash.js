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

/** A plan that has become stale is replaced, and a confirmed action can no longer be cancelled. */
async function staleAndRunningActions(page) {
  const {dialog, fill, go, photo, press} = person(page, address, folder);
  const write = count => call('topics/busy/records', {records: Array.from({length: count}, () => ({value: 'x'}))});
  await call('AdminService/CreateTopic', {name: 'busy', partitions: 1});
  await write(5);
  await go('topics/busy', 'busy');
  await press('Delete');
  await dialog.waitFor();
  await page.goBack();
  await dialog.waitFor({state: 'detached'});

  await go('topics/busy', 'busy');
  await press('Delete');
  await fill({'Name of the topic': 'busy'});
  for (let presses = 0; presses < 3; presses++) {
    await page.keyboard.press('Escape');
  }
  await press('Show the plan', dialog);
  await dialog.getByText('This deletes 5 records').waitFor();
  await write(300);
  await press('Delete it', dialog);
  await dialog.getByText('Nothing was done').waitFor();
  await dialog.getByText(/This deletes 305 records.*is being written/).waitFor();
  await photo('stale-plan');
  await page.setViewportSize(PHONE);
  await photo('stale-plan-phone');
  await page.setViewportSize(WIDE);

  await write(1);
  const held = Promise.withResolvers();
  await page.route('**/ConfirmChange', route => held.resolve(route));
  await press('Delete it', dialog);
  const route = await held.promise;
  await dialog.getByRole('button', {name: 'Cancel', disabled: true}).waitFor();
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
  await route.continue();
  await dialog.getByText('busy is deleted.').waitFor();
  await press('Close', dialog);
}

/** A restore that outlasts a call goes on with the next one, unless its plan then says something new. */
async function slowRestores(page) {
  const {act, dialog, press} = person(page, address, folder);
  const timeOut = route => route.fulfill({status: 504, json: {error: {message: 'too slow'}}});
  const steps = [timeOut, timeOut,
    route => route.continue({postData: {terms: {...route.request().postDataJSON().terms, facts: 'before its first step'}}})];
  await page.route('**/ConfirmChange', route => steps.length > 0 ? steps.shift()(route) : route.continue());
  await press('Restore orders');
  await act({}, /gets up to 2 records/, 'Restore it', /orders is restored/, 'restore-a-topic');
  assert.equal(steps.length, 0);

  steps.push(route => call('AdminService/CreateTopic', {name: 'clicks', partitions: 1}).then(() => timeOut(route)));
  await press('Restore clicks');
  await press('Show the plan', dialog);
  await press('Restore it', dialog);
  await dialog.getByText('It has stopped').waitFor();
  await dialog.getByText('Topic clicks.restored gets').waitFor();
  await press('Cancel', dialog);
}

/** However many ids there are, the page reloads a part of them, says so, and still has the open transactions. */
async function endlessTransactions(page) {
  const ids = Array.from({length: 1000}, (_, at) => ({transactional_id: `idle-${at}`, state: 'TRANSACTION_STATE_COMMITTED'}));
  await page.route('**/ListTransactions', route => route.fulfill({json: route.request().postDataJSON().states
    ? {transactions: [{transactional_id: 'stuck', state: 'TRANSACTION_STATE_OPEN'}]} : {transactions: ids, next_page_token: 'more'}}));
  const {go, photo} = person(page, address, folder);
  await go('transactions', 'Transactions');
  await page.getByText('only the first of the other ids').waitFor();
  await page.getByRole('row', {name: /^stuck open/}).waitFor();
  await photo('endless-transactions');
}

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
  await remove('orders', {}, /The trash keeps them for up to 1d/, /is deleted/);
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

  await slowRestores(page);

  await press('Erase drafts');
  await act({}, /1 entry is erased/, 'Erase it', /1 entry was erased/, 'erase-an-entry');
  await press('Empty the trash');
  await act({}, 'clicks', 'Erase all', /1 entry was erased/, 'empty-the-trash');
  await page.getByText('The trash is empty.').waitFor();

  await staleAndRunningActions(page);
  await endlessTransactions(page);

  await go('topics/orders', 'orders');
  await page.getByText('second of orders').waitFor();
  assert.deepEqual(complaints.filter(one => !/status of 504/.test(one)), []);
});
console.log('deletions are undone');
