import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { test } from 'node:test';
import { FakeBroker, refuse } from './fake-broker.mjs';
import { brokerTest, connect, eventually, listen, numbers, program } from './support.mjs';

/** Shorter than the defaults for which these programs must not wait. */
const prompt = { timeout: 25_000 };

/** Returns the address of a listener with a full backlog, which drops further packets. */
async function droppingAddress(t) {
  const { child } = program(t, `
    const server = (await import('node:net')).createServer().listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
      console.log(String(server.address().port));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });`);
  const port = Number(await once(child.stdout, 'data'));
  const sockets = numbers(4).map(() => net.connect(port, '127.0.0.1').on('error', () => {}));
  t.after(() => sockets.forEach((socket) => socket.destroy()));
  await once(sockets[0], 'connect');
  return `127.0.0.1:${port}`;
}

for (const [name, tls, start] of [
  ['is silent', false, async (t) => (await listen(t, () => {})).address],
  ['is silent in the TLS handshake', true, async (t) => (await listen(t, () => {})).address],
  ['drops packets', false, droppingAddress],
]) {
  test(`a process ends after close if a host ${name}`, prompt, async (t) => {
    const { ended } = program(t, `
      const client = new Client('${await start(t)}', { tls: ${tls}, timeoutMs: 500 });
      await client.topics.list().catch(({ name }) => console.log(name));
      await client.close();`);
    assert.deepEqual(await ended, [0, 'TimeoutError\n']);
  });
}

test('a process ends after a close in the TCP handshake', prompt, async (t) => {
  const { ended } = program(t, `
    const client = new Client('${(await listen(t, () => {})).address}', { tls: true });
    let sockets = 0;
    (await import('node:diagnostics_channel')).subscribe('net.client.socket', () => ++sockets === 2 && client.close());
    await client.topics.list().catch(({ name }) => console.log(name));`);
  assert.deepEqual(await ended, [0, 'ClosedError\n']);
});

test('one Ctrl-C ends a program whose broker is down', prompt, async (t) => {
  const broker = await FakeBroker.start(t);
  const { child, ended } = program(t, `
    const client = new Client('${broker.address}');
    const [signal, producer] = [shutdownSignal(), client.producer()];
    const sent = producer.send('t', { value: 'v' }).catch(({ name }) => console.log(name));
    await Promise.all([sent, client.work('q', () => {}, { signal })]);
    await client.close();`);
  broker.append = () => {
    broker.stop();
    child.kill('SIGINT');
  };
  assert.deepEqual(await ended, [0, 'ConnectionError\n']);
});

test('a timeout shortens a close that has begun, and the failed records are counted', prompt, async (t) => {
  const warnings = [];
  const client = connect(t, (await listen(t, () => {})).address, { onWarning: ({ message }) => warnings.push(message) });
  const producer = client.producer();
  const sends = numbers(3).map((value) => assert.rejects(producer.send('t', { value }), { name: 'ClosedError' }));
  await Promise.all([client.close(), client.close({ timeoutMs: 10 }), ...sends]);
  assert.match(warnings.join(), /^3 record\(s\) failed[^,]*$/);
});

brokerTest('close writes lingering records and keeps its timeout while a handler hangs', {}, async ({ client, topic, fill }) => {
  await client.queues.create(topic, { deadTopic: '' });
  await fill(['v']);
  let sent;
  const hang = () => new Promise(() => (sent = client.producer({ lingerMs: 100_000 }).send(topic, { value: 'w' })));
  const worked = assert.rejects(client.work(topic, hang, { stopTimeoutMs: 100_000 }), { name: 'TimeoutError' });
  await eventually(() => sent !== undefined);
  const closed = client.close();
  assert.equal((await sent).offset, 1);
  await Promise.all([client.close({ timeoutMs: 0 }), closed, worked]);
});

test('a missing topic delays no other', prompt, async (t) => {
  const broker = await FakeBroker.start(t);
  const { DescribeCluster } = broker.methods;
  // The lookup stays undecided until the other topic has its record.
  broker.methods.DescribeCluster = (request, stream) => (request.topics.includes('missing') && broker.records === 0
    ? refuse(stream, { code: 14, reason: 'OVERLOADED' })
    : DescribeCluster(request));
  const producer = connect(t, broker.address).producer();
  const missing = numbers(15).map((value) => assert.rejects(producer.send('missing', { value }), { reason: 'UNKNOWN_TOPIC' }));
  await producer.send('t', { value: 'v' });
  await Promise.all(missing);
});

test('deliveryTimeoutMs bounds the lookup of a topic', prompt, async (t) => {
  const producer = connect(t, (await listen(t, () => {})).address).producer({ deliveryTimeoutMs: 100 });
  await assert.rejects(producer.send('t', { value: 'v' }), { name: 'TimeoutError', outcome: 'NOT_APPENDED' });
});

test('a record does not fail at the deadline of another partition', prompt, async (t) => {
  const broker = await FakeBroker.start(t);
  const { InitProducer } = broker.methods;
  const producer = connect(t, broker.address).producer({ deliveryTimeoutMs: 8000 });
  let refusals = 0;
  let later;
  broker.methods.InitProducer = (_, stream) => {
    if (++refusals === 2) later = producer.send('t', { value: 'v', partition: 1 });
    if (refusals > 2) return InitProducer();
    refuse(stream, { code: 14, reason: 'OVERLOADED', retry_delay_ms: 4000 });
  };
  await assert.rejects(producer.send('t', { value: 'v', partition: 0 }), { reason: 'OVERLOADED' });
  assert.equal((await later).partition, 1);
});
