// Looks at the archive of a node that has the archived topic "archived", and one without a backup:
// node archive.js ADDRESS
import assert from 'node:assert/strict';
import {browse} from './browser.js';

const [address] = process.argv.slice(2);

await browse(address, async (page, complaints) => {
  await page.goto(address);
  const row = page.getByRole('table', {name: 'Archive'}).getByRole('row', {name: /archived ok [\d.]+ KiB/});
  await page.getByText('a restore would lack all records of 1 topic without a backup').waitFor();
  await row.getByRole('link').click();
  await page.getByRole('heading', {level: 1, name: /archived/}).waitFor();
  await page.locator('table.records').getByText('1000', {exact: true}).first().waitFor();
  assert.deepEqual(complaints, []);
});
console.log('the archive is shown');
