// A program that was written for version 0.4.0 of the library. It must never change.
// @ts-check
import { setTimeout } from 'node:timers/promises';
import { Client } from 'weirlog';

const client = new Client(process.argv[2], { token: process.env.WEIRLOG_TOKEN, bootstrapOnly: true, sameCluster: true });
await client.topics.create('orders', { partitions: 1 });

const producer = client.producer();
await producer.ready();
await Promise.all(['two books', 'a lamp'].map((value) => producer.send('orders', { value })));
const reader = client.consumer('orders', { untilEnd: true, compression: 'gzip', rack: 'west' });
for await (const { offset, text } of reader) console.log('read', offset, text);
const { recordsSent, recordsReceived } = client.metrics();
console.log('at the end', reader.reachedEnd, 'sent', recordsSent, 'received', recordsReceived);

const member = client.consumer([], {
  pattern: 'orders.*',
  group: 'billing',
  untilEnd: true,
  onAssigned: (partitions) => console.log('assigned', partitions.length),
  onRevoked: (partitions) => console.log('revoked', partitions.length),
});
for await (const { text } of member) console.log('billed', text);
console.log('committed', (await client.groups.describe('billing')).partitions[0].committed);

const { queues } = client;
async function take() {
  const [job] = await queues.take('orders');
  console.log('job', job.topic, job.text, 'in attempt', job.attempt, 'suspect', job.suspect);
  return job;
}

await client.topics.create('orders.dead', { partitions: 1 });
await queues.create('orders', { maxCrashes: 3, deadTopic: 'orders.dead' });
await queues.pause('orders');
console.log('paused', (await queues.status('orders')).paused);
await queues.resume('orders');
const first = await take();
await queues.settle(first, 'retry', { delayMs: 3600000 });
console.log('dropped', await queues.drop('orders', await take()));
console.log('retried', await queues.retry('orders', first), await queues.retryAll('orders'));
await queues.settle(await take(), 'bury');
while ((await queues.status('orders')).deadLetters === 0) await setTimeout(20);
const { put, goneBy } = await queues.status('orders');
console.log('put', put, 'gone', JSON.stringify(goneBy));
console.log('redriven', await queues.kick('orders', { redrive: true }));
await queues.settle(await take(), 'done');

await client.groups.delete('billing');
await queues.delete('orders');
for (const topic of ['orders', 'orders.dead']) await client.topics.delete(topic);
await client.close({ timeoutMs: 30000 });
