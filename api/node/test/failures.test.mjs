// Provokes each row of the table of failures that all libraries share.
import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { test } from 'node:test';
import { status } from '@grpc/grpc-js';
import { fromProblem, isTransient } from '../dist/problems.js';
import { certificates, needsOpenssl } from './certificates.mjs';
import { FakeBroker, notAppended, refuse, refuseAsProxy, writeOne } from './fake-broker.mjs';
import { connect, numbers } from './support.mjs';

const { situations, statuses, reasons } = JSON.parse(readFileSync(new URL('../../conformance/failures.json', import.meta.url)));

/** A retry meets a final refusal, whose error keeps the first attempt's outcome. */
const answering = (answer, options) => ({ broker, open }) => {
  broker.methods.Write = (_, stream) => {
    broker.methods.Write = (_, again) => refuse(again, { code: status.INVALID_ARGUMENT, reason: 'RETRIED' });
    answer(stream, broker);
  };
  return open({ timeoutMs: 30_000, ...options });
};

/** Makes the client notice a closed connection, so that its next write has a certain outcome. */
const noticeLoss = (client) => assert.rejects(client.producer({ deliveryTimeoutMs: 300 }).send('t', { value: 'v' }));

/** Each returns a client whose next write meets the situation. */
const SITUATIONS = {
  'connection-refused': ({ broker, open }) => {
    broker.stop();
    return open();
  },
  'connection-broken': answering((_, broker) => broker.disconnect()),
  'no-answer': answering(() => {}),
  'http-413': answering((stream) => refuseAsProxy(stream, 413)),
  'http-502': answering((stream) => refuseAsProxy(stream, 502)),
  'message-too-large': answering((stream) =>
    refuse(stream, { code: status.RESOURCE_EXHAUSTED, message: 'gRPC message exceeds maximum size 1: 2' })),
  'unknown-method': answering((stream) => refuse(stream, { code: status.UNIMPLEMENTED })),
  'token-function-fails': ({ open }) => open({ token: () => Promise.reject(new Error('down')) }),
  'tls-files-missing': ({ t, open }) => {
    const { files, renew } = certificates(t);
    renew();
    const client = open({ tls: files });
    rmSync(files.keyFile);
    return client;
  },
  'foreign-learned-address': async ({ t, broker, open }) => {
    broker.advertised = (await FakeBroker.start(t)).address;
    const client = open();
    await writeOne(client);
    broker.stop();
    await noticeLoss(client);
    return client;
  },
  'foreign-given-address': async ({ broker, open }) => {
    const client = open({ sameCluster: true });
    await writeOne(client);
    broker.identity = 'new';
    return client;
  },
};

async function verify(t, provoke, row) {
  const broker = await FakeBroker.start(t);
  const open = (options) => connect(t, broker.address, { timeoutMs: 8000, onWarning() {}, ...options });
  const client = await provoke({ t, broker, open });
  const { retries } = client.metrics();
  const error = await writeOne(client).then(() => assert.fail('written'), (thrown) => thrown);
  assert.deepEqual([client.metrics().retries > retries, error.outcome], [row.retry, row.outcome], error.message);
  if (row.reasons) assert.ok(row.reasons.includes(error.reason), error.reason);
}

test('failures are classified as the table says', { concurrency: true }, async (t) => {
  await Promise.all([
    ...Object.entries(situations).map(([name, row]) =>
      t.test(name, name.startsWith('tls') ? needsOpenssl : {}, (t) => verify(t, SITUATIONS[name], row))),
    ...statuses.map((row) => t.test(row.name, (t) =>
      verify(t, answering((stream) => refuse(stream, { ...row, code: status[row.code] }), { sameCluster: true }), row))),
  ]);
});

test('reasons are retried as the table says', () => {
  for (const [reason, rule] of Object.entries(reasons)) {
    if (rule === 'retry' || rule === 'final') assert.equal(isTransient(fromProblem({ reason })), rule === 'retry', reason);
  }
});

test('a producer shrinks its batches to the limit of a topic', async (t) => {
  const broker = await FakeBroker.start(t);
  const { append } = broker;
  let refusals = 0;
  broker.append = (request) => {
    if (request.batch.length < 200_000) return append(request);
    refusals++;
    return notAppended({ reason: 'BATCH_TOO_LARGE' });
  };
  const producer = connect(t, broker.address).producer({ batchBytes: 512 << 10, deliveryTimeoutMs: 30_000 });
  const send = (bytes) => producer.send('t', { value: Buffer.alloc(bytes), partition: 0 });
  const places = await Promise.all(numbers(3000).map(() => send(1000)));
  assert.deepEqual(places.map(({ offset }) => `${offset}`), numbers(3000));
  assert.equal(refusals, 2);
  await assert.rejects(send(300_000), { name: 'RecordTooLargeError', outcome: 'NOT_APPENDED' });
});

test('a proxy that denies access gives an AccessError', async (t) => {
  await Promise.all([[401, 'NOT_LOGGED_IN'], [403, 'NOT_ALLOWED']].map(async ([code, reason]) => {
    const broker = await FakeBroker.start(t);
    broker.methods.DescribeCluster = (_, stream) => refuseAsProxy(stream, code);
    await assert.rejects(writeOne(connect(t, broker.address, { timeoutMs: 2000 })), { name: 'AccessError', reason });
  }));
});
