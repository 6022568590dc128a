// Downloads the matches among 200,000 records while a leader is killed: node long-download.js ADDRESS PID
//
// The cluster is new and has three brokers. The address is that of broker 1, and the process that of broker 3.
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {browse} from './browser.js';
import {callsTo} from './calls.js';

const [address, pid] = process.argv.slice(2);
const call = callsTo(address);
const [RECORDS, BATCH] = [200000, 5000];
const REPLICAS = [[1, 2, 3], [3, 1, 2], [2, 3, 1], [3, 2, 1]];

await call('AdminService/CreateTopic', {name: 'sales', replicas: REPLICAS.map(ids => ({broker_ids: ids}))});
const wanted = REPLICAS.map(() => []);
for (let batch = 0; batch < RECORDS / BATCH; batch++) {
  const partition = batch % REPLICAS.length;
  const records = Array.from({length: BATCH}, (_, i) => batch * BATCH + i)
    .map(i => ({key: `k${i}`, value: JSON.stringify({id: i, kind: i % 7 < 2 ? 'refund' : 'sale'})}));
  await call('topics/sales/records', {partition, records});
  wanted[partition].push(...records.filter(one => one.value.includes('refund')));
}
const leader = async () => (await call('AdminService/DescribeTopic', {name: 'sales'})).topic.partitions[1].leader.broker_id;

await browse(address, async page => {
  await page.goto(`${address}console/#/topics/sales/records?value=refund`);
  await page.getByText(/scanned\./).waitFor();
  assert.equal(await leader(), 3);

  // The leader dies in the middle of its partition. A record that comes after the click is not part of the result.
  let killed = false;
  await page.route('**/search', async route => {
    if (!killed && route.request().postDataJSON().next?.startsWith('1:')) {
      killed = true;
      await page.getByText(/Downloading: [\d,]+ records of [\d,]+ scanned, in partition 2 of 4/).waitFor();
      await call('topics/sales/records', {partition: 2, records: [{value: 'a late refund'}]});
      process.kill(Number(pid), 'SIGKILL');
    }
    await route.continue();
  });
  const begun = Date.now();
  const [download] = await Promise.all([page.waitForEvent('download', {timeout: 240000}),
    page.getByRole('button', {name: 'Download all'}).click()]);
  const lines = readFileSync(await download.path(), 'utf8').trimEnd().split('\n').map(line => JSON.parse(line));
  console.log(`${lines.length} matches in ${Date.now() - begun} ms`);
  assert.deepEqual(lines.map(({key, value}) => ({key, value})), wanted.flat());
  assert.notEqual(await leader(), 3);
});
console.log('the file has exactly the matches');
