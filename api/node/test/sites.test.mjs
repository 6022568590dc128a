// A client has the addresses of two sites.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Sites, toReport } from '../dist/sites.js';
import { FakeBroker, notAppended, refuse, writeOne } from './fake-broker.mjs';
import { connect } from './support.mjs';

const NOT_PRIMARY = { code: 9, reason: 'POLICY_VIOLATION', metadata: { not_primary: 'true' } };

async function pair(t) {
  const east = await FakeBroker.start(t, { identity: 'east', site: 'PRIMARY/0/east' });
  const west = await FakeBroker.start(t, { identity: 'west', site: 'STANDBY/0/east' });
  return { east, west, open: (options) => connect(t, [east.address, west.address], options) };
}

test('a client follows the histories that all libraries follow', () => {
  const table = JSON.parse(readFileSync(new URL('../../conformance/sites.json', import.meta.url)));
  for (const [name, history] of Object.entries(table)) {
    const sites = new Sites(['a', 'b']);
    for (const [address, cluster, site, ...expected] of history) {
      assert.deepEqual([sites.meet(address, toReport(cluster, site)), sites.own.cluster], expected, `${name}: ${address} ${site}`);
    }
  }
});

test('refused records go to the new primary in their order, with a producer id of that site', async (t) => {
  const { east, west, open } = await pair(t);
  const producer = open().producer();
  const send = () => producer.send('t', { value: 'v', partition: 0 }).then(({ offset }) => offset);
  await send();
  const sent = [];
  let asked = 0;
  west.methods.InitProducer = () => ({ producerId: ++asked });
  east.append = () => {
    if (sent.length < 3) sent.push(send());
    else west.site = 'PRIMARY/1/east';
    return notAppended(NOT_PRIMARY);
  };
  sent.push(send());
  await sent[0];
  assert.deepEqual([await Promise.all(sent), east.records, west.records, asked], [[0, 1, 2], 1, 3, 1]);
});

test('an unanswered write is not repeated in the other site', async (t) => {
  const { east, west, open } = await pair(t);
  const client = open();
  east.methods.Write = (_, stream) => {
    west.site = 'PRIMARY/1/east';
    east.methods.Write = (_, next) => refuse(next, NOT_PRIMARY);
    refuse(stream, { code: 4, reason: 'TIMED_OUT' });
  };
  await assert.rejects(writeOne(client), { outcome: 'UNKNOWN' });
  await writeOne(client);
  assert.equal(west.records, 1);
});

test('the first write goes to the primary of the latest term', async (t) => {
  const { east, west, open } = await pair(t);
  west.site = 'PRIMARY/1/east';
  await writeOne(open());
  assert.deepEqual([east.records, west.records], [0, 1]);
});

test('a login that only the primary knows is enough', async (t) => {
  const { east, west, open } = await pair(t);
  const refuseLogin = (_, stream) => refuse(stream, { code: 16, reason: 'LOGIN_REFUSED' });
  east.site = 'DEMOTED/1/east';
  west.site = 'PRIMARY/1/east';
  east.methods.DescribeCluster = refuseLogin;
  await writeOne(open({ token: 'new' }));
  assert.equal(west.records, 1);
  west.methods.DescribeCluster = refuseLogin;
  await assert.rejects(writeOne(open({ token: 'wrong' })), { reason: 'LOGIN_REFUSED' });
});

test('a client that asks for a rehearsal writes nowhere else', async (t) => {
  const { east, west, open } = await pair(t);
  await assert.rejects(writeOne(open({ rehearsal: true, timeoutMs: 500 })), { outcome: 'NOT_APPENDED' });
  west.site = 'REHEARSING/0/east';
  await writeOne(open({ rehearsal: true }));
  assert.deepEqual([east.records, west.records, west.rehearsalCalls > 0], [0, 1, true]);
});
