// The Produce stream and the tickets of puts. These tests need no broker.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Sender } from '../dist/sender.js';
import { FakeBroker, notAppended, refuse, tell, writeOne } from './fake-broker.mjs';
import { connect, numbers, program } from './support.mjs';

async function start(t, initialized) {
  const broker = await FakeBroker.start(t);
  Object.assign(broker.initialized, initialized);
  const client = connect(t, broker.address);
  const producer = client.producer();
  const send = (topic = 't', bytes = 1, partition = 0) => producer.send(topic, { value: Buffer.alloc(bytes), partition });
  return { broker, client, send };
}

for (const [name, initialized, bytes, most] of [
  ['small batches of many topics share a message', {}, 1, 19],
  ['a large batch travels alone', {}, 70_000, 1],
  ["a message stays within the broker's number of appends", { maxInFlightAppends: 1 }, 1, 1],
  ["a message stays within the broker's size", { maxRequestBytes: 50_000 }, 10_000, 4],
  ['a broker of 0.6.0 gets one batch in each message', { grouped: false }, 1, 1],
]) {
  test(name, async (t) => {
    const { broker, send } = await start(t, initialized);
    const round = () => Promise.all(numbers(20).map((topic) => send(topic, bytes)));
    await round();
    broker.produced[0].length = 0;
    const offsets = (await round()).map(({ offset }) => offset);
    assert.deepEqual(offsets, numbers(40).slice(20).map(Number));
    assert.deepEqual([broker.produced.length, Math.max(...broker.produced[0])], [1, most]);
  });
}

test('a batch above max.request.bytes is not sent, and fails no other', async (t) => {
  const { broker, client, send } = await start(t, { maxRequestBytes: 5000 });
  const tooLarge = { name: 'RecordTooLargeError', outcome: 'NOT_APPENDED', message: /max\.request\.bytes/ };
  await Promise.all([send('t', 3000), assert.rejects(send('t', 6000), tooLarge), send('t', 3000), send('t', 1, 1)]);
  assert.deepEqual([broker.records, client.metrics().retries], [3, 0]);
});

test('an append that a broken stream had sent is repeated unchanged, and stays uncertain', async (t) => {
  const { broker, send } = await start(t);
  const batches = [];
  broker.append = ({ batch }) => (batches.push(batch) === 1 ? broker.disconnect() : notAppended({ reason: 'NOT_ALLOWED' }));
  await assert.rejects(send(), { reason: 'NOT_ALLOWED', outcome: 'UNKNOWN' });
  assert.deepEqual(batches, [batches[0], batches[0]]);
});

test('a draining stream gets its answers, and no more appends', async (t) => {
  const { broker, client, send } = await start(t);
  const { append } = broker;
  broker.append = (request, stream) => {
    broker.append = append;
    tell(stream, { draining: {} });
    return append(request);
  };
  await send();
  await send();
  assert.deepEqual([broker.produced, client.metrics().retries], [[[1], [1]], 0]);
});

test('an idle stream keeps no process alive', { timeout: 10_000 }, async (t) => {
  const { address } = await FakeBroker.start(t);
  const { ended } = program(t, `console.log((await new Client('${address}').producer().send('t', { value: 'v' })).topic);`);
  assert.deepEqual(await ended, [0, 't\n']);
});

test('answers and quotas postpone a timeout up to the last deadline, and heartbeats do not', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.mock.method(performance, 'now', () => Date.now());
  for (const [message, expected] of [
    [{ heartbeat: {} }, 10],
    [{ result: { correlationId: 99 } }, 15],
    [{ throttled: { delay: { seconds: 20, nanos: 0 } } }, 35],
    [{ throttled: { delay: { seconds: 90, nanos: 0 } } }, 60],
  ]) {
    let receive;
    const stream = { connection: {}, ended: new Promise(() => {}), send() {}, finish() {}, listen: (one) => (receive = one) };
    const sender = new Sender(stream);
    receive({ initial: { maxInFlightAppends: 1, maxRequestBytes: 1000 } });
    const patience = { deadline: Date.now() + 10_000, lastDeadline: Date.now() + 60_000 };
    const errors = [];
    for (const batch of [Buffer.alloc(1), Buffer.alloc(1)]) sender.append({ batch }, patience).catch((error) => errors.push(error));
    let seconds = 0;
    for (; errors.length === 0 && seconds < 100; seconds++) {
      if (seconds === 5) receive(message);
      t.mock.timers.tick(1000);
      await nextTurn();
    }
    assert.deepEqual([seconds, ...errors.map(({ reason, outcome }) => `${reason} ${outcome}`)],
      [expected, 'TIMED_OUT UNKNOWN', 'TIMED_OUT NOT_APPENDED']);
  }
});

/** Notes the ticket of each request, with `?` if it is in doubt. Each answer has a new ticket unless a fault is planned. */
async function ticketing(t) {
  const { broker, client } = await start(t);
  const [seen, faults] = [[], []];
  broker.methods.Write = broker.methods.Put = (request, stream) => {
    seen.push(Object.hasOwn(request, 'ticket') ? `${request.ticket}${request.inDoubt ? '?' : ''}` : 'none');
    return faults.length > 0 ? faults.shift()(stream) : { ticket: Buffer.from(`${seen.length}`) };
  };
  return { client, seen, faults, put: (topic, options) => client.queues.put(topic, { value: 'v' }, options) };
}

test('a ticket serves one later put or write of its topic alone', async (t) => {
  const { client, seen, put } = await ticketing(t);
  await put('t');
  await writeOne(client);
  await put('other');
  await put('t', { delayMs: 1 });
  await client.write([{ topic: 't', value: 'v' }, { topic: 'other', value: 'v' }]);
  await client.write([{ topic: 't', value: 'v' }], { job: { queue: 'q', receipt: Buffer.from('r') } });
  await Promise.all([put('t'), put('t')]);
  assert.deepEqual(seen, ['', '1', '', 'none', 'none', 'none', '2', '']);
});

test('a ticket is repeated in doubt, replaced if refused, and dropped by a failure', async (t) => {
  const { seen, faults, put } = await ticketing(t);
  const [lost, busy, denied] = [[4, 'TIMED_OUT'], [8, 'OVERLOADED'], [7, 'NOT_ALLOWED']]
    .map(([code, reason]) => (stream) => refuse(stream, { code, reason }));
  for (const planned of [[lost], [busy, lost, busy], [() => ({ ticketRefused: true })], [denied], []]) {
    faults.push(...planned);
    await put('t').catch(({ reason }) => seen.push(reason));
  }
  assert.deepEqual(seen, ['', '', '2', '2', '2?', '2?', '6', '', '8', 'NOT_ALLOWED', '']);
});
