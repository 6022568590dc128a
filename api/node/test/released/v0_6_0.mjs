// A program that was written for version 0.6.0 of the library. It must never change.
// @ts-check
import { Client, RetryJob, WeirlogError } from 'weirlog';

const client = new Client(process.argv[2], { token: process.env.WEIRLOG_TOKEN });
await client.topics.create('orders', { partitions: 1, configs: { 'retention.ms': 3600000 } });
await client.topics.create('mail', { partitions: 1 });
await client.queues.create('mail', { maxAttempts: 3, deadTopic: '' });
console.log('retention', (await client.topics.describe('orders')).configs['retention.ms']);

const producer = client.producer({ compression: 'gzip' });
for (const [key, value] of [['ann', 'two books'], ['bob', 'a lamp']]) {
  console.log('written at', (await producer.send('orders', { key, value, headers: { source: 'shop' } })).offset);
}
for await (const record of client.consumer('orders', { untilEnd: true })) {
  console.log(`${record.topic} ${record.partition} ${record.offset} ${record.key} ${record.text} ${record.header('source')}`);
}
try {
  await client.append({ topic: 'orders', partition: 0 }, [{ value: 'too late' }], { expectedOffset: 0 });
} catch (error) {
  if (!(error instanceof WeirlogError)) throw error;
  console.log(error.reason, error.outcome, error.metadata.log_end_offset);
}

const consumer = client.consumer('orders', { group: 'billing', autoCommit: false, committedOnly: true, untilEnd: true });
for await (const orders of consumer.batches()) {
  await client.write(orders.map(({ text }) => ({ topic: 'mail', value: `invoice for ${text}` })), { consumer });
}
await consumer.close();
console.log('committed', (await client.groups.describe('billing')).partitions[0].committed);

const [first] = await client.queues.take('mail');
console.log('taken', first.text);
await client.queues.settle(first, 'done');
const stop = new AbortController();
await client.work('mail', (job) => {
  console.log('job', job.text, 'in attempt', job.attempt);
  if (job.attempt === 1) throw new RetryJob('busy', { delayMs: 10 });
  stop.abort();
}, { signal: stop.signal });

await client.groups.delete('billing');
await client.queues.delete('mail');
for (const topic of ['orders', 'mail']) await client.topics.delete(topic);
await client.topics.describe('orders').catch((error) => console.log(error.reason));
await client.close();
