// Saves the records of the topic orders as FOLDER/orders.jsonl, and prints its retention: node download.js ADDRESS FOLDER
import {browse} from './browser.js';
import {person} from './person.js';

const [address, folder] = process.argv.slice(2);

await browse(address, async page => {
  const {go, press} = person(page, address, folder);
  await go('topics/orders', /orders/);
  const [download] = await Promise.all([page.waitForEvent('download'), press('Download all')]);
  await download.saveAs(`${folder}/orders.jsonl`);

  await go('topics/orders/configs', /orders/);
  /** @param {string} name */
  const shown = name => page.getByRole('row').filter({has: page.getByRole('button', {name, exact: true})})
    .locator('td:has(code)').textContent();
  console.log((await Promise.all(['retention.ms', 'segment.bytes', 'retention.bytes'].map(shown))).join('; '));
});
