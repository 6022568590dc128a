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

brokerTest('dead jobs can be redriven or kicked', {}, async ({ client: { queues }, topic, fill }) => {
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

brokerTest('letters that are deleted before a kick are counted', {}, async ({ client: { queues, topics }, topic, fill }) => {
  const dead = `${topic}.dead`;
  await topics.create(dead, { configs: { 'retention.queue': dead } });
  await queues.create(topic, { deadTopic: dead });
  await queues.create(dead, { deadTopic: '' });
  await fill(['a']);
  await queues.settle((await queues.take(topic))[0], 'bury');
  await until(queues, dead, ({ ready }) => ready > 0);
  assert.equal((await queues.status(topic)).deletedLetters, undefined);
  await queues.settle((await queues.take(dead))[0], 'done');
  await until(queues, topic, ({ deletedLetters }) => deletedLetters === 1);
});

brokerTest('a crashed job is a suspect, and dies at the crash limit', {}, async ({ client: { queues }, topic, fill }) => {
  await queues.create(topic, { deadTopic: '', leaseMs: 500, maxCrashes: 2 });
  await fill(['a']);
  for (const suspect of [false, true]) assert.equal((await queues.take(topic))[0].suspect, suspect);
  await until(queues, topic, ({ dead }) => dead === 1);
});

brokerTest('a queue gets a dead topic unless it declines, and neither causes a warning', {}, async ({ t, client, topic, warnings }) => {
  const emitted = [];
  const listener = ({ name, message }) => name === 'WeirlogWarning' && emitted.push(message);
  process.on('warning', listener);
  t.after(() => process.off('warning', listener));
  await client.queues.create(`${topic}-declined`, { topics: [topic], deadTopic: '' });
  await client.queues.create(topic);
  await assert.rejects(client.topics.create(`${topic}.dead`), { reason: 'TOPIC_EXISTS' });
  await client.topics.create(`${topic}-declined.dead`);
  assert.deepEqual(emitted, []);
  assert.deepEqual(warnings, []);
});
