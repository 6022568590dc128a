// Behind a load balancer one stream of a connection can fail while the others go on. These tests need no broker.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { status } from '@grpc/grpc-js';
import { scriptedCluster } from './scripted-cluster.mjs';
import { connect, eventually } from './support.mjs';

async function member(t) {
  const cluster = await scriptedCluster(t);
  const client = connect(t, cluster.addresses[0], { bootstrapOnly: true, onWarning() {} });
  const consumer = client.consumer('t', { group: 'g' });
  const nextOffset = async () => {
    cluster.append(1);
    return (await consumer.poll({ maxRecords: 1, waitMs: 30_000 }))[0]?.offset;
  };
  return { cluster, client, nextOffset };
}

test('a failed stream retires only its own connection', { timeout: 60_000 }, async (t) => {
  const { cluster, client, nextOffset } = await member(t);
  void client.work('q', () => {});
  assert.equal(await nextOffset(), 0);
  await eventually(() => cluster.workers.length === 1);
  cluster.workers[0].call.emit('error', { code: status.UNAVAILABLE });
  await eventually(() => cluster.workers.length === 2);
  assert.equal(await nextOffset(), 1);
  cluster.disconnect();
  await nextOffset();
  assert.equal([...cluster.streams][0].call.getPeer(), cluster.workers[1].call.getPeer());
});

test('a member keeps its stream on a connection that takes no more calls', { timeout: 60_000 }, async (t) => {
  const { cluster, nextOffset } = await member(t);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const ticking = setInterval(() => t.mock.timers.tick(0), 1);
  t.after(() => clearInterval(ticking));
  assert.equal(await nextOffset(), 0);
  cluster.servers[0].tryShutdown(() => {});
  assert.equal(await nextOffset(), 1);
  assert.equal(await nextOffset(), 2);
  t.mock.timers.tick(60_000);
  clearInterval(ticking);
  t.mock.timers.reset();
  await nextTurn();
  assert.equal(await nextOffset(), 3);
});
