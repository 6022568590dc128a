import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { Client, TlsError } from 'weirlog';
import { certificates, needsOpenssl } from './certificates.mjs';
import { FakeBroker, writeOne } from './fake-broker.mjs';
import { brokerTest, connect, eventually, numbers, proxy } from './support.mjs';

const unavailable = () => Promise.reject(new Error('the issuer is down'));

test('a token function that fails for a moment fails no record', async (t) => {
  const broker = await FakeBroker.start(t);
  const faults = [];
  const producer = connect(t, broker.address, { token: () => (faults.shift() ?? (() => 'token'))() }).producer();
  for (const fault of [unavailable, unavailable, () => '', () => undefined]) {
    faults.push(fault);
    broker.disconnect(); // An open stream needs no token.
    await Promise.all(numbers(100).map((value) => producer.send('t', { value })));
  }
  assert.deepEqual([broker.records, faults], [400, []]);
});

test('a token function that keeps failing gives an AccessError with its cause', async (t) => {
  const client = connect(t, (await FakeBroker.start(t)).address, { token: unavailable, timeoutMs: 1000 });
  await assert.rejects(writeOne(client), { name: 'AccessError', outcome: 'NOT_APPENDED', message: /the issuer is down/ });
});

test('a token function that hangs ends a call at its deadline', async (t) => {
  const client = connect(t, (await FakeBroker.start(t)).address, { token: () => new Promise(() => {}), timeoutMs: 200 });
  await assert.rejects(writeOne(client), { reason: 'TIMED_OUT', outcome: 'NOT_APPENDED' });
});

brokerTest('a worker outlasts a failing token function', {}, async ({ t, client, topic, fill }) => {
  await client.queues.create(topic, { deadTopic: '' });
  await fill(numbers(2));
  const second = await proxy(t);
  const stop = new AbortController();
  let down = false;
  // The warning comes once the outage has exceeded timeoutMs.
  const options = { token: () => (down ? unavailable() : 'token'), timeoutMs: 2000, onWarning: () => (down = false) };
  await connect(t, second.address, options).work(topic, ({ text }) => {
    if (text === '1') return stop.abort();
    down = true;
    second.stop();
  }, { signal: stop.signal });
  assert.deepEqual([(await client.queues.describe(topic)).done, down], [2, false]);
});

for (const source of ['files', 'a function']) {
  test(`a renewed certificate is taken from ${source}, also after a gap`, needsOpenssl, async (t) => {
    const { files, load, renew } = certificates(t);
    const broker = await FakeBroker.start(t, { tls: renew() });
    const client = connect(t, broker.address, { tls: source === 'files' ? files : { load } });
    await writeOne(client);
    for (const damage of [() => rmSync(files.keyFile), () => writeFileSync(files.certFile, ''), renew]) {
      damage();
      broker.stop();
      const { retries } = client.metrics();
      const written = writeOne(client);
      await eventually(() => client.metrics().retries > retries + 1);
      broker.tls = renew();
      await broker.restart();
      await written;
    }
    assert.equal(broker.records, 4);
  });
}

test('a wrong path of a TLS file is reported at once', () => {
  assert.throws(() => new Client('127.0.0.1:1', { tls: { caFile: 'missing.crt' } }), TlsError);
});
