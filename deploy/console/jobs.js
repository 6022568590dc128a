// Looks through the jobs of a queue, and drops one: node jobs.js ADDRESS SCREENSHOTS
//
// The node is new, and masks the field iban.
import assert from 'node:assert/strict';
import {mkdirSync} from 'node:fs';
import {browse, PHONE, WIDE} from './browser.js';
import {callsTo} from './calls.js';
import {person} from './person.js';

const [address, folder] = process.argv.slice(2);
const call = callsTo(address);
const MARKUP = '<img src=x onerror=alert(1)>';
const REASON = `${MARKUP} the bank has refused the transfer, because the account of the customer was closed last week`;
mkdirSync(folder, {recursive: true});

/** @type {(queue: string, values: string[], outcomes: object[]) => Promise<void>} The job after the settled ones stays leased. */
async function work(queue, values, outcomes) {
  await call('AdminService/CreateTopic', {name: queue, partitions: 2});
  await call('QueueService/CreateQueue', {queue, settings: {dead_topic: 'dead', lease: '600s'}});
  await call(`topics/${queue}/records`, {partition: 0, records: values.map(value => ({key: 'ann', value}))});
  for (const outcome of [...outcomes, undefined]) {
    const {jobs: [{receipt}]} = await call(`queues/${queue}/take`, {max_jobs: 1});
    if (outcome) {
      await call(`queues/${queue}/settle`, {settlements: [{receipt, ...outcome}]});
    }
  }
}

await call('AdminService/CreateTopic', {name: 'dead', partitions: 1});
await work('pay-more', ['of another queue', 'held'], [{outcome: 'bury'}]);
await work('pay', ['finished', 'hopeless', '{"iban":"AT61"}', MARKUP, ...Array.from({length: 20}, (_, i) => `bill ${i + 4}`)],
  [{outcome: 'done'}, {outcome: 'bury', reason: REASON}, {outcome: 'retry', duration: '1h'}]);
await call('topics/pay/records', {partition: 1, records: [{value: 'the last bill'}]});
await call('queues/pay/put', {records: [{value: 'reminder'}], delay: '1h'});

await browse(address, async (page, complaints) => {
  const {act, dialog, fill, go, photo, press} = person(page, address, folder);
  const rows = page.getByRole('table', {name: 'Jobs'}).locator('tbody tr');
  /** @param {string | RegExp} name */
  const row = name => page.getByRole('table', {name: 'Jobs'}).getByRole('row', {name});
  /** @type {(state: string, name: string | RegExp) => Promise<void>} */
  async function only(state, name) {
    await page.getByLabel('State of the jobs').selectOption(state);
    await rows.nth(1).waitFor({state: 'detached'});
    await row(name).waitFor();
    assert.equal(await rows.count(), 1, state);
  }

  await go('queues/pay', 'pay');
  await row(/^pay-0@21 ready 0 ann bill 21/).waitFor();
  await row(/^pay-0@2 waiting until [\d-]+ [\d:]+ UTC 1 ann {"iban":"•••"}/).waitFor();
  await row(/^pay-0@3 leased .*1 ann <img src=x/).waitFor();
  await page.getByText('Not listed until due: 1 delayed job.').waitFor();
  assert.equal(await rows.count(), 20);
  assert.doesNotMatch(await page.content(), /AT61/);
  await rows.last().scrollIntoViewIfNeeded();
  await page.screenshot({path: `${folder}/jobs.png`, fullPage: true});
  await page.setViewportSize(PHONE);
  await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth);
  await page.screenshot({path: `${folder}/phone-jobs.png`, fullPage: true});
  await page.setViewportSize(WIDE);

  // Pages continue across partitions, and a job that no worker has had can be dropped.
  await press('Next');
  await row('pay-1@0 ready 0 null the last bill').waitFor();
  await press('Drop pay-0@23');
  await act({}, /pay-0@23 counts as gone/, 'Drop it', /pay-0@23 is dropped/, 'drop-a-job');
  await row('pay-0@23').waitFor({state: 'detached'});
  assert.deepEqual(await rows.getByRole('link').allTextContents(), ['pay-0@22', 'pay-1@0']);
  await page.getByText('1 gone (operator 1)').waitFor();
  await press('Previous');
  await row('bill 21').waitFor();

  await only('leased', 'pay-0@3');
  await only('waiting', 'pay-0@2');
  await press('Retry pay-0@2');
  await act({}, /becomes ready/, 'Retry', /pay-0@2 is ready/, 'retry-a-job');
  await page.getByText('There are no waiting jobs.').waitFor();

  // The dead topic is shared. A kick turns a letter into a job again.
  await only('dead', `dead buried: ${REASON} 1 ann hopeless`);
  assert.equal(await page.locator('main img').count(), 0);
  await rows.first().scrollIntoViewIfNeeded();
  await photo('dead-jobs');
  await page.setViewportSize(PHONE);
  await row('dead buried').getByText(REASON).waitFor();
  assert.ok(await page.locator('td.reason').evaluate(cell => cell.scrollWidth <= cell.clientWidth), 'the reason is whole');
  await page.screenshot({path: `${folder}/phone-dead-jobs.png`, fullPage: true});
  await page.setViewportSize(WIDE);
  await rows.getByRole('link').click();
  await press('Send again');
  await act({}, /Workers get dead-0@\d+ again/, 'Kick it', /1 job kicked/, 'kick');
  await go('queues/pay', 'pay');
  await page.getByLabel('State of the jobs').selectOption('dead');
  await page.getByText('There are no dead jobs.').waitFor();
  await page.getByLabel('State of the jobs').selectOption('ready');
  await row(/^dead-0@\d+ ready 0 ann hopeless/).waitFor();
  await page.getByRole('link', {name: 'pay-0@4', exact: true}).click();
  await page.locator('.opened').getByText('bill 4').waitFor();

  await go('queues/pay-more', 'pay-more');
  await press('Put a job');
  await act({Value: 'by hand'}, /All readers of pay-more/, 'Write it', /Written to/, 'put-a-job');
  await row(/ready 0 null by hand/).waitFor();

  // One field changes one setting, and the plan refuses what the creation would.
  await go('queues', 'Queues');
  await press('Create a queue');
  await fill({Name: 'post', Lease: '13h'});
  await press('Show the plan', dialog);
  await dialog.getByText('to 12h, not 13h').waitFor();
  await act({Lease: '', Attempts: '7'}, '7 attempts or 5 crashes', 'Create it', /post was created/, 'create-a-queue');
  await go('queues/post', 'post');
  await page.getByText('Crash limit 5').waitFor();
  await page.getByText(/^Backoff 1 s to (1 min|60 s)$/).waitFor();

  // A group's stuck record is skipped, and an existing group is not created again.
  await call('AdminService/CreateTopic', {name: 'bills', partitions: 1});
  await call('topics/bills/records', {records: Array.from({length: 1300}, () => ({value: 'bill'}))});
  const audit = {Name: 'audit', Topic: 'bills', 'Go to': 'offset'};
  await go('groups', 'Groups');
  await press('Create a group');
  await fill(audit);
  await dialog.getByLabel('Offset', {exact: true}).fill('1,235');
  await act({}, '1,235', 'Create it', /audit was created/, 'create-a-group');
  await press('Create a group');
  await fill({...audit, 'Go to': 'earliest'});
  await press('Show the plan', dialog);
  await dialog.getByText(/already exists/).waitFor();
  await press('Cancel', dialog);
  await go('groups/audit', 'audit');
  await page.getByText('65 records behind').waitFor();
  await photo('stuck-group');
  await press('Skip the next record of bills-0');
  await act({}, 'The group skips 1 record', 'Skip it', /1 partition moved/, 'skip-a-record');
  await page.setViewportSize(PHONE);
  await page.getByRole('link', {name: 'Open record 1236 of bills-0'}).click();
  await page.locator('.opened').waitFor();
  await photo('phone-stuck-record');
  await press('Skip this record');
  await act({}, '1,237', 'Skip it', /1 partition moved/, 'phone-skip-a-record');
  await page.setViewportSize(WIDE);

  // A port that serves no records still lists the jobs.
  const offered = await (await fetch(`${address}v1/`)).json();
  await page.route('**/v1/', route => route.fulfill({json: {...offered, records: false}}));
  await go('queues/pay', 'pay');
  await page.reload();
  await row(/^pay-0@4 ready 0/).waitFor();
  assert.doesNotMatch(await page.content(), /bill 4/);

  assert.deepEqual(complaints, []);
});
console.log('jobs are listed');
