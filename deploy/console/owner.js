// Searches, copies and sends records again, and edits settings and rights: node owner.js ADDRESS SCREENSHOTS
//
// The node is new, and masks the field iban.
import assert from 'node:assert/strict';
import {mkdirSync, readFileSync} from 'node:fs';
import {browse} from './browser.js';
import {callsTo} from './calls.js';
import {person} from './person.js';

/** @typedef {(page: import('playwright-core').Page, hands: ReturnType<typeof person>) => Promise<void>} Scene */

const [address, folder] = process.argv.slice(2);
const call = callsTo(address);
const MASKED = '{"status":"FAILED","iban":"•••","to":{"city":"Graz"}}';
mkdirSync(folder, {recursive: true});

/** @type {Scene} */
const searchBackwards = async (page, {go, press}) => {
  await call('AdminService/CreateTopic', {name: 'payments', partitions: 3});
  await call('topics/payments/records', {partition: 1, records: [{key: 'first', value: MASKED.replace('•••', 'AT61')}]});
  for (let i = 0; i < 18; i++) {
    await call('topics/payments/records', {partition: i % 3, records: Array(5000).fill({value: '{"status":"PAID"}'})});
  }
  await go('topics/payments', 'payments');
  await page.getByText('90,001 records', {exact: true}).waitFor();
  await page.getByText('Up to 89,951 older records to go.').waitFor();
  await press('Continue searching');
  await page.getByText('Up to 89,901 older records to go.').waitFor();
  assert.equal(await page.locator('.line').count(), 100);

  /** @param {string} outcome */
  const finish = async outcome => {
    const more = page.getByRole('button', {name: 'Continue searching'});
    await more.waitFor({state: 'detached'});
    while (await page.getByText(outcome).or(more).first().textContent() !== outcome) {
      await more.click();
    }
  };
  await page.getByLabel('Value contains').fill('"status": "failed"');
  await press('Search');
  await finish('1 record of 90,001 scanned.');
  await page.getByLabel('Value contains').fill('at61');
  await press('Search');
  await finish('No record was found.');
  await page.goBack();
  await finish('1 record of 90,001 scanned.');
  assert.equal(await page.getByLabel('Value contains').inputValue(), '"status": "failed"');
};

/** @type {Scene} */
const keepMasks = async (page, {act, dialog, press}) => {
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  /** @param {string} name */
  const copied = async name => {
    await press(name);
    await page.getByRole('button', {name}).getByText('Copied', {exact: true}).waitFor();
    return page.evaluate(() => navigator.clipboard.readText());
  };
  await page.getByRole('cell', {name: 'first'}).click();
  await press('Fold "to"');
  await page.getByText('"to": { 1 field }').waitFor();
  assert.equal(await copied('Copy the value'), MASKED);
  const [download] = await Promise.all([page.waitForEvent('download'), press('Download')]);
  assert.equal(JSON.parse(readFileSync(await download.path(), 'utf8')).value, MASKED);

  await page.goto(await copied('Copy a link'));
  await page.reload();
  await press('Send again');
  assert.equal(await dialog.getByLabel('Value').inputValue(), MASKED);
  await press('Show the plan', dialog);
  await dialog.getByText('The record has masked fields').waitFor();
  await act({Value: '{"status":"RETRY"}'}, /All readers of payments/, 'Write it', /partition 1, offset 30001/, 'send-again');
};

/** @type {Scene} */
const sendExactBytes = async (page, {act, go, press}) => {
  const record = {key: '', value: {base64: 'AP8Q'},
    headers: [{key: 'a:b', value: null}, {key: 'id', value: {base64: '/w=='}}, {key: 'id', value: {base64: '/g=='}}, {key: 'c', value: 'x\r\ny '}]};
  await call('AdminService/CreateTopic', {name: 'bytes', partitions: 1});
  await call('topics/bytes/records', {records: [record, {value: '['.repeat(3000) + ']'.repeat(3000)}]});
  await go('topics/bytes', 'bytes');
  await page.locator('.line').first().click();
  await page.getByText('1 item').waitFor();
  await page.getByText('00 ff 10').click();
  await press('Send again');
  await act({}, /All readers of bytes/, 'Write it', /offset 2/, 'send-bytes');
  const {records: [{key, value, headers}]} = await call('topics/bytes/search', {from: '2'});
  assert.deepEqual({key, value, headers}, record);

  // This value begins like a schema's id. A cluster without a registry searches its bytes, and says nothing of decoding.
  await call('topics/bytes/records', {records: [{value: {base64: 'AAAAAAdoaQ=='}}]});
  await page.getByLabel('Value contains').fill('hi');
  await press('Search');
  await page.getByText('1 record of 4 scanned.').waitFor();
  assert.equal(await page.getByText('not decoded').count(), 0);
};

/** @type {Scene} */
const missingThings = async (page, {go}) => {
  for (const kind of ['topics', 'groups', 'queues']) {
    await go(`${kind}/no-${kind}`, `no-${kind}`);
    await page.getByText('Not found', {exact: true}).waitFor();
    assert.equal(await page.locator('main button').count(), 0, kind);
  }
};

/** @type {Scene} */
const editRights = async (page, {act, go, photo, press}) => {
  await go('access', 'Users and rights');
  await press('Create a role');
  await act({Name: 'shop'}, /allows nothing/, 'Create it', /was created/, 'create-a-role');
  await press('Add a rule');
  await photo('rule-form');
  await act({'Applies to': 'role', Name: 'shop', Resource: 'pay*'}, 'role shop may READ topics pay*', 'Add it', /is added/, 'add-a-rule');
  await press('Grant role shop');
  await act({User: 'ann'}, /will apply to/, 'Grant it', /ann has role shop/, 'grant-a-role');
  const question = {principal: 'ann', operation: 'ACL_OPERATION_READ', resource_type: 'ACL_RESOURCE_TYPE_TOPIC', resource: 'payments'};
  assert.ok((await call('AccessService/ExplainAccess', question)).allowed);
  await photo('rights');
  await press('Revoke role shop from ann');
  await act({}, /no longer apply/, 'Revoke it', /is revoked/, 'revoke-a-role');
  assert.ok(!(await call('AccessService/ExplainAccess', question)).allowed);
  await press('Remove: role shop may read topic pay*');
  await act({}, /Rules that end/, 'Remove it', /is removed/, 'remove-a-rule');
  await page.getByRole('table', {name: 'Rules'}).waitFor({state: 'detached'});
  await press('Delete role shop');
  await act({}, /The role goes/, 'Delete it', /is deleted/, 'delete-a-role');
  await page.getByRole('table', {name: 'Roles'}).waitFor({state: 'detached'});
};

/** @type {Scene} */
const checkAccessByAddress = async (page, {photo, press}) => {
  const rule = {operation: 'ACL_OPERATION_READ', resource_type: 'ACL_RESOURCE_TYPE_TOPIC', resource: 'payments', host: '10.0.0.0/8'};
  await call('AccessService/AlterRules',
    {add: [{...rule, principal: 'inside'}, {...rule, principal: 'outside', deny: true}, {...rule, principal: 'outside', host: ''}]});
  await page.getByLabel('Name', {exact: true}).fill('payments');
  for (const [user, host, verdict] of [['inside', '10.1.2.3', 'Allowed'], ['outside', '10.1.2.3', 'Denied'], ['outside', '192.0.2.1', 'Allowed'],
    ['inside', '', 'It depends on the address'], ['nobody', '', 'Denied'], ['outside', '', 'It depends on the address']]) {
    await page.getByLabel('User', {exact: true}).fill(user);
    await page.getByLabel('From address').fill(host);
    await press('Check');
    await page.getByRole('status').getByText(verdict, {exact: true}).waitFor();
  }
  await photo('check-access');
};

/** @type {Scene} */
const findTheLastRule = async (page, {act, go, photo, press}) => {
  const rule = {operation: 'ACL_OPERATION_READ', resource_type: 'ACL_RESOURCE_TYPE_TOPIC', resource: 'payments'};
  await call('AccessService/AlterRules', {add: Array.from({length: 521}, (_, i) => ({...rule, principal: `user-${1000 + i}`}))});
  await go('topics', 'Topics');
  await go('access', 'Users and rights');
  await press('Next');
  await page.getByText('21–40 of 524').waitFor();
  await photo('many-rules');
  await page.getByLabel('Find in rules').fill('payments USER-1520');
  await press('Remove: user-1520 may read topic payments');
  await act({}, /Rules that end/, 'Remove it', /is removed/, 'remove-a-rule');
  await page.getByText('Nothing in this list matches').waitFor();
};

/** @type {Scene} */
const editSettings = async (page, {act, dialog, fill, go, photo, press}) => {
  await go('settings', 'Settings');
  await press('logging.level');
  await fill({Value: 'loud'});
  await press('Show the plan', dialog);
  await dialog.getByRole('alert').getByText('loud').waitFor();
  await act({Value: 'warn', Applies: '600s'}, /to warn for 10m/, 'Change it', /is changed/, 'change-a-setting');
  await page.getByRole('cell', {name: /^warn cluster, .* left/}).waitFor();
  await photo('settings');
  await go('cluster/1', 'Broker 1');
  await page.getByRole('link', {name: 'Its settings'}).click();
  await press('logging.level');
  await act({Value: 'error'}, /of node 1 changes from/, 'Change it', /is changed/, 'change-a-setting');
  await page.getByRole('cell', {name: 'error node'}).waitFor();
  await press('logging.level');
  await act({Value: ''}, /changes from error to warn/, 'Change it', /is changed/, 'change-a-setting');
  await page.getByRole('cell', {name: /^warn cluster/}).waitFor();

  // An emptied temporary value uncovers the permanent one.
  await call('SettingsService/AlterSettings', {set: {'disk.reserve': '512MiB'}});
  await call('SettingsService/AlterSettings', {set: {'disk.reserve': '300MiB'}, ttl: '600s'});
  await go('settings', 'Settings');
  await press('disk.reserve');
  await act({Value: ''}, /changes from 300MiB to 512MiB/, 'Change it', /is changed/, 'change-a-setting');
  await page.getByRole('cell', {name: '512MiB cluster'}).waitFor();
};

/** @type {Scene} */
const turnDark = async (page, {go}) => {
  await go('cluster', 'Cluster');
  const light = await page.locator('.chart canvas').first().elementHandle();
  await page.emulateMedia({colorScheme: 'dark'});
  await page.waitForFunction(canvas => !canvas?.isConnected && document.querySelector('.chart canvas'), light);
};

await browse(address, async (page, complaints) => {
  for (const scene of [searchBackwards, keepMasks, sendExactBytes, missingThings, editRights, checkAccessByAddress, findTheLastRule,
    editSettings, turnDark]) {
    await scene(page, person(page, address, folder));
  }
  assert.deepEqual(complaints, []);
});
console.log('records, settings and rights can be worked with');
