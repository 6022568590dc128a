import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeBroker, writeOne } from './fake-broker.mjs';
import { connect } from './support.mjs';

const STRANGERS = {
  'with the same name': [{}, {}],
  'without an identity': [{}, { identity: '' }],
  'when neither has an identity': [{ identity: '' }, { identity: '', clusterId: 'other' }],
};

function watched(t, { address }, options) {
  const warnings = [];
  return { warnings, client: connect(t, address, { onWarning: ({ reason }) => warnings.push(reason), ...options }) };
}

for (const [name, [ours, theirs]] of Object.entries(STRANGERS)) {
  test(`nothing is written to another cluster at an advertised address, ${name}`, async (t) => {
    const stranger = await FakeBroker.start(t, theirs);
    const own = await FakeBroker.start(t, { ...ours, advertised: stranger.address });
    const { client, warnings } = watched(t, own);
    await client.producer().send('t', { value: 'v' });
    own.stop();
    await assert.rejects(client.producer({ deliveryTimeoutMs: 400 }).send('t', { value: 'v' }), { outcome: 'NOT_APPENDED' });
    assert.deepEqual([own.records, stranger.records, warnings], [1, 0, ['CLUSTER_MISMATCH']]);
  });
}

test('another cluster that takes over an advertised address gets no record and no token', async (t) => {
  const second = await FakeBroker.start(t);
  const first = await FakeBroker.start(t, { identity: second.identity, advertised: second.address });
  const { client } = watched(t, first, { token: 'secret' });
  await client.producer().send('t', { value: 'v' });
  await second.restart();
  Object.assign(second, { identity: 'other', tokensSeen: 0 });
  await client.producer().send('t', { value: 'v' });
  assert.deepEqual([first.records, second.records, second.tokensSeen], [1, 1, 0]);
});

test('an advertised address that refuses the check gets no token, and is not called another cluster', async (t) => {
  const leader = await FakeBroker.start(t, { refusesChecks: true });
  const given = await FakeBroker.start(t, { identity: leader.identity, advertised: leader.address });
  const { client, warnings } = watched(t, given, { token: 'secret' });
  await client.producer().send('t', { value: 'v' });
  assert.deepEqual([given.records, leader.tokensSeen, warnings], [1, 0, []]);
});

test('a client follows a new cluster at a given address, unless sameCluster forbids it', async (t) => {
  const broker = await FakeBroker.start(t);
  const [following, staying] = [watched(t, broker), watched(t, broker, { sameCluster: true })];
  await Promise.all([writeOne(following.client), writeOne(staying.client)]);
  broker.identity = 'new';
  await writeOne(following.client);
  for (const connection of ['old', 'new']) {
    await assert.rejects(writeOne(staying.client), { reason: 'CLUSTER_MISMATCH', outcome: 'NOT_APPENDED' }, connection);
  }
  assert.deepEqual([broker.records, following.warnings], [3, ['CLUSTER_MISMATCH']]);
});

test('a cluster that gains an identity stays the same', async (t) => {
  const broker = await FakeBroker.start(t, { identity: '', clusterId: 'größe' });
  const { client, warnings } = watched(t, broker, { sameCluster: true });
  await writeOne(client);
  broker.identity = 'upgraded';
  await broker.restart();
  await writeOne(client);
  assert.deepEqual([broker.records, warnings], [2, []]);
});

test('bootstrapOnly connects to no advertised address', async (t) => {
  const leader = await FakeBroker.start(t);
  const given = await FakeBroker.start(t, { identity: leader.identity, advertised: leader.address });
  await connect(t, given.address, { bootstrapOnly: true }).producer().send('t', { value: 'v' });
  assert.deepEqual([given.records, leader.connections], [1, 0]);
});

test('the proxy variables do not divert a connection', async (t) => {
  const [broker, proxy] = [await FakeBroker.start(t), await FakeBroker.start(t)];
  const before = process.env;
  t.after(() => (process.env = before));
  process.env = { http_proxy: `http://${proxy.address}`, grpc_proxy: `http://${proxy.address}` };
  await writeOne(connect(t, broker.address));
  assert.deepEqual([broker.records, proxy.connections], [1, 0]);
});
