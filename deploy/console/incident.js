// Finds a stuck KafkaJS consumer and a killed broker: node incident.js ADDRESS SCREENSHOTS KAFKA PID
//
// The cluster is new and has three brokers. The addresses and the process are those of broker 3, which gets killed.
import assert from 'node:assert/strict';
import {EventEmitter, once} from 'node:events';
import {mkdirSync} from 'node:fs';
import {createRequire} from 'node:module';
import {browse, PHONE, WIDE} from './browser.js';
import {callsTo} from './calls.js';
import {person} from './person.js';

/** @import {Page} from 'playwright-core' */

const {Kafka, logLevel} = createRequire(new URL('../programs/', import.meta.url))('kafkajs');
const [address, folder, kafka, pid] = process.argv.slice(2);
const call = callsTo(address);
const POISON = 42;
mkdirSync(folder, {recursive: true});

/** @type {(number: number, minutesAgo: number, total?: unknown) => object} */
const order = (number, minutesAgo, total = 19.5 + number) => ({
  key: `order-${number}`, timestamp: new Date(Date.now() - minutesAgo * 60000).toISOString(), headers: [{key: 'from', value: 'shop'}],
  value: JSON.stringify({order: number, total, paid: true, customer: {name: 'Ann', city: 'Graz'}, items: ['lamp']}),
});

/** @returns {Promise<() => Promise<void>>} stops the consumer, which hangs at an order whose total is no number */
async function stuckConsumer() {
  const consumer = new Kafka({clientId: 'billing-service', brokers: [kafka], logLevel: logLevel.ERROR, retry: {retries: 20}})
    .consumer({groupId: 'billing', maxWaitTimeInMs: 500, sessionTimeout: 120000});
  const events = new EventEmitter();
  const stuck = once(events, 'stuck');
  await consumer.subscribe({topics: ['orders'], fromBeginning: true});
  await consumer.run({autoCommitThreshold: 1, eachMessage: async ({message, heartbeat}) => {
    if (typeof JSON.parse(message.value).total !== 'number') {
      const beating = setInterval(() => heartbeat().catch(console.error), 3000);
      events.emit('stuck');
      await once(events, 'released');
      clearInterval(beating);
    }
  }});
  await stuck;
  return () => {
    events.emit('released');
    return consumer.disconnect();
  };
}

/** @param {Page} page */
async function findTheRecord(page) {
  const {photo} = person(page, address, folder);
  await page.goto(address);
  await page.getByRole('table', {name: 'Groups that are behind'}).getByRole('link', {name: 'billing'}).click();
  await page.locator('.summary .tag.bad', {hasText: 'behind'}).waitFor();
  await page.getByRole('table', {name: 'Offsets'}).locator('tbody tr', {hasText: 'billing-service'}).first()
    .getByRole('link', {name: /^Open record/}).click();
  await page.locator('.opened').getByText('"total": "twelve"').waitFor();
  await page.getByText(`The position of group billing: offset ${POISON} of partition 1`).waitFor();
  await photo('incident-record');

  await page.setViewportSize(PHONE);
  assert.ok(await page.locator('.line.marked [data-title=partition]').isVisible());
  assert.ok((await page.locator('.line:not(.marked) .value').first().boundingBox()).width > 300);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  await page.locator('.filters + .notice').evaluate(notice => scrollBy(0, notice.getBoundingClientRect().top - 10));
  await photo('incident-phone');
  await page.setViewportSize(WIDE);
}

/** @param {Page} page */
async function lookBack(page) {
  const {go, photo} = person(page, address, folder);
  const points = async () => Number(await page.getByRole('figure', {name: 'Lag in records'}).getAttribute('data-points'));
  await page.getByRole('link', {name: 'Consumers'}).click();
  await page.getByRole('table', {name: 'Consumers'}).getByRole('link', {name: 'billing'}).click();
  await page.waitForFunction(() => document.querySelector('.chart')?.dataset.points >= 3, null, {polling: 500});
  await page.reload();
  assert.ok(await points() >= 3, 'a new page has the history');
  await photo('incident-group');

  await go('groups', 'Groups');
  const first = page.getByRole('table', {name: 'Groups'}).locator('tbody tr').first();
  await first.getByText('billing').waitFor();
  await page.getByRole('button', {name: 'Group', exact: true}).click();
  await first.getByText('audit').waitFor();
}

/** @param {Page} page */
async function loseTheBroker(page) {
  const {go, photo} = person(page, address, folder);
  await go('cluster', 'Cluster');
  await page.getByRole('table', {name: 'Brokers'}).waitFor();
  process.kill(Number(pid), 'SIGKILL');
  await page.getByText('Broker 3, which serves this console, does not answer.').waitFor();
  await page.locator('.stale').getByRole('table', {name: 'Brokers'}).waitFor();
  assert.equal(await page.getByRole('alert').count(), 1);
  assert.ok(!await page.getByText('Healthy').isVisible());
  await photo('incident-outage');
  await page.getByRole('link', {name: 'Continue at broker 1'}).click();

  const finding = page.locator('.findings > li:only-child', {has: page.locator('.consequences', {hasText: 'drafts'})});
  await finding.waitFor().catch(async () => assert.fail(`not one finding: ${await page.locator('main').innerText()}`));
  assert.match(await finding.locator('> strong').textContent(), /Broker 3/);
  assert.doesNotMatch(await finding.getByRole('button').first().getAttribute('aria-label'), /unclean|delete/);
  for (const name of ['Brokers', 'Controllers']) {
    await page.getByRole('table', {name}).locator('tbody tr').nth(2).getByText('down', {exact: true}).waitFor();
  }
  await photo('incident-broker');
  await finding.getByRole('link', {name: 'Broker 3'}).first().click();
  await page.getByRole('heading', {level: 1, name: 'Broker 3'}).waitFor();

  await page.getByRole('link', {name: 'Topics', exact: true}).click();
  await page.getByRole('row', {name: /^payments.*refusing writes/}).waitFor();
  assert.doesNotMatch(await page.getByRole('row', {name: /^orders.*under-replicated/}).textContent(), /refusing/);
  await photo('incident-topics');
}

await call('AdminService/CreateTopic', {name: 'orders', partitions: 3, replication_factor: 3});
await call('AdminService/CreateTopic', {name: 'payments', replication_factor: 3, configs: {'min.insync.replicas': '3'}});
await call('AdminService/CreateTopic', {name: 'drafts', replicas: [{broker_ids: [3]}]});
await call('GroupsService/CommitOffsets', {group_id: 'audit', offsets: [{topic: 'payments', next_offset: '0'}]});
// Timestamps need not rise with offsets.
await call('topics/orders/records',
  {partition: 1, records: Array.from({length: 60}, (_, i) => order(i, i === POISON + 9 ? 30 : 29, i === POISON ? 'twelve' : undefined))});
const release = await stuckConsumer();
let next = 60;
const shop = setInterval(() => call('topics/orders/records', {partition: 1, records: [order(next++, 0)]}).catch(console.error), 500);

await browse(address, async (page, complaints) => {
  page.setDefaultTimeout(60000);
  await findTheRecord(page);
  await lookBack(page);
  assert.deepEqual(complaints, []);
  clearInterval(shop);
  await release();
  await call('GroupsService/DeleteGroup', {group_id: 'billing'});
  await loseTheBroker(page);
  assert.deepEqual(complaints.filter(one => !/^asks for http:\/\/127\.|^Failed to load resource/.test(one)), []);
});
console.log('two clicks lead to the record, and the killed broker is one finding');
