import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { brokerTest } from './support.mjs';

/** The test's timeout ends the wait, because it closes the client. */
async function until(queues, queue, condition) {
  while (!condition(await queues.status(queue))) await setTimeout(10);
}

brokerTest('jobs are retried, dropped and accounted for', {}, async ({ client: { queues }, topic, fill }) => {
  await fill(['a', 'b', 'c']);
  await queues.create(topic);
  const jobs = await queues.take(topic, { maxJobs: 3 });
  for (const job of jobs) await queues.settle(job, 'retry', { delayMs: 3_600_000 });
  await queues.pause(topic);
  await assert.rejects(queues.drop(topic, { topic, partition: 0 }), { reason: 'INVALID_REQUEST' });
  assert.deepEqual([await queues.drop(topic, jobs[0]), await queues.drop(topic, jobs[0])], [true, false]);
  assert.deepEqual([await queues.retry(topic, jobs[1]), await queues.retry(topic, jobs[1])], [true, false]);
  assert.equal(await queues.retryAll(topic), 1);
  assert.deepEqual(await queues.take(topic, { waitMs: 100 }), []);
  const { paused, put, ready, goneBy } = await queues.status(topic);
  assert.deepEqual({ paused, put, ready, goneBy }, { paused: true, put: 3, ready: 2, goneBy: { operator: 1 } });
  await queues.resume(topic);
  assert.equal((await queues.take(topic))[0].text, 'b');
});

brokerTest('dead jobs are kept by default, and can be redriven or kicked', {}, async ({ client: { queues }, topic, fill }) => {
  await queues.create(topic);
  await fill(['a']);
  let [job] = await queues.take(topic);
  for (const redrive of [true, false]) {
    await queues.settle(job, 'bury');
    await until(queues, topic, ({ deadLetters }) => deadLetters === 1);
    assert.equal(await queues.kick(topic, { redrive }), 1);
    [job] = await queues.take(topic);
    assert.equal(job.topic, redrive ? topic : `${topic}.dead`);
  }
});

brokerTest('a queue that declines a dead topic gets none later', {}, async ({ client, topic, fill, warnings }) => {
  await client.queues.create(topic, { deadTopic: '', leaseMs: 500, maxCrashes: 2 });
  await client.queues.create(topic, { ifNotExists: true });
  await assert.rejects(client.topics.describe(`${topic}.dead`), { reason: 'UNKNOWN_TOPIC' });
  assert.deepEqual(warnings, []);
  await fill(['a']);
  for (const attempt of [1, 2]) assert.equal((await client.queues.take(topic))[0].attempt, attempt);
  await until(client.queues, topic, ({ dead }) => dead === 1);
});

brokerTest('a queue is created even if its default dead topic is refused', {}, async ({ client, topic, warnings }) => {
  const queue = `${topic} is no topic's name`;
  await client.queues.create(queue, { topics: [topic] });
  assert.ok((await client.queues.list()).includes(queue));
  assert.equal(warnings[0].reason, 'UNSAFE_SETTING');
  assert.match(warnings.at(-1).message, /cannot use the dead topic/);
});
