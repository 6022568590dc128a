// Prints the values of the topic orders as the console shows them, oldest first: node restored.js ADDRESS
import assert from 'node:assert/strict';
import {browse} from './browser.js';

const [address] = process.argv.slice(2);

await browse(address, async (page, complaints) => {
  await page.goto(`${address}console/#/topics/orders/records?from=earliest`);
  await page.getByText(/records of \d+ scanned\./).waitFor();
  const values = await page.locator('table.records td.value').allTextContents();
  await page.locator('table.records button').last().click();
  await page.getByRole('link', {name: /^schema \d+$/}).click();
  await page.getByRole('link', {name: 'Version 2 of orders-value'}).click();
  await page.getByText('1 line added and 0 removed, compared with version 1.').waitFor();
  assert.deepEqual(complaints, []);
  console.log(values.join(' '));
});
