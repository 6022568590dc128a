// Does what the README's five minutes do, in a browser: node minutes.js ADDRESS SCREENSHOTS
//
// The address is the one that `weirlog dev` prints; the node is new.
import assert from 'node:assert/strict';
import {mkdirSync} from 'node:fs';
import {browse} from './browser.js';
import {person} from './person.js';

const [address, folder] = process.argv.slice(2);
mkdirSync(folder, {recursive: true});

await browse(address, async (page, complaints) => {
  const {act, press} = person(page, address, folder);
  const open = name => page.getByRole('link', {name, exact: true}).click();

  await page.goto(address);
  await page.getByText('Healthy').waitFor();

  // topic create orders -p 3
  await open('Topics');
  await press('Create a topic');
  await act({Name: 'orders', Partitions: '3'}, /is created with 3 partitions/, 'Create it', /orders was created/, 'minutes-create');
  await open('orders');

  // produce orders --key-separator :
  for (const [key, value] of [['ann', 'two books'], ['bob', 'a lamp'], ['ann', 'one more book']]) {
    await press('Write a record');
    await act({Key: key, Value: value}, /All readers of orders/, 'Write it', /Written to partition/, 'minutes-write');
  }

  // consume orders --from earliest --print partition,offset,key,value
  await page.getByLabel('Show from').selectOption('earliest');
  await press('Search');
  const rows = page.locator('table.records tbody tr');
  await rows.nth(2).waitFor();
  const records = (await rows.evaluateAll(all => all.map(row => [...row.cells].slice(1).map(cell => cell.textContent))))
    .map(([partition, offset, key, value]) => ({partition, offset, key, value}));
  assert.deepEqual(records.map(one => `${one.key}:${one.value}`), ['ann:two books', 'bob:a lamp', 'ann:one more book']);
  assert.equal(records[0].partition, records[2].partition, 'records with the same key keep their order');
  assert.ok(Number(records[0].offset) < Number(records[2].offset));

  // The group shipping begins at the first record, and remembers how far it has read.
  await open('Groups');
  await press('Create a group');
  await act({Name: 'shipping', Topic: 'orders'}, '3 partitions', 'Create it', /shipping was created/, 'minutes-group');
  await open('shipping');
  await page.getByText('3 records behind').waitFor();
  await press('Seek');
  await act({'Go to': 'latest'}, '3 partitions', 'Seek', /3 partitions moved/, 'minutes-seek');
  await page.getByText('0 records behind').waitFor();

  assert.deepEqual(complaints, []);
});
console.log('the first five minutes work');
