// A program that was written for version 0.5.0 of the library. It must never change.
// @ts-check
import { Client, WeirlogError } from 'weirlog';

const client = new Client(process.argv[2], { token: process.env.WEIRLOG_TOKEN, traceBaggage: false, onWarning: () => {} });
await client.topics.create('orders', { partitions: 1, configs: { 'retention.ms': '30d' } });
console.log('retention', (await client.topics.describe('orders')).configs['retention.ms']);
await client.append({ topic: 'orders', partition: 0 }, ['two books', 'a lamp', 'a pen'].map((value) => ({ value })));

for (const repeatUnfinished of [true, false]) {
  await client.groups.seek('billing', { topic: 'orders' }, 'earliest');
  const stop = new AbortController();
  for await (const batch of client.consumer('orders', { group: 'billing', signal: stop.signal, repeatUnfinished }).batches()) {
    stop.abort();
    for (const { text } of batch) {
      console.log('repeat', repeatUnfinished, 'left at', text);
      break;
    }
  }
  console.log('committed', (await client.groups.describe('billing')).partitions[0].committed);
}

for (const resetTo of /** @type {const} */ (['earliest', 'error'])) {
  await client.groups.seek('billing', { topic: 'orders' }, 'earliest');
  const consumer = client.consumer('orders', { group: 'billing', from: 'latest', resetTo });
  const [first] = await consumer.poll({ waitMs: 30000 });
  await consumer.seek(first, 100);
  try {
    console.log('reset to', (await consumer.poll({ waitMs: 30000 }))[0].text);
  } catch (error) {
    console.log('refused', error instanceof WeirlogError && error.reason);
  }
  await consumer.close();
}

await client.groups.delete('billing');
await client.topics.delete('orders');
await client.close();
