import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { AccessError, Client, ClosedError, ConnectionError, TlsError } from 'weirlog';
import { connect, listen } from './support.mjs';

const { WEIRLOG_TEST_SECURE_ADDRESS: SECURE, WEIRLOG_TEST_CA, WEIRLOG_TEST_WRONG_CA, WEIRLOG_TEST_TOKEN } = process.env;
const secure = { skip: !SECURE && 'needs WEIRLOG_TEST_SECURE_ADDRESS', timeout: 60_000 };
const secured = (t, options) => connect(t, SECURE, { tls: { ca: readFileSync(WEIRLOG_TEST_CA) }, ...options });

test('without a broker every call names the address, and nothing is appended', async (t) => {
  const gone = await listen(t, () => {});
  const silent = await listen(t, () => {});
  const http = await listen(t, (socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  gone.stop();
  await Promise.all([gone, silent, http].flatMap(({ address }) => {
    const client = connect(t, address, { timeoutMs: 500 });
    const expected = { name: /ConnectionError|TimeoutError/, outcome: 'NOT_APPENDED', message: new RegExp(address) };
    return [
      client.producer({ deliveryTimeoutMs: 500 }).send('t', { value: 'v' }),
      client.write([{ topic: 't', value: 'v' }]),
      client.consumer('t').poll({ waitMs: 30_000 }),
      client.work('q', () => {}),
    ].map((call) => assert.rejects(call, expected));
  }));
});

test('closing ends the waits of other tasks', async (t) => {
  const client = new Client((await listen(t, () => {})).address);
  const producer = client.producer();
  const waits = [
    assert.rejects(producer.send('t', { value: 'v' }), { name: 'ClosedError', outcome: 'NOT_APPENDED' }),
    assert.rejects(client.topics.list(), ClosedError),
    client.consumer('t').batches().next(),
    client.work('q', () => {}),
  ];
  await Promise.all([producer.close({ timeoutMs: 0 }), client.close(), ...waits]);
  await assert.rejects(producer.send('t', { value: 'v' }), ClosedError);
  assert.throws(() => client.consumer('t'), ClosedError);
});

test('invalid arguments are refused before anything is sent', async (t) => {
  const client = connect(t, (await listen(t, () => assert.fail('connected'))).address);
  const records = ['text', {}, { value: {} }, { value: '', partition: -1 }, { value: '', headers: ['ab'] }];
  for (const call of [
    () => new Client('localhost:x'),
    () => client.producer({ compression: 'zip' }),
    () => client.producer({ lingerMs: NaN }),
    () => client.consumer('t', { groupId: 'g' }),
    () => client.consumer('t', { from: 'start' }),
    () => client.work('q', () => {}, { concurrency: 0 }),
    () => client.work('q', function* () {}),
    ...records.map((record) => () => client.producer().send('t', record)),
  ]) await assert.rejects(async () => call(), { reason: 'INVALID_REQUEST' }, String(call));
});

test('tokens and passwords work over TLS', secure, async (t) => {
  const topic = `node-${randomUUID()}`;
  await secured(t, { token: async () => WEIRLOG_TEST_TOKEN }).topics.create(topic);
  const client = secured(t, { user: 'ann', password: 'secret' });
  await client.producer().send(topic, { value: 'v' });
  assert.equal((await client.consumer(topic).poll({ waitMs: 30_000 }))[0].text, 'v');
});

test('wrong certificates and credentials have errors of their own', secure, async (t) => {
  const list = (options) => secured(t, options).topics.list();
  await assert.rejects(list({ tls: { ca: readFileSync(WEIRLOG_TEST_WRONG_CA) } }), TlsError);
  await assert.rejects(list({ tls: { cert: 'ann.crt', key: 'ann.key' } }), TlsError);
  await assert.rejects(list({ tls: false, timeoutMs: 1000 }),
    (error) => error instanceof ConnectionError || error.reason === 'TIMED_OUT');
  for (const login of [{}, { token: 'wrong' }, { user: 'ann', password: 'wrong' }]) {
    await assert.rejects(list(login), AccessError);
  }
});
