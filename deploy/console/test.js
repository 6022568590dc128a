// Uses every page and every action of the console: node test.js ADDRESS SCREENSHOTS
//
// The cluster is new and has three brokers, one topic, `invoices`, and a member of the group `billing` that reads it.
// Screenshots go to the folder, one of each page and one of each plan.
import assert from 'node:assert/strict';
import {mkdirSync} from 'node:fs';
import {browse, PHONE, WIDE} from './browser.js';
import {person} from './person.js';

const [address, folder] = process.argv.slice(2);
mkdirSync(folder, {recursive: true});

await browse(address, async (page, complaints) => {
  const {act, dialog, go, photo, press} = person(page, address, folder);

  const call = (name, request) => page.evaluate(async ([path, body]) => {
    const answer = await fetch('../v1/' + path, {method: 'POST', headers: {'Content-Type': 'application/json'}, body});
    if (!answer.ok) {
      throw new Error(await answer.text());
    }
    return answer.json();
  }, [name, JSON.stringify(request)]);

  const write = async (key, value, header = '', name = 'write-markup') => {
    await press('Write a record');
    await act({Key: key, Value: value, Headers: header}, /All readers of orders/, 'Write it', /Written to partition/, name);
  };

  // The first page, from the address that `weirlog dev` prints.
  await page.goto(address);
  await page.getByText('Healthy').waitFor();
  await page.getByRole('table', {name: 'Disks'}).locator('tbody tr').nth(2).waitFor();
  assert.match(page.url(), /\/console\/$/);
  await page.getByRole('link', {name: 'Broker 1', exact: true}).click();
  await page.getByText(/Broker 1 is online/).waitFor();
  await page.getByRole('table', {name: 'Partitions'}).getByRole('row', {name: /^invoices .*partitions? \d/}).waitFor();
  await page.getByRole('figure', {name: 'Traffic'}).waitFor();
  await photo('broker');

  // A command is copied where the browser has no clipboard for the page, as over plain HTTP from another machine. Meanwhile
  // so many look at the cluster that the broker has no time at first.
  await page.evaluate(() => {
    window.clipboard = navigator.clipboard;
    Object.defineProperty(Navigator.prototype, 'clipboard', {value: undefined});
  });
  await page.context().grantPermissions(['clipboard-read']);
  await page.route('**/explain/cluster', route => route.fulfill({contentType: 'application/json', body: JSON.stringify({
    summary: '', left_out: 0, findings: [{what: 'something is wrong', commands: ['weirlog cluster health', 'weirlog group delete a'],
      command_warnings: {'weirlog group delete a': 'The offsets are lost.'}}]})}), {times: 1});
  await page.route('**/DescribeCluster', route => route.fulfill({status: 429, contentType: 'application/json',
    body: JSON.stringify({error: {message: 'too many requests'}})}), {times: 1});
  await page.getByRole('link', {name: 'Groups', exact: true}).click();
  await page.getByRole('link', {name: 'Cluster', exact: true}).first().click();
  await press('Copy weirlog cluster health');
  await page.getByText('Copied').waitFor();
  assert.equal(await page.evaluate(() => window.clipboard.readText()), 'weirlog cluster health');
  assert.equal(await page.locator('.findings').getByRole('button').count(), 1, 'a destructive command has no button at first');
  await page.getByText('A command that loses data').click();
  await page.getByText('The offsets are lost.').waitFor();
  await page.getByRole('table', {name: 'Brokers'}).waitFor();
  assert.equal(await page.getByText('too many requests').count(), 0);

  // A topic is created; what the broker refuses is said in its words, and can be mended.
  await go('topics', 'Topics');
  await press('Create a topic');
  await dialog.getByLabel('Name').fill('orders');
  await dialog.getByLabel('Configs').fill('retention.mz=1');
  await press('Show the plan', dialog);
  await dialog.getByText('did you mean retention.ms?').waitFor();
  await act({Partitions: '3', Configs: 'retention.ms=1d'}, /is created with 3 partitions/, 'Create it', /orders was created/,
    'create-a-topic');
  await page.getByRole('link', {name: 'orders'}).waitFor();

  // Records: text stays text, JSON is laid out, bytes are shown in hexadecimal.
  await go('topics/orders', 'orders');
  await write('ann', '{"item":"two books","price":12345678901234567890,"to":{"city":"Graz"}}', 'from: shop', 'write-a-record');
  await write('bob', '<img src=x onerror=alert(1)>');
  await page.getByText('<img src=x onerror=alert(1)>').waitFor();
  assert.equal(await page.locator('main img').count(), 0);
  await page.getByLabel('Key contains').fill('ann');
  await press('Search');
  await page.getByText('bob').waitFor({state: 'detached'});
  await page.locator('table.records button').first().click();
  await page.getByText('"price": 12345678901234567890').waitFor();
  await photo('records');

  // Another client writes while somebody follows: text that turns around what is beside it, and bytes that are no text,
  // though they are valid UTF-8.
  const append = records => page.evaluate(given => fetch('../v1/topics/orders/records', {method: 'POST',
    headers: {'Content-Type': 'application/json'}, body: JSON.stringify({records: given})}), records);
  await page.getByLabel('Key contains').fill('');
  await press('Follow live');
  await page.getByText('Following:').waitFor();
  await append([{key: 'eve', value: {base64: 'AP8Q'}}, {key: '\u202Eeve', value: '\b\u0001\u0012\u0003abc'}]);
  await page.getByText('00 ff 10').waitFor();
  await page.getByText('⟨U+202E⟩eve').waitFor();
  await page.getByText('08 01 12 03 61 62 63').waitFor();

  // The broker is away for a moment.
  await page.route('**/search', route => route.abort(), {times: 1});
  await page.getByText('it may be restarting').waitFor();
  await append([{value: 'after the restart'}]);
  await page.getByText('after the restart').waitFor();

  // A proxy reaches no broker.
  await page.route('**/search', route => route.fulfill({status: 502, contentType: 'text/html', body: 'Bad Gateway'}), {times: 1});
  await page.getByText('it may be restarting').waitFor();
  await page.getByText('it may be restarting').waitFor({state: 'detached'});

  // The leader changes.
  await page.route('**/search', route => route.fulfill({status: 400, contentType: 'application/json',
    body: JSON.stringify({error: {reason: 'NOT_LEADER', message: 'another broker leads'}})}), {times: 1});
  await page.getByText('another broker leads').waitFor();
  await append([{value: 'after the election'}]);
  await page.getByText('after the election').waitFor();

  // Much more comes than anybody can read. The newest is there all the same, and the broker is not asked all the time.
  let searches = 0;
  page.on('request', request => { searches += request.url().endsWith('/search') ? 1 : 0; });
  for (let i = 0; i < 20; i++) {
    await append(Array.from({length: 200}, (_, number) => ({key: 'flood', value: `flood ${i} ${number}`})));
  }
  await append([{value: 'after the flood'}]);
  await page.getByText('after the flood').waitFor();
  assert.ok(searches < 20, `${searches} searches`);
  await press('Stop following');
  await page.getByText('scanned.').waitFor();

  // A record in the middle of many is found, wherever it is.
  await page.getByLabel('Show from').selectOption('earliest');
  await page.getByLabel('Value contains').fill('flood 7 123');
  await press('Search');
  await page.getByRole('cell', {name: 'flood 7 123', exact: true}).waitFor();

  // An answer that breaks off is no empty one.
  let broken = true;
  await page.route('**/MeasureTopics', route => {
    const breaks = broken && route.request().postDataJSON().page_size === 100;
    broken &&= !breaks;
    return breaks ? route.fulfill({contentType: 'application/json', body: '{"topics": ['}) : route.continue();
  });
  await page.getByRole('link', {name: 'Topics', exact: true}).first().click();
  await page.getByText('it may be restarting').waitFor();
  assert.equal(await page.getByText('There are no topics yet').count(), 0);
  await page.getByRole('link', {name: 'orders'}).waitFor();
  assert.equal(await page.getByRole('columnheader', {name: /^Topic/}).getAttribute('aria-sort'), 'ascending');
  await photo('topics');

  await go('topics/orders/partitions', 'orders');
  await page.getByRole('cell', {name: '2', exact: true}).first().waitFor();
  await photo('partitions');
  await press('Explain partition 2');
  await dialog.getByText('orders-2 is led by broker').waitFor();
  await photo('explain-a-partition');
  await press('Close', dialog);

  // The second half of a double click does not do what nobody has read yet.
  await press('Add partitions');
  await dialog.getByRole('button', {name: 'Show the plan'}).dblclick();
  await dialog.getByText(/will have 4 partitions/).waitFor();
  await press('Back', dialog);
  await act({Partitions: '4'}, /will have 4 partitions/, 'Add them', /has 4 partitions/, 'add-partitions');
  await press('Spread replicas');
  await dialog.getByText('there is nothing to move').waitFor();
  await press('Close', dialog);

  // Leaders go away from a broker, and come back.
  await go('cluster', 'Cluster');
  await press('Move leaders away from broker 2');
  await act({}, 'Partitions that get another leader', 'Move them', /are moving away/, 'drain-a-broker');
  await page.getByText('draining', {exact: true}).waitFor();
  await press('Stop draining broker 2');
  await act({}, /may lead partitions again/, 'Stop draining', /can lead partitions again/, 'take-back-a-broker');
  await go('topics/orders/partitions', 'orders');
  await press('Move leaders back');
  await act({}, /return to their preferred leader/, 'Move them', /got the preferred leader/, 'move-leaders');

  // All replicas of a topic are on one broker, and are spread over the three.
  await call('AdminService/CreateTopic', {name: 'returns', replicas: [1, 1, 1].map(id => ({broker_ids: [id]}))});
  await go('topics/returns/partitions', 'returns');
  await press('Spread replicas');
  await act({}, 'Partitions that move: 2', 'Move them', /are moving/, 'spread-replicas');
  await page.waitForFunction(() => {
    const table = document.querySelector('main table');
    const column = [...table.tHead.rows[0].cells].findIndex(cell => cell.textContent === 'Leader');
    return new Set([...table.tBodies[0].rows].map(row => row.cells[column].textContent)).size === 3;
  }, null, {polling: 200});

  // A topic is deleted and created again while somebody looks at its records.
  await call('topics/returns/records', {partition: 0, records: [{value: 'of the first topic'}]});
  await go('topics/returns', 'returns');
  await page.getByText('of the first topic').waitFor();
  await call('AdminService/DeleteTopic', {name: 'returns'});
  await call('AdminService/CreateTopic', {name: 'returns', partitions: 1});
  await page.getByText('of the first topic').waitFor({state: 'detached'});
  await page.getByText('No record was found.').waitFor();

  await go('topics/orders/configs', 'orders');
  await page.getByText('How long records are kept').waitFor();
  await page.getByLabel('Find a config').fill('retention');
  await page.getByText('cleanup.policy', {exact: true}).waitFor({state: 'detached'});
  await photo('configs');
  await press('retention.ms');
  await act({Value: '1h'}, /retention.ms1d1h/, 'Change it', /is changed/, 'alter-a-config');

  // A group that has read something, and is sent back.
  await call('GroupsService/CommitOffsets', {group_id: 'shipping',
    offsets: [0, 1, 2, 3].map(partition => ({topic: 'orders', partition, next_offset: '0'}))});
  await go('groups', 'Groups');
  await page.getByRole('cell', {name: 'empty'}).waitFor();
  await photo('groups');
  await page.getByRole('link', {name: 'shipping'}).click();
  await page.getByText(/4,00\d records behind/).waitFor();
  await press('Seek');
  await act({'Go to': 'latest'}, /The group skips 4,00\d records/, 'Seek', /4 partitions moved/, 'seek-a-group');
  await page.getByText('0 records behind').waitFor();
  await go('groups/billing', 'billing');
  await page.getByRole('row', {name: /127\.0\.0\.1 invoices 0–2/}).waitFor();
  await photo('group');
  await go('groups', 'Groups');
  await press('Create a group');
  await act({Name: 'audit', Topic: 'orders'}, '4 partitions', 'Create it', /audit was created/, 'create-a-group');

  await go('transactions', 'Transactions');
  await page.getByText('There are no transactions yet.').waitFor();
  const {producer_id, producer_epoch} = await call('TransactionService/InitTransactions', {transactional_id: 'payments'});
  await call('GroupsService/CommitOffsets', {group_id: 'paying', offsets: [{topic: 'orders', next_offset: '0'}],
    transaction: {transactional_id: 'payments', producer_id, producer_epoch}});
  await page.getByRole('button', {name: 'Abort', exact: true}).waitFor();
  await photo('transactions');
  await press('Abort');
  await act({}, /stays invisible/, 'Abort it', /is being aborted/, 'abort-a-transaction');
  await page.getByRole('cell', {name: 'aborted', exact: true}).waitFor();

  // A queue with a job in each state.
  await go('queues', 'Queues');
  await page.getByText('There are no queues yet.').waitFor();
  for (const name of ['mail', 'mail.dead']) {
    await call('AdminService/CreateTopic', {name});
  }
  await call('QueueService/CreateQueue', {queue: 'mail', settings: {dead_topic: 'mail.dead', lease: '600s'}});
  await call('queues/mail/put', {records: Array.from({length: 40}, (_, i) => ({value: `letter ${i}`}))});
  await call('queues/mail/put', {records: [{value: 'reminder'}], delay: '1h'});
  const [buried, held, ...finished] = (await call('queues/mail/take', {max_jobs: 12})).jobs.map(job => job.receipt);
  await call('queues/mail/settle', {done: finished, settlements: [{receipt: buried, outcome: 'bury'}]});
  await page.getByRole('table', {name: 'Queues'}).locator('.tag.bad').waitFor();
  await photo('queues');
  await page.getByRole('link', {name: 'mail', exact: true}).click();
  await page.getByText("Queue 'mail' has 1 dead job.").waitFor();
  await page.getByRole('table', {name: 'Busy workers'}).waitFor();
  await page.getByRole('table', {name: 'Jobs'}).getByText('letter 12').waitFor();
  await page.setViewportSize({...WIDE, height: 1040});
  await photo('queue');
  await page.setViewportSize(WIDE);
  await press('Kick dead jobs');
  await act({}, /1 dead job again/, 'Kick them', /1 job kicked/, 'kick-dead-jobs');
  await press('Pause');
  await act({}, /get no more/, 'Pause it', /mail is paused/, 'pause-a-queue');
  await page.getByText('Paused: workers get no jobs.').waitFor();
  await call('queues/mail/settle', {settlements: [{receipt: held, outcome: 'retry', duration: '1h'}]});
  await press('Retry now');
  await act({}, /All jobs that wait/, 'Retry', /1 job made ready/, 'retry-jobs');
  await press('Drop mail-0@1');
  await act({}, /counts as gone/, 'Drop it', /mail-0@1 is dropped/, 'drop-a-job');
  await page.getByText('1 gone (operator 1)').waitFor();
  await press('Resume');
  await act({}, /get jobs again/, 'Resume it', /mail is resumed/, 'resume-a-queue');
  await page.getByText('Paused: workers get no jobs.').waitFor({state: 'detached'});

  await go('topics/orders/traffic', 'orders');
  await page.getByRole('figure', {name: 'Traffic'}).waitFor();
  await go('cluster', 'Cluster');
  await page.getByRole('figure', {name: 'Traffic'}).waitFor();
  await page.getByRole('table', {name: 'Disks'}).waitFor();
  await photo('cluster');

  await go('schemas', 'Schemas');
  await page.getByText('The schema registry is off').waitFor();
  assert.equal(await page.getByRole('link', {name: 'Schemas', exact: true}).count(), 0);

  await go('clients', 'Clients');
  await page.getByRole('cell', {name: 'gRPC'}).first().waitFor();
  await photo('clients');
  await page.getByLabel('Find a name').fill('nobody');
  await page.getByText('No such client is connected.').waitFor();

  await call('AccessService/AlterCapacityQuota',
    {subject: {topic_prefix: 'shop-'}, owner: 'shop', set_limits: {partitions: 200, stored_bytes: 1 << 30}});
  await go('access', 'Users and rights');
  await page.getByRole('row', {name: /topics shop-\* of user shop.*0 of 200 partitions/}).waitFor();
  await page.getByLabel('User', {exact: true}).fill('ann');
  await page.getByLabel('Name', {exact: true}).fill('orders');
  await press('Check');
  await page.getByText('No rule allows it.').waitFor();
  await photo('access');

  // By keyboard only, from anywhere.
  await page.locator('main').focus();
  await page.keyboard.press('g');
  await page.keyboard.press('t');
  await page.getByRole('heading', {level: 1, name: 'Topics'}).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('ord');
  await page.getByRole('link', {name: 'orders'}).waitFor();
  await page.keyboard.press('Tab');

  // Nothing is wider than a phone, in the dark either.
  await press('Light or dark');
  await page.setViewportSize(PHONE);
  for (const [path, heading] of [['cluster', 'Cluster'], ['cluster/1', 'Broker 1'], ['topics', 'Topics'], ['topics/orders', 'orders'], ['groups/shipping', 'shipping'],
    ['queues', 'Queues'], ['queues/mail', 'mail'], ['settings', 'Settings'], ['access', 'Users and rights']]) {
    await go(path, heading);
    await page.waitForLoadState('networkidle');
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${path} is too wide`);
    await photo('phone-' + path.split('/')[0] + (path.includes('/') ? '-one' : ''));
  }
  await page.setViewportSize(WIDE);
  await press('Light or dark');

  await go('queues/mail', 'mail');
  await press('Delete the queue');
  await act({}, /Its topics stay/, 'Delete it', /is deleted/, 'delete-a-queue');
  await go('groups/shipping', 'shipping');
  await press('Delete the group');
  await act({}, /all its offsets are deleted/, 'Delete it', /is deleted/, 'delete-a-group');
  await go('topics/orders', 'orders');
  await press('Delete');
  await act({'Name of the topic': 'orders'}, /The trash keeps them/, 'Delete it', /is deleted/, 'delete-a-topic');

  // A rebalance that the rate of moves keeps from finishing, and a cordon.
  await call('AdminService/CreateTopic', {name: 'skewed', replicas: Array(6).fill({broker_ids: [1]})});
  for (let i = 0; i < 24; i++) {
    await call('topics/skewed/records', {partition: i % 6, records: [{value: 'x'.repeat(500000)}]});
  }
  await call('SettingsService/AlterSettings', {set: {'reassignment.bytes.per.second': '1KiB'}});
  await call('ClusterService/AlterCordon', {broker_id: 3, action: 'CORDON_ACTION_CORDON'});
  await call('BalanceService/StartRebalance', {});
  await go('cluster', 'Cluster');
  await page.getByRole('row', {name: /^Broker 3.*cordoned/}).waitFor();
  await press('Pause');
  await act({}, /No further move/, 'Pause the moves', /is paused/, 'pause-a-rebalance');
  await press('Resume');
  await act({}, /remaining moves/, 'Resume the moves', /is running/, 'resume-a-rebalance');
  await page.getByText(/moves? done/).waitFor();
  await photo('rebalance');
  await press('Cancel');
  await act({}, /Finished moves stay/, 'Cancel the moves', /is cancelled/, 'cancel-a-rebalance');
  await page.getByRole('heading', {name: 'Rebalance'}).waitFor({state: 'detached'});
  await call('ClusterService/AlterCordon', {broker_id: 3, action: 'CORDON_ACTION_UNCORDON'});
  await go('topics', 'Topics');

  // A cluster of 100 brokers, made of copies of the first one. The last can be reached, on a phone too.
  for (const [name, list] of [['DescribeCluster', 'brokers'], ['ListDirectories', 'directories']]) {
    const real = await call('ClusterService/' + name, {});
    const copies = Array.from({length: 100}, (_, i) => ({...real[list][0], broker_id: i + 1, fenced: i === 99}));
    await page.route('**/' + name, route => route.fulfill({json: {...real, [list]: copies}}));
  }
  await go('cluster', 'Cluster');
  await page.getByRole('table', {name: 'Disks'}).locator('tbody tr').nth(99).waitFor();
  await page.getByRole('table', {name: 'Brokers'}).locator('tbody tr').nth(99).getByText('down', {exact: true}).waitFor();
  assert.equal(await page.getByRole('button', {name: 'broker 100'}).count(), 0, 'a broker that is down has no leaders');
  await page.setViewportSize(PHONE);
  await page.getByRole('button', {name: 'Move leaders away from broker 99'}).click({trial: true});
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), '100 brokers are too wide');
  await page.setViewportSize(WIDE);
  await page.unrouteAll();
  await go('topics', 'Topics');

  // Where the broker wants to know who it is.
  const shown = [];
  await page.route('**/v1/**', route => {
    const login = route.request().headers().authorization;
    shown.push(login);
    return login === 'Bearer wlt_secret' ? route.continue() : route.fulfill({status: 401, contentType: 'application/json',
      headers: {'Weirlog-Passwords': 'accepted'},
      body: JSON.stringify({error: {code: 'UNAUTHENTICATED', message: 'say who you are'}})});
  });
  await page.reload();
  await page.getByText('say who you are').waitFor();
  await page.getByLabel('User').fill('ann');
  await page.getByLabel('Password').fill('pässword');
  await press('Log in');
  await page.getByLabel('Or a token').fill('wlt_secret');
  await photo('login');
  await press('Log in');
  await page.getByRole('heading', {level: 1, name: 'Topics'}).waitFor();
  assert.ok(shown.includes('Basic ' + Buffer.from('ann:pässword').toString('base64')));

  // The login expires between the plan and the deed. The dialog makes way for a new login, and keeps its entries.
  await press('Create a topic');
  await dialog.getByLabel('Name').fill('late');
  await press('Show the plan', dialog);
  await dialog.getByText(/is created with/).waitFor();
  await page.route('**/ConfirmChange', route => route.fulfill({status: 401, contentType: 'application/json',
    body: JSON.stringify({error: {code: 'UNAUTHENTICATED', message: 'the token has expired'}})}), {times: 1});
  await press('Create it', dialog);
  await dialog.waitFor({state: 'detached'});
  await page.getByLabel('Or a token').fill('wlt_secret');
  await press('Log in');
  await dialog.getByRole('button', {name: 'Show the plan'}).waitFor();
  await act({}, /is created with/, 'Create it', /late was created/, 'create-after-a-login');

  // The answer to an action is lost.
  await press('Create a topic');
  await dialog.getByLabel('Name').fill('lost');
  await press('Show the plan', dialog);
  await dialog.getByText(/is created with/).waitFor();
  await page.route('**/ConfirmChange', route => route.abort(), {times: 1});
  await press('Create it', dialog);
  await dialog.getByText('The change may have been made.').waitFor();
  await press('Cancel', dialog);

  // The login expires while an error is shown. The error stays: it may say that the action was carried out.
  await press('Create a topic');
  await dialog.getByLabel('Name').fill('unsure');
  await press('Show the plan', dialog);
  await dialog.getByText(/is created with/).waitFor();
  await page.route('**/ConfirmChange', route => route.fulfill({status: 408, json: {error: {message: 'it may have been created'}}}), {times: 1});
  await press('Create it', dialog);
  await dialog.getByText('it may have been created').waitFor();
  await page.route('**/MeasureTopics', route => route.fulfill({status: 401, json: {error: {message: 'the token has expired'}}}), {times: 1});
  await page.getByLabel('Or a token').fill('wlt_secret');
  await press('Log in');
  await dialog.getByText('it may have been created').waitFor();
  await press('Cancel', dialog);
  await press('Log out');
  await page.getByRole('heading', {level: 1, name: 'Log in'}).waitFor();

  assert.deepEqual(complaints.filter(one => !/status of 502/.test(one)), []);
});
console.log('every page and action works');
