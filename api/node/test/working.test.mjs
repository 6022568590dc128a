import assert from 'node:assert/strict';
import { once } from 'node:events';
import { BuryJob, RetryJob } from 'weirlog';
import { brokerTest, connect, eventually, numbers, proxy } from './support.mjs';

brokerTest('a handler finishes, retries and buries jobs', {}, async ({ client, topic, fill, warnings }) => {
  await client.queues.create(topic, { backoffMs: 10 });
  await fill(['good', 'throws', 'later', 'bad']);
  const stop = new AbortController();
  const bug = new TypeError('😀'.repeat(1000));
  const errors = { throws: bug, later: new RetryJob('busy', { delayMs: 1 }), bad: new BuryJob('no') };
  const seen = [];
  await client.work(topic, ({ text, attempt }) => {
    if (seen.push(`${text} ${attempt}`) === 6) stop.abort();
    if (attempt === 1 && errors[text]) throw errors[text];
  }, { signal: stop.signal });
  assert.deepEqual(seen.sort(), ['bad 1', 'good 1', 'later 1', 'later 2', 'throws 1', 'throws 2']);
  assert.deepEqual(warnings.map(({ reason, cause }) => [reason, cause]), [['HANDLER_FAILED', bug]]);
  // A buried job is dying until its letter is stored.
  await eventually(async () => (await client.queues.describe(topic)).dead > 0);
  const { done, dead, leased } = await client.queues.describe(topic);
  assert.deepEqual({ done, dead, leased }, { done: 3, dead: 1, leased: 0 });
});

brokerTest('running jobs survive a lost connection', {}, async ({ t, client, topic, fill }) => {
  await client.queues.create(topic);
  await fill(numbers(8));
  const second = await proxy(t);
  const stop = new AbortController();
  let running = 0;
  await connect(t, second.address).work(topic, async () => {
    if (++running < 4) return once(stop.signal, 'abort');
    second.stop();
    stop.abort();
  }, { concurrency: 4, signal: stop.signal });
  const { done, ready } = await client.queues.describe(topic);
  assert.deepEqual({ running, done, ready }, { running: 4, done: 4, ready: 4 });
});

brokerTest('jobs that were leased ahead go back when a fast handler hangs', {}, async ({ client, topic, fill }) => {
  await client.queues.create(topic, { leaseMs: 3_600_000 });
  await fill(numbers(2000));
  const stop = new AbortController();
  let begun = 0;
  let hangs = false;
  const worker = client.work(topic, async () => {
    if (++begun % 100 > 0) return;
    // The handler stops at the first job behind which others wait.
    hangs = (await client.queues.describe(topic)).ready < 2000 - begun;
    if (hangs) await once(stop.signal, 'abort');
  }, { signal: stop.signal });
  await eventually(async () => {
    const { leased, done } = await client.queues.describe(topic);
    return hangs && leased === 1 && done === begun - 1;
  });
  stop.abort();
  await worker;
  const [next] = await client.queues.take(topic);
  assert.deepEqual([Number(next.offset), next.attempt], [begun, 1]);
});

brokerTest('write settles a job only once', {}, async ({ client, topic, warnings }) => {
  await Promise.all([client.queues.create(topic), client.topics.create(`${topic}-out`)]);
  await client.queues.put(topic, { value: 'v' });
  const stop = new AbortController();
  let write;
  await client.work(topic, (job) => {
    stop.abort();
    write = () => client.write([{ topic: `${topic}-out`, value: job.value }], { job });
    return write();
  }, { signal: stop.signal });
  await assert.rejects(write(), { reason: 'STALE_RECEIPT', outcome: 'NOT_APPENDED' });
  assert.deepEqual(warnings, []);
});

brokerTest('a worker reports a handler that hangs and a missing queue', {}, async ({ client, topic, fill }) => {
  await client.queues.create(topic);
  await fill(['v']);
  const stop = new AbortController();
  const hang = () => new Promise(() => stop.abort());
  await assert.rejects(client.work(topic, hang, { signal: stop.signal, stopTimeoutMs: 10 }), { name: 'TimeoutError' });
  assert.ok((await client.queues.list()).includes(topic));
  await client.queues.delete(topic);
  await assert.rejects(client.work(topic, hang), { reason: 'UNKNOWN_QUEUE' });
});

brokerTest('a worker warns of a handler that outlasts its hold', {}, async ({ t, client, topic, fill }) => {
  await client.queues.create(topic);
  await fill(['quick', 'stuck']);
  const stop = new AbortController();
  const messages = [];
  const onWarning = ({ message }) => stop.abort(messages.push(message));
  await connect(t, process.env.WEIRLOG_TEST_ADDRESS, { onWarning })
    .work(topic, ({ text }) => text === 'stuck' && once(stop.signal, 'abort'), { signal: stop.signal, maxHoldMs: 50 });
  assert.equal(messages.length, 1);
  assert.match(messages[0], /@1 has exceeded maxHoldMs/);
});
