// Reads records that have schemas, and compares versions: node schemas.js ADDRESS SCREENSHOTS
//
// The node is new, has a registry, and masks the field `iban`.
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {browse, PHONE} from './browser.js';
import {callsTo} from './calls.js';
import {person} from './person.js';

const [address, folder] = process.argv.slice(2);
const call = callsTo(address);

const MARKUP = '<img src=x onerror=alert(1)>';
/** The largest long, and the strings `Graz` and `AT61`, in Avro. */
const [LONG, GRAZ, AT61] = ['feffffffffffffffff01', '084772617a', '0841543631'];

const register = async (subject, schema) => (await call('SchemaService/RegisterSchema', {subject, schema})).version.id;
const order = (...more) => ({text: `{"type":"record","name":"Order","doc":"${MARKUP}","fields":[`
  + ['{"name":"id","type":"long"}', '{"name":"city","type":"string"}', ...more].join() + ']}'});
const framed = (id, hex) => ({base64: Buffer.from('00' + id.toString(16).padStart(8, '0') + hex, 'hex').toString('base64')});

const first = await register('orders-value', order());
const second = await register('orders-value',
  order('{"name":"iban","type":"string","default":""}', '{"name":"cents","type":"long","default":9007199254740993}'));
await register('shop/money', {type: 'SCHEMA_TYPE_PROTOBUF', text: 'syntax = "proto3"; message Money { int64 cents = 1; }'});
await register('prices-value', {type: 'SCHEMA_TYPE_PROTOBUF', references: [{name: 'money.proto', subject: 'shop/money', version: 1}],
  text: 'syntax = "proto3"; import "money.proto"; message Price { Money net = 1; }'});
await call('AdminService/CreateTopic', {name: 'orders', partitions: 1});
const values = [framed(first, LONG + GRAZ), framed(second, '02' + GRAZ + AT61 + '54'), framed(4711, 'ff')];
await call('topics/orders/records', {records: values.map(value => ({value}))});

await browse(address, async (page, complaints) => {
  const {go, photo, press} = person(page, address, folder);
  const open = text => page.locator('tr.line', {hasText: text}).getByRole('button').click();
  const fitsThePage = () => page.evaluate(() => document.documentElement.scrollWidth <= innerWidth);

  await go('topics/orders', /orders/);
  await open('not decoded');
  await page.getByText(/Not decoded with schema 4711: .*4711/).waitFor();
  await page.getByText('The raw bytes are hidden').waitFor();
  assert.doesNotMatch(await page.content(), /00 00 00 12 67 ff/);
  await open('"iban":"•••"');
  await page.getByText(/Decoded with.*The raw bytes are hidden/).waitFor();
  assert.doesNotMatch(await page.content(), /AT61|41 54 36 31/);
  await open('9223372036854775807');
  await page.getByText('"id": 9223372036854775807').waitFor();
  await photo('decoded-records');

  // A download has only the fields that `produce` reads.
  const [download] = await Promise.all([page.waitForEvent('download'), press('Download')]);
  const saved = JSON.parse(readFileSync(await download.path(), 'utf8'));
  assert.deepEqual(Object.keys(saved), ['offset', 'timestamp', 'key', 'value', 'headers', 'partition']);
  assert.deepEqual(saved.value, values[0]);

  await page.getByLabel('Value contains').fill('"cents": 42');
  await press('Search');
  await page.getByText('1 record of 3 scanned.').waitFor();
  await page.getByText('the search may miss them').waitFor();
  await open('"cents":42');
  await page.getByRole('link', {name: `schema ${second}`}).click();
  await page.getByRole('link', {name: 'Version 2 of orders-value'}).click();
  await page.getByText('2 lines added and 0 removed, compared with version 1.').waitFor();
  assert.match(await page.locator('.schema .good').textContent(), /^\+ .*"iban".*\n\+ .*"default": 9007199254740993}$/);
  await page.locator('.schema').getByText(MARKUP).waitFor();
  assert.equal(await page.locator('main img').count(), 0);
  await photo('schema');
  await page.getByRole('link', {name: 'Version 1 of orders-value'}).click();
  await page.getByRole('heading', {name: 'Version 1'}).waitFor();
  await page.getByLabel('Compare with').selectOption('2');
  await page.getByText('0 lines added and 2 removed, compared with version 2.').waitFor();

  await press('Light or dark');
  await page.setViewportSize(PHONE);
  assert.ok(await fitsThePage(), 'a subject is too wide');
  await photo('phone-schema');

  await page.locator('main').focus();
  await page.keyboard.type('gm');
  await page.getByRole('link', {name: 'shop/money', exact: true}).waitFor();
  assert.ok(await fitsThePage(), 'the subjects are too wide');
  await photo('phone-schemas');
  await page.keyboard.type('/ICES');
  await page.getByRole('link', {name: 'shop/money', exact: true}).waitFor({state: 'detached'});
  await page.getByRole('link', {name: 'prices-value', exact: true}).press('Enter');
  await page.getByRole('link', {name: 'shop/money, version 1'}).click();
  await page.getByText('int64 cents = 1;').waitFor();

  await call('SchemaService/DeleteSchemas', {subject: 'prices-value', whole_subject: true});
  await go('schemas', /^Schemas$/);
  await page.getByRole('link', {name: 'shop/money', exact: true}).waitFor();
  assert.equal(await page.getByText('prices-value').count(), 0);
  await press('Show deleted');
  await page.getByRole('row', {name: /prices-value.*deleted/}).waitFor();
  assert.deepEqual(complaints, []);
});
console.log('records and schemas are readable');
