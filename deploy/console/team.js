// An administrator sets up a team, and its member works: node team.js ADDRESS SCREENSHOTS CERTIFICATE TOKEN
//
// The node is new, demands logins and has a registry. The token is a super user's. Only the browser calls the node.
import assert from 'node:assert/strict';
import {mkdirSync} from 'node:fs';
import {browse, PHONE, trusting, WIDE} from './browser.js';
import {person} from './person.js';

/** @typedef {(page: import('playwright-core').Page, hands: ReturnType<typeof person>) => Promise<void>} Scene */

const [address, folder, certificate, adminToken] = process.argv.slice(2);
const MARKUP = '<img src=x onerror=alert(1)>';
const [FIRST_PASSWORD, PASSWORD] = ['two books and a lämp', 'one more book'];
mkdirSync(folder, {recursive: true});

/** @param {...string} more fields */
const order = (...more) => `{"type":"record","name":"Order","fields":[${['{"name":"id","type":"long"}', ...more].join()}]}`;

/** @type {(page: import('playwright-core').Page, path: string, request: object, token?: string) => Promise<any>} */
const call = (page, path, request, token = adminToken) => page.evaluate(async ([url, body, secret]) => {
  const answer = await fetch(url, {method: 'POST', body, headers: {'Content-Type': 'application/json', Authorization: `Bearer ${secret}`}});
  if (!answer.ok) {
    throw new Error(await answer.text());
  }
  return answer.json();
}, ['../v1/' + path, JSON.stringify(request), token]);

/** @type {(page: import('playwright-core').Page, fields: Record<string, string>, user: string) => Promise<void>} */
async function logIn(page, fields, user) {
  for (const [title, value] of Object.entries(fields)) {
    await page.getByLabel(title, {exact: true}).fill(value);
  }
  await page.getByRole('button', {name: 'Log in'}).click();
  await page.getByRole('link', {name: `Account of ${user}`}).waitFor();
}

/** @type {(page: import('playwright-core').Page, ...names: string[]) => Promise<void>} */
async function assertNotOffered(page, ...names) {
  await page.locator('.loading').first().waitFor({state: 'detached'});
  const offered = await page.locator('main button').allTextContents();
  assert.deepEqual(names.filter(name => offered.includes(name)), [], page.url());
}

/** @type {(hands: ReturnType<typeof person>, fields: Record<string, string>) => Promise<string>} */
async function createToken({dialog, fill, photo, press}, fields) {
  await press('Create a token');
  await fill(fields);
  await press('Show the plan', dialog);
  await press('Create it', dialog);
  const text = await dialog.locator('.command code').textContent();
  // The second half of a double click leaves the token on the page.
  await dialog.getByRole('button', {name: 'Close'}).evaluate(close => close.dispatchEvent(new MouseEvent('click', {detail: 2})));
  assert.equal(await dialog.count(), 1);
  await photo('new-token');
  await press('Close', dialog);
  return text;
}

/** @type {Scene} */
const setUpTheTeam = async (page, hands) => {
  const {act, dialog, fill, go, photo, press} = hands;
  await page.goto(address);
  await page.getByRole('heading', {level: 1, name: 'Log in'}).waitFor();
  assert.doesNotMatch(await page.locator('main').textContent(), /weirlog|--/);
  await photo('login');
  await page.getByLabel('Or a token').fill(`“${adminToken}”`);
  await press('Log in');
  await page.getByText('This is not a token').waitFor();
  await photo('bad-token');
  await page.reload();
  await logIn(page, {'Or a token': adminToken}, 'admin');

  await go('settings', 'Settings');
  await press('cluster.name');
  await act({Value: 'production'}, /changes from/, 'Change it', /is changed/, 'name-the-cluster');
  await page.locator('.app > header').getByText('production').waitFor();

  await go('access', 'Users and rights');
  await press('Create a token');
  await fill({User: 'ann', 'Valid for': '3 months'});
  await press('Show the plan', dialog);
  await dialog.getByRole('alert').getByText(/3 months/).waitFor();
  await press('Cancel', dialog);
  await press('Create a user');
  await fill({Name: 'team:eve', Password: PASSWORD, 'Repeat it': PASSWORD});
  await press('Show the plan', dialog);
  await dialog.getByText('has no colon').waitFor();
  await fill({Name: 'ann', Password: 'no\u00a0break', 'Repeat it': 'no\u00a0break'});
  await press('Show the plan', dialog);
  await dialog.getByText('some clients change').waitFor();
  await act({Password: FIRST_PASSWORD, 'Repeat it': FIRST_PASSWORD}, 'Roles of ann: none', 'Create it', /ann was created/, 'create-a-user');
  await call(page, 'AccessService/CreateRole', {name: 'shop'});
  await call(page, 'AccessService/AlterRules', {add: [['ALL', 'TOPIC', 'shop-'], ['ALL', 'GROUP', 'shop-'], ['READ', 'TOPIC', 'prices'],
    ['DESCRIBE', 'TOPIC', 'audit'], ['DESCRIBE', 'GROUP', 'audit']].map(([operation, type, resource]) =>
    ({role: 'shop', operation: 'ACL_OPERATION_' + operation, resource_type: 'ACL_RESOURCE_TYPE_' + type, resource, prefix: true}))});
  await call(page, 'AccessService/GrantRole', {role: 'shop', user: 'ann'});

  const token = await createToken(hands, {User: MARKUP, 'Valid for': '36h', Description: MARKUP});
  assert.equal((await call(page, 'AccessService/WhoAmI', {}, token)).user, MARKUP);
  const {tokens: [{id, expire_time: until}]} = await call(page, 'AccessService/ListTokens', {});
  assert.equal(Math.round((Date.parse(until) - Date.now()) / 3600000), 36);
  await page.getByRole('cell', {name: MARKUP}).first().waitFor();
  assert.equal(await page.locator('img').count(), 0);
  await photo('admin-access');
  await press(`Revoke token ${id}`);
  await act({}, /can no longer write or read/, 'Revoke it', /is revoked/, 'revoke-a-token');
  await assert.rejects(call(page, 'AccessService/WhoAmI', {}, token), /LOGIN_REFUSED/);

  for (const name of ['prices', 'audit', 'audit.dead', 'salaries']) {
    await call(page, 'AdminService/CreateTopic', {name, partitions: 1});
    await call(page, `topics/${name}/records`, {records: [{value: `first of ${name}`}]});
  }
  await call(page, 'QueueService/CreateQueue', {queue: 'audit-jobs', topics: [{topic: 'audit'}], settings: {dead_topic: 'audit.dead'}});
  await call(page, 'GroupsService/CommitOffsets', {group_id: 'audit', offsets: [{topic: 'audit'}]});
  await call(page, 'TransactionService/Write', {request_id: btoa('0123456789abcdef'), records: [{topic: 'prices', records: [{}]}]});
  await go('transactions', 'Transactions');
  await page.getByText(/Not shown: 1 finished transaction/).waitFor();
  await photo('admin-transactions');
  await go('topics', 'Topics');
  assert.equal(await page.locator('tbody a').first().textContent(), 'audit');
  await photo('admin-topics');
  await press('Log out');
};

/** @type {Scene} */
const seeOnlyWhatIsAllowed = async (page, {go, photo}) => {
  await logIn(page, {User: 'ann', Password: FIRST_PASSWORD}, 'ann');
  const denied = [];
  /** @param {import('playwright-core').Response} response */
  const note = response => response.status() === 403 && denied.push(response.url());
  page.on('response', note);
  assert.deepEqual(await page.getByRole('navigation', {name: 'Pages'}).getByRole('link').allTextContents(),
    ['Cluster', 'Topics', 'Groups', 'Queues', 'Schemas', 'Trash']);
  for (const [path, heading, ...hidden] of [
    ['cluster', 'Cluster', 'Move leaders away'], ['cluster/1', 'Broker 1', 'Move leaders away'], ['topics', 'Topics'],
    ['topics/prices', 'prices', 'Delete', 'Write a record'], ['topics/audit', 'audit', 'Search'],
    ['topics/prices/partitions', 'prices', 'Add partitions', 'Spread replicas', 'Move leaders back'],
    ['topics/prices/configs', 'prices', 'retention.ms'], ['groups', 'Groups'], ['groups/audit', 'audit', 'Seek', 'Delete the group'],
    ['queues', 'Queues'], ['queues/audit-jobs', 'audit-jobs', 'Pause', 'Kick dead jobs', 'Delete the queue'], ['trash', 'Trash']]) {
    await go(path, heading);
    await assertNotOffered(page, ...hidden);
    await photo('member-' + path.replaceAll('/', '-'));
  }
  for (const [path, heading, text] of [['trash', 'Trash', 'no entries that you may see'], ['schemas', 'Schemas', 'no schemas that you may see'],
    ['transactions', 'Transactions', 'no transactions that you may see'], ['queues', 'Queues', 'There may be more than you may see']]) {
    await go(path, heading);
    await page.getByText(text).waitFor();
  }
  // She may describe the queue's topic, but not read it.
  await go('queues/audit-jobs', 'audit-jobs');
  assert.equal(await page.getByRole('table', {name: 'Jobs'}).locator('tbody').innerText().then(text => text.replace(/\s+/g, ' ').trim()),
    'audit-0@0 ready 0');
  await page.goto(`${address}console/#/access`);
  await page.getByText('This page needs the right to DESCRIBE the cluster.').waitFor();
  page.off('response', note);
  assert.deepEqual(denied, [], 'the audit trail would record these');
};

/** @type {Scene} */
const changeRetention = async (page, {act, dialog, fill, go, photo, press}) => {
  await go('topics', 'Topics');
  await press('Create a topic');
  await act({Name: 'shop-orders', Partitions: '1', Configs: 'segment.bytes=64MiB'}, '64MiB', 'Create it', /was created/,
    'create-with-units');
  const timestamp = new Date(Date.now() - 3600000).toISOString();
  await call(page, 'topics/shop-orders/records', {records: Array(200).fill({value: 'a lamp', timestamp})});
  await call(page, 'GroupsService/CommitOffsets', {group_id: 'shop-billing', offsets: [{topic: 'shop-orders', next_offset: '80'}]});
  await go('topics/shop-orders/consumers', 'shop-orders');
  await page.getByRole('link', {name: 'shop-billing'}).waitFor();

  await go('topics/shop-orders/configs', 'shop-orders');
  await press('retention.ms');
  await fill({Value: '30'});
  await press('Show the plan', dialog);
  await dialog.getByText('30 means 30 milliseconds').waitFor();
  await dialog.getByText(/will delete 200 of the 200 records/).waitFor();
  await dialog.getByRole('row', {name: 'group shop-billing 120 unread records'}).waitFor();
  await dialog.getByRole('button', {name: 'Change it', disabled: false}).waitFor();
  await photo('team-retention');
  await press('Back', dialog);
  await act({Value: '30d'}, 'This change deletes no stored record now.', 'Change it', /is changed/, 'lengthen-retention');
  await page.getByRole('cell', {name: '2592000000 (30 d)'}).waitFor();

  await go('groups/shop-billing', 'shop-billing');
  await press('Seek');
  await act({'Go to': 'shift', 'Negative: back': '-30'}, 'The group reads 30 records again.', 'Seek', /1 partition moved/, 'seek-back');
  await page.getByText(/has no members, and a lag of 150 records/).waitFor();
  await call(page, 'GroupsService/Heartbeat', {group_id: 'shop-billing', member_id: 'one', subscription: {topics: ['shop-orders']}});
  await page.getByRole('table', {name: 'Members'}).getByRole('cell', {name: /^127\./}).waitFor();
  await photo('member-group');
};

/** @type {Scene} */
const createQueues = async (page, {act, dialog, fill, go, photo, press}) => {
  await go('queues', 'Queues');
  await press('Create a queue');
  await fill({Name: 'salaries'});
  await press('Show the plan', dialog);
  await dialog.getByRole('alert').getByText(/salaries/).waitFor();
  await photo('queue-form');
  await act({Name: 'shop-mail', Lease: '5m'}, 'Topic shop-mail.dead is created.', 'Create it', /shop-mail was created/, 'create-a-queue');
  await press('Create a queue');
  await act({Name: 'shop-packing', Topic: 'shop-orders'}, /has 200 records/, 'Create it', /was created/, 'create-on-a-topic');
  await page.getByRole('link', {name: 'shop-mail'}).click();
  await page.getByText('Lease 5 min').waitFor();
};

/** @type {Scene} */
const registerSchemas = async (page, {act, dialog, fill, go, photo, press}) => {
  await go('schemas', 'Schemas');
  await press('Register a schema');
  await fill({Subject: 'shop-orders-value', Text: '{'});
  await press('Show the plan', dialog);
  await dialog.getByRole('alert').waitFor();
  await act({Text: order()}, /gets its first version/, 'Register it', /is version 1/, 'register-a-schema');
  await page.getByRole('link', {name: 'shop-orders-value', exact: true}).click();
  await press('Add a version');
  await press('Show the plan', dialog);
  await dialog.getByText('has this schema already, as version 1').waitFor();
  await press('Close', dialog);
  await press('Add a version');
  await fill({Text: order('{"name":"city","type":"string"}')});
  await press('Show the plan', dialog);
  await dialog.getByRole('alert').getByText(/incompatible at the level.*city/).waitFor();
  await photo('incompatible-schema');
  await act({Text: order('{"name":"city","type":"string","default":""}')}, /Update readers before writers/, 'Register it', /is version 2/,
    'add-a-version');
  await page.getByRole('heading', {name: 'Version 2'}).waitFor();
  await photo('member-subject');
};

/** @type {Scene} */
const deleteATopic = async (page, {act, go, photo, press}) => {
  await go('topics/shop-orders', 'shop-orders');
  await press('Delete');
  await act({'Name of the topic': 'shop-orders'}, /This deletes 200 records.*queue shop-packing200 unfinished jobs/, 'Delete it', /is deleted/,
    'delete-a-read-topic');
  await go('trash', 'Trash');
  await page.getByRole('button', {name: 'Restore shop-orders'}).waitFor();
  await photo('member-trash');
};

/** @type {Scene} */
const loseARight = async (page, {go}) => {
  await go('topics/prices', 'prices');
  await page.getByText('first of prices').waitFor();
  await call(page, 'AccessService/AlterRules', {remove: [
    {role: 'shop', operation: 'ACL_OPERATION_READ', resource_type: 'ACL_RESOURCE_TYPE_TOPIC', resource: 'prices', prefix: true}]});
  await page.getByText('first of prices').waitFor({state: 'detached', timeout: 60000});
};

/** @type {Scene} */
const manageTheAccount = async (page, hands) => {
  const {act, go, photo, press} = hands;
  await page.getByRole('link', {name: 'Account of ann'}).click();
  await page.getByText('Your roles: shop.').waitFor();
  const other = await page.context().newPage();
  await other.goto(page.url());
  await other.getByText('Your roles: shop.').waitFor();
  await press('Change your password');
  await act({Password: PASSWORD, 'Repeat it': PASSWORD}, /The old password ends/, 'Change it', /is changed/, 'change-a-password');
  const token = await createToken(hands, {Description: 'the packing service'});
  await page.getByRole('row', {name: /the packing service/}).getByText(/\d\d:\d\d UTC/).waitFor();
  // The other tab has got the new password.
  await other.reload();
  await other.getByRole('cell', {name: 'the packing service'}).waitFor();
  await press('Create a token', other);
  await other.locator('dialog[open]').waitFor();
  await photo('member-account');
  await page.setViewportSize(PHONE);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'the account is too wide');
  await photo('phone-account');
  await page.setViewportSize(WIDE);
  await press('Log out');
  await logIn(page, {'Or a token': token}, 'ann');
  await assertNotOffered(page, 'Create a token', 'Change your password');
  await press('Log out');

  await logIn(page, {'Or a token': adminToken}, 'admin');
  await other.getByRole('link', {name: 'Account of admin'}).waitFor();
  assert.equal(await other.locator('dialog').filter({hasText: 'Create a token'}).count(), 0, 'the next user has got the dialog');
  await other.close();
  await go('access', 'Users and rights');
  await press('Set the password of ann');
  await act({Password: FIRST_PASSWORD, 'Repeat it': FIRST_PASSWORD}, /The old password ends/, 'Change it', /is changed/, 'set-a-password');
  await assert.rejects(call(page, 'AccessService/WhoAmI', {}, token), /LOGIN_REFUSED/);
  await press('Delete user ann');
  await act({}, 'Roles of ann: shop', 'Delete it', /ann is deleted/, 'delete-a-user');
  await page.getByRole('table', {name: 'Users'}).waitFor({state: 'detached'});
};

await browse(address, async (page, complaints) => {
  for (const scene of [setUpTheTeam, seeOnlyWhatIsAllowed, changeRetention, createQueues, registerSchemas, deleteATopic, loseARight,
    manageTheAccount]) {
    await scene(page, person(page, address, folder));
  }
  assert.deepEqual(complaints, []);
}, trusting(certificate));
console.log('a team is set up and works');
