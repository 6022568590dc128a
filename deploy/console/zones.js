// Reads and enters times far from UTC: node zones.js ADDRESS SCREENSHOTS
//
// The node is new.
import assert from 'node:assert/strict';
import {mkdirSync} from 'node:fs';
import {browse} from './browser.js';
import {callsTo} from './calls.js';
import {person} from './person.js';

const [address, folder] = process.argv.slice(2);
const call = callsTo(address);
mkdirSync(folder, {recursive: true});

await call('AdminService/CreateTopic', {name: 'seasons', partitions: 1, configs: {'retention.ms': '-1'}});
await call('topics/seasons/records', {records: ['2025-01-15T02:00:00.250Z', '2025-07-15T12:00:00Z'].map(timestamp => ({timestamp, value: 'x'}))});

await browse(address, async (page, complaints) => {
  const {dialog, fill, go, photo, press} = person(page, address, folder);

  // Each time has the offset of its own season.
  await go('topics/seasons', 'seasons');
  const winter = page.getByRole('button', {name: '2025-01-14 22:30:00.250 UTC-3:30'});
  await winter.waitFor();
  await page.getByRole('button', {name: '2025-07-15 09:30:00.000 UTC-2:30'}).waitFor();

  await page.getByLabel('Show from').selectOption('time');
  await page.getByLabel(/^Time \(UTC-[23]:30\)$/).fill('2025-07-15T09:29:59');
  await press('Search');
  await winter.waitFor({state: 'detached'});
  assert.match(decodeURIComponent(page.url()), /at=2025-07-15T11:59:59.000Z/);
  await page.reload();
  assert.equal(await page.getByLabel('Time (UTC-2:30)').inputValue(), '2025-07-15T09:29:59');
  await page.getByText('1 record of 1 scanned').waitFor();
  await photo('zone-records');

  await go('groups', 'Groups');
  await press('Create a group');
  await fill({Name: 'late', Topic: 'seasons', 'Go to': 'time'});
  await dialog.getByLabel(/^Time \(/).fill('2025-01-14T22:30:01');
  await dialog.getByLabel('Time (UTC-3:30)').waitFor();
  await press('Show the plan', dialog);
  await dialog.getByRole('row', {name: 'seasons-0 – 1'}).waitFor();
  await press('Cancel', dialog);

  await go('cluster', 'Cluster');
  await page.getByRole('figure', {name: 'Traffic'}).getByText(/times in UTC-[23]:30/).waitFor();
  await page.route('**/v1/**', route => route.abort());
  await page.getByText(/from before [\d-]+ [\d:]+ UTC-[23]:30\./).waitFor();
  await photo('zone-outage');

  assert.deepEqual(complaints, []);
}, [], 'America/St_Johns');
console.log('times name their zone');
