// Searches, follows, downloads and writes records: node records.js ADDRESS SCREENSHOTS
//
// The node is new, and has a schema registry.
import assert from 'node:assert/strict';
import {mkdirSync, readFileSync} from 'node:fs';
import {PHONE, WIDE, browse} from './browser.js';
import {callsTo} from './calls.js';
import {person} from './person.js';

/** @typedef {(page: import('playwright-core').Page, hands: ReturnType<typeof person>) => Promise<void>} Scene */

const [address, folder] = process.argv.slice(2);
const call = callsTo(address);
mkdirSync(folder, {recursive: true});

const create = (name, partitions) => call('AdminService/CreateTopic', {name, partitions, configs: {'retention.ms': '-1'}});
const newest = async topic => (await call(`topics/${topic}/search`, {max_records: 1, decode: 'json'})).records[0];
const range = length => Array.from({length}, (_, i) => i);
const keys = page => page.locator('.line td.key').allTextContents();

async function downloaded(page) {
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', {name: /^Download \w+/}).click()]);
  return readFileSync(await download.path(), 'utf8').trimEnd().split('\n').map(line => JSON.parse(line));
}

async function onBothScreens(page, photo, name) {
  await page.setViewportSize(PHONE);
  await photo(name + '-phone');
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} fits a phone`);
  await page.setViewportSize(WIDE);
  await photo(name);
}

await create('sales', 3);
for (const partition of range(3)) {
  await call('topics/sales/records', {partition, records: range(2000).filter(i => i % 3 === partition).map(i =>
    ({key: `k${i}.`, value: i % 9 < 3 && i < 1999 ? 'refund' : 'sale', timestamp: 1.7e12 + i * 1000}))});
}

/** @type {Scene} */
const downloadEveryMatch = async (page, {go, photo}) => {
  await go('topics/sales/records?value=refund', 'sales');
  const lines = await downloaded(page);
  assert.equal(lines.length, 667);
  assert.equal(new Set(lines.map(one => one.key)).size, 667);
  await page.getByText('The file has all that match: 667 records of 2,000 scanned.').waitFor();

  const more = page.getByRole('button', {name: 'Continue searching'});
  const end = page.getByText('667 records of 2,000 scanned.', {exact: true});
  while (await end.or(more).first().textContent() === 'Continue searching') {
    await more.click();
  }
  await page.getByText('The list keeps the last 500.').waitFor();

  await go('topics/sales/records?key=k1998.', 'sales');
  await page.getByText('1 record of 2,000 scanned.').waitFor();
  assert.deepEqual((await downloaded(page)).map(one => one.key), ['k1998.']);
  await onBothScreens(page, photo, 'records-downloaded');
};

/** @type {Scene} */
const saveNoPart = async (page, {go}) => {
  await go('topics/sales/records?value=sale', 'sales');
  await page.getByText(/scanned\./).waitFor();
  let saved = false;
  page.once('download', () => { saved = true; });
  await page.route('**/search', route => route.request().postDataJSON().partitions === '2'
    ? route.fulfill({status: 403, json: {error: {message: 'the right has ended'}}}) : route.continue());
  await page.getByRole('button', {name: /^Download \w+/}).click();
  await page.getByText('No file was saved: the right has ended').waitFor();
  await page.unroute('**/search');

  await page.route('**/search', route => route.abort());
  await page.getByRole('button', {name: /^Download \w+/}).click();
  await page.getByRole('button', {name: 'Stop the download'}).waitFor();
  const told = new Promise(over => { page.once('dialog', alert => alert.dismiss().then(() => over(alert.message()))); });
  await page.evaluate(() => { location.hash = '#/topics'; });
  assert.match(await told, /No file was saved/);
  await page.unroute('**/search');
  assert.equal(saved, false);
};

/** @type {Scene} */
const mergeByTime = async (page, {go, press}) => {
  await go(`topics/sales/records?from=time&at=${new Date(1.7e12 + 100000).toISOString()}`, 'sales');
  await page.getByText('50 records of 50 scanned.').waitFor();
  await press('Continue searching');
  await page.getByText('100 records of 100 scanned.').waitFor();
  assert.deepEqual(await keys(page), range(100).map(i => `k${100 + i}.`));
};

/** @type {Scene} */
const markGaps = async (page, {go, photo, press}) => {
  await create('flood', 1);
  await call('topics/flood/records', {records: [{key: 'before', value: ''}]});
  await go('topics/flood', 'flood');
  await page.getByText('1 record of 1 scanned.').waitFor();
  await press('Follow live');
  await page.getByText('before').waitFor();
  await call('topics/flood/records', {records: range(1000).map(i => ({key: `k${i}.`, value: ''}))});
  await page.getByText('k999.').waitFor();
  const gap = page.getByRole('row', {name: 'Up to 900 records skipped here.'});
  assert.match(await gap.locator('xpath=preceding-sibling::*[1]').textContent(), /k950\./);
  assert.match(await gap.locator('xpath=following-sibling::*[1]').textContent(), /k49\./);
  await press('Stop following');
  await page.getByText('101 records of 101 scanned.').waitFor();
  await gap.scrollIntoViewIfNeeded();
  await photo('records-gap');
};

/** @type {Scene} */
const linkTheOpenedRecord = async (page, {go, press}) => {
  await go('topics/sales/records?from=earliest', 'sales');
  await page.getByRole('cell', {name: 'k4.'}).click();
  assert.match(page.url(), /from=earliest&record=1-1$/);
  await page.reload();
  await page.locator('.opened').getByText('k4.').waitFor();

  // This record is not on the first page.
  await press('Continue searching');
  await page.getByRole('cell', {name: 'k70.'}).click();
  await page.reload();
  await page.locator('.opened').getByText('k70.').waitFor();
};

/** @type {Scene} */
const showLongHeaderNames = async (page, {go, photo}) => {
  await create('cities', 1);
  await call('topics/cities/records', {records: [{value: '{"city":"M\\u00fcnchen"}', headers: [{key: 'h'.repeat(300), value: 'in view'}]}]});
  await go('topics/cities/records', 'cities');
  await page.locator('.line').click();
  const {x, width} = await page.getByText('in view').boundingBox();
  assert.ok(width > WIDE.width / 2 && x + width <= WIDE.width, `the value is ${width} wide, at ${x}`);
  await onBothScreens(page, photo, 'records-long-header');
  await go('topics/cities/records?value=München', 'cities');
  await page.getByText('1 record of 1 scanned.').waitFor();
};

/** @type {Scene} */
const sendWithAnotherKey = async (page, {act, dialog, go, press}) => {
  await create('letters', 6);
  const write = async (key, value) => (await call('topics/letters/records', {records: [{key, value}]})).results[0].partition;
  assert.notEqual(await write('bob', ''), await write('ann', 'Dear Ann,\r\nhello\nand\r\nbye'));
  await go('topics/letters/records?key=ann', 'letters');
  await page.locator('.line').click();
  await press('Send again');
  const typed = (await dialog.getByLabel('Value').inputValue()).replace('Ann,', 'Bob,\nagain');
  await act({Key: 'bob', Value: typed}, /All readers of letters/, 'Write it', /Written to/, 'records-send-again');
  const {partition, value} = await newest('letters');
  assert.deepEqual({partition, value}, {partition: await write('bob', ''), value: 'Dear Bob,\r\nagain\r\nhello\nand\r\nbye'});
};

/** @type {Scene} */
const writeWithTheSchema = async (page, {act, dialog, fill, go, photo, press}) => {
  const register = (...more) => call('SchemaService/RegisterSchema', {subject: 'orders-value',
    schema: {text: JSON.stringify({type: 'record', name: 'Order', fields: [{name: 'item', type: 'string'}, ...more]})}});
  await create('orders', 1);
  await register();
  await go('topics/orders', 'orders');
  await press('Write a record');
  await act({Key: 'ann', Value: '{"item": "pen"}'}, /All readers of orders/, 'Write it', /offset 0/, 'records-encoded');
  assert.equal((await newest('orders')).decoded_value?.json, '{"item":"pen"}');

  await page.locator('.line').click();
  await press('Send again');
  assert.equal(await dialog.getByLabel('Value').inputValue(), '{"item":"pen"}');
  await fill({Value: '{"item": 5}'});
  await press('Show the plan', dialog);
  await dialog.getByText(/does not fit version 1 of orders-value/).waitFor();
  await onBothScreens(page, photo, 'records-misfit');
  await fill({Value: '{"item": "ink"}'});
  await press('Show the plan', dialog);
  await dialog.getByText(/version 1 of orders-value/).waitFor();
  await register({name: 'count', type: 'int', default: 1});
  await press('Write it', dialog);
  await act({}, /version 2 of orders-value/, 'Write it', /offset 1/, 'records-new-version');
  assert.equal((await newest('orders')).decoded_value.json, '{"item":"ink","count":1}');

  await press('Write a record');
  await act({Key: 'ann', 'Write as': 'tombstone'}, /tombstone/, 'Write it', /offset 2/, 'records-tombstone');
  assert.equal((await newest('orders')).value, null);
};

/** @type {Scene} */
const keepTheProtobufMessage = async (page, {act, go, press}) => {
  await create('events', 1);
  const {version: {id}} = await call('SchemaService/RegisterSchema', {subject: 'events-value', schema: {type: 'SCHEMA_TYPE_PROTOBUF',
    text: 'syntax = "proto3"; message Paid { string item = 1; } message Refunded { string item = 1; }'}});
  await call('topics/events/records', {records: [{value: {base64: Buffer.from([0, 0, 0, 0, id, 2, 2]).toString('base64')}}]});
  await go('topics/events', 'events');
  await page.locator('.line').click();
  await press('Send again');
  await act({Value: '{"item": "pen"}'}, /, as Refunded/, 'Write it', /offset 1/, 'records-protobuf');
  assert.deepEqual((await newest('events')).decoded_value, {schema_id: id, message: 'Refunded', json: '{"item":"pen"}'});
};

await browse(address, async (page, complaints) => {
  for (const scene of [downloadEveryMatch, saveNoPart, mergeByTime, markGaps, linkTheOpenedRecord, showLongHeaderNames,
    sendWithAnotherKey, writeWithTheSchema, keepTheProtobufMessage]) {
    await page.goto('about:blank');
    await scene(page, person(page, address, folder)).catch(error => complaints.push(`${scene.name}: ${error.message}`));
  }
  assert.deepEqual(complaints, []);
});
console.log('records are whole, and written as they are shown');
