// A client leaves a broker that the cluster has fenced or demoted. These tests need no broker.
import assert from 'node:assert/strict';
import net from 'node:net';
import { describe, test } from 'node:test';
import tls from 'node:tls';
import { status } from '@grpc/grpc-js';
import { BrokerWatch } from '../dist/broker-watch.js';
import { Verdict } from '../dist/verdict.js';
import { certificates, needsOpenssl } from './certificates.mjs';
import { PLACE, scriptedCluster } from './scripted-cluster.mjs';
import { connect, eventually, listen, program } from './support.mjs';

function message(brokerId, metadataIndex, { fenced = [], demoted = [], cutOff = false } = {}) {
  const brokers = [0, 1, 2].map((id) =>
    ({ brokerId: id, address: `b${id}`, fenced: fenced.includes(id), demoted: demoted.includes(id) }));
  return { brokerId, metadataIndex, brokers, cutOff };
}

// The rack has the oldest calls. A random order fails once in 3 ** 19 runs, or less.
test('the search for a first watch soon leaves a large silent rack', (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const tried = [];
  const inUse = Array.from({ length: 99 }, (_, id) =>
    ({ address: `b${id}`, seen: new Set([id]), answered: true, watch: () => new Promise(() => tried.push(id)) }));
  const watch = new BrokerWatch({ addresses: () => [], inUse: () => inUse, oldestCallAt: () => 0 });
  watch.callBegan();
  while (tried.length < 20 && now < 60_000) {
    now += 100;
    t.mock.timers.tick(100);
  }
  watch.close();
  assert.equal(tried[0], 0);
  assert.ok(Math.max(...tried) >= 33, tried.join());
});

test('the newest word of another broker decides', () => {
  for (const [messages, fenced, shunned] of [
    [[], [], []],
    [[message(0, 1), message(1, 2, { fenced: [0] })], [0], []],
    [[message(0, 3), message(1, 2, { fenced: [2] })], [], []],
    [[message(0, 2, { fenced: [0] })], [], []],
    [[message(0, 2, { fenced: [0] }), message(1, 1)], [], []],
    [[message(0, 3, { fenced: [0] }), message(1, 2, { fenced: [0] })], [0], []],
    [[message(0, 3, { fenced: [1], demoted: [2], cutOff: true }), message(1, 2)], [], [0]],
    [[message(0, 3, { demoted: [0] })], [], []],
    [[message(0, 3), message(1, 2, { demoted: [2] })], [], [2]],
  ]) {
    const verdict = new Verdict(messages);
    assert.deepEqual([[...verdict.fenced], [...verdict.shunned]], [fenced, shunned], JSON.stringify(messages));
  }
});

test('answers say more about a connection than its address', () => {
  const verdict = new Verdict([message(1, 1, { fenced: [0] })]);
  for (const [address, seen, expected] of [
    ['balancer', [0], 'surely'],
    ['balancer', [0, 1], 'perhaps'],
    ['b0', [1], undefined],
    ['b0', [], 'surely'],
    ['balancer', [], 'perhaps'],
    ['b1', [], undefined],
  ]) assert.equal(verdict.leads({ address, seen: new Set(seen) }, 0), expected, `${address} ${seen}`);
});

function join(socket, address) {
  const [host, port] = address.split(':');
  const broker = net.connect(port, host).on('error', () => socket.destroy());
  socket.on('error', () => {}).on('close', () => broker.destroy()).pipe(broker).pipe(socket);
  return broker;
}

/** Gives each connection to the next of the targets. After `freeze` it leaves all bytes unread. */
async function forwarder(t, targets) {
  let [turn, frozen] = [0, false];
  const front = await listen(t, (socket) => socket.once('readable', () => {
    // The client probes a host with an empty connection, which must not use up a turn.
    if (frozen || socket.readableLength === 0) return;
    front.sockets.push(join(socket, targets[turn++ % targets.length]));
  }));
  const freeze = () => {
    frozen = true;
    front.sockets.forEach((socket) => socket.unpipe().pause());
  };
  return { address: front.address, freeze };
}

function judged(name, body) {
  test(name, { timeout: 60_000 }, async (t) => {
    const cluster = await scriptedCluster(t);
    const fronts = await Promise.all(cluster.addresses.map((address) => forwarder(t, [address])));
    cluster.addresses = fronts.map(({ address }) => address);
    const balancer = await forwarder(t, cluster.addresses);
    // No stream falls silent, so only the verdict can move it.
    const beat = () => [...cluster.streams, ...cluster.workers].forEach(({ call }) => call.write({ heartbeat: {} }));
    const beating = setInterval(beat, 500);
    t.after(() => clearInterval(beating));
    const warnings = [];
    const options = { timeoutMs: 600_000, onWarning: ({ message }) => warnings.push(message) };
    const open = (balanced) => {
      const client = connect(t, balanced ? balancer.address : cluster.addresses[0], { ...options, bootstrapOnly: balanced });
      t.signal.addEventListener('abort', () => client.close({ timeoutMs: 0 }).catch(() => {}));
      return client;
    };
    await body({ t, cluster, fronts, open, warnings });
  });
}

const homes = (cluster) => [...cluster.streams].filter(({ initial }) => initial.group).map(({ id }) => id);

describe('a cluster that judges its brokers', { concurrency: true }, () => {
  for (const balanced of [false, true]) {
    const how = balanced ? 'behind a balancer' : 'at its own address';

    judged(`streams leave a fenced broker ${how}`, async ({ cluster, open }) => {
      const client = open(balanced);
      cluster.append(1);
      const [member, reader] = [client.consumer('t', { group: 'g' }), client.consumer('t')];
      void client.work('q', () => {});
      const texts = () => Promise.all([member, reader].map(async (one) => (await one.poll({ waitMs: 60_000 })).at(-1).text));
      assert.deepEqual(await texts(), ['0', '0']);
      await eventually(() => cluster.workers.length === 1);
      cluster.judge({ fenced: [0], leader: 1 });
      await eventually(() => cluster.workers.length === 2 && !cluster.readAt.includes(0));
      cluster.append(1);
      assert.ok(![...await texts(), `${cluster.workers[1].id}`].includes('0'));
    });

    judged(`a worker ${how} tells the next broker what it has received`, async ({ cluster, open }) => {
      const runs = [];
      const stop = new AbortController();
      const worked = open(balanced).work('q', ({ topic }) => runs.push(topic), { signal: stop.signal });
      await eventually(() => cluster.workers.length === 1);
      cluster.judge({ fenced: [0], leader: 1 });
      await eventually(() => cluster.workers.length === 2);
      const { call } = cluster.workers[1];
      const job = { topic: 't', receipt: Buffer.from('receipt'), record: Buffer.alloc(0) };
      call.write({ jobs: { jobs: [job] }, resumeToken: Buffer.from('job') });
      await eventually(() => runs.length === 1);
      call.emit('error', { code: status.UNAVAILABLE });
      await eventually(() => cluster.workers.length === 3);
      stop.abort();
      await worked;
      assert.deepEqual(cluster.workers.map(({ initial }) => initial.resumeToken?.toString()), [undefined, 'stream 1', 'job']);
    });

    judged(`calls at a frozen broker ${how} end as after a kill`, async ({ cluster, fronts, open }) => {
      const client = open(balanced);
      const producer = client.producer();
      await producer.send('t', { value: 'a' });
      fronts[0].freeze();
      cluster.judge({ fenced: [0], leader: 1 });
      const expected = { name: 'ConnectionError', outcome: 'UNKNOWN', message: /fenced broker 0/ };
      await Promise.all([
        assert.rejects(client.append(PLACE, [{ value: 'b' }]), expected),
        producer.send('t', { value: 'c' }),
        client.write([{ topic: 't', value: 'd' }]),
      ]);
    });

    judged(`a member and a worker leave a demoted broker ${how}`, async ({ cluster, open }) => {
      const client = open(balanced);
      const changes = [];
      const listeners = { onRevoked: () => changes.push('revoked'), onLost: () => changes.push('lost') };
      cluster.append(2);
      const member = client.consumer('t', { group: 'g', ...listeners });
      void client.work('q', () => {});
      for (let count = 0; count < 2;) count += (await member.poll()).length;
      await eventually(() => cluster.workers.length === 1);
      cluster.judge({ demoted: [0] });
      while (homes(cluster).includes(0) || homes(cluster).length === 0 || cluster.workers.at(-1).id === 0) await member.poll({ waitMs: 5 });
      assert.deepEqual([changes, [...cluster.streams].find(({ initial }) => initial.group).initial.group.memberId], [['lost'], 'm']);
      await client.producer().send('t', { value: 'v' });
      assert.equal(cluster.appendedAt[0] === 0, !balanced, 'the leader still gets its records');
    });
  }

  for (const standing of ['fenced', 'demoted']) {
    judged(`a watch in another rack leads out of a ${standing} rack`, async ({ cluster, fronts, open }) => {
      void open(false).work('q', () => {});
      const watched = () => [...cluster.watches].map(({ id }) => id);
      await eventually(() => watched().length === 2 && watched().includes(0));
      // The bootstrap address and both watches are in the rack at first.
      const rack = watched();
      const far = [1, 2].find((id) => !rack.includes(id));
      cluster.judge({ racks: [0, 1, 2].map((id) => (id === far ? 'b' : 'a')) });
      await eventually(() => watched().length === 2 && watched().includes(far));
      if (standing === 'fenced') rack.forEach((id) => fronts[id].freeze());
      cluster.judge({ [standing]: rack, leader: far });
      await eventually(() => cluster.workers.length === 2);
      assert.equal(cluster.workers[1].id, far);
    });
  }

  for (const when of ['during', 'after']) {
    judged(`a commit ${when} the move from a demoted broker only warns`, async ({ cluster, open, warnings }) => {
      cluster.change({ log: [0], mute: 0 });
      const member = open(false).consumer('t', { group: 'g', autoCommit: false });
      await member.poll({ waitMs: 60_000 });
      const committed = when === 'during' && member.commit();
      cluster.judge({ demoted: [0], log: [] });
      await committed;
      while (!homes(cluster).some((id) => id > 0)) await member.poll({ waitMs: 5 });
      await member.commit();
      assert.equal(warnings.length, 1);
    });
  }

  judged('a broker is used again as soon as it returns', async ({ cluster, open, warnings }) => {
    const client = open(false);
    void client.work('q', () => {});
    await eventually(() => new Set([...cluster.watches].map(({ id }) => id)).size === 2);
    assert.deepEqual([client.metrics().retries, client.metrics().failures, warnings], [0, 0, []]);
    cluster.judge({ fenced: [0] });
    await eventually(() => cluster.workers.length === 2);
    const producer = client.producer();
    await producer.send('t', { value: 'v' });
    assert.notEqual(cluster.appendedAt[0], 0);
    cluster.judge({ fenced: [] });
    await eventually(async () => await producer.send('t', { value: 'v' }) && cluster.appendedAt.at(-1) === 0);
    await client.close();
    await eventually(() => cluster.watches.size === 0);
  });

  judged('a stream over TLS keeps a process alive, but the watch beside it does not', async ({ t, cluster }) => {
    if (needsOpenssl.skip) return t.skip(needsOpenssl.skip);
    const { files, renew } = certificates(t);
    const terminator = tls.createServer({ ...renew(), ALPNProtocols: ['h2'] }, (socket) => join(socket, cluster.addresses[0]));
    const { address } = await listen(t, (socket) => terminator.emit('connection', socket));
    const { ended } = program(t, `
      const client = new Client('${address}', { tls: ${JSON.stringify(files)}, bootstrapOnly: true });
      await client.work('q', () => {}).catch(({ reason }) => console.log(reason));`);
    await eventually(() => cluster.watches.size > 0 && cluster.workers.length > 0);
    cluster.workers[0].call.emit('error', { code: status.UNIMPLEMENTED });
    assert.deepEqual(await ended, [0, 'UNSUPPORTED\n']);
  });

  judged('neither watches nor unread bytes keep a process alive', async ({ t, cluster, fronts }) => {
    const { child, ended } = program(t, `
      const client = new Client('${cluster.addresses[0]}', { timeoutMs: 600_000 });
      const append = (value) => client.append({ topic: 't', partition: 0 }, [{ value }]);
      await append('a');
      console.log('connected');
      await new Promise((resolve) => process.stdin.on('end', resolve).resume());
      await append(Buffer.alloc(20 << 20)).catch(({ outcome }) => console.log(outcome));
      await append('b');`);
    await new Promise((resolve) => child.stdout.once('data', resolve));
    fronts[0].freeze();
    child.stdin.end();
    await eventually(() => cluster.watches.size === 2);
    cluster.judge({ fenced: [0] });
    assert.deepEqual(await ended, [0, 'connected\nUNKNOWN\n']);
  });
});
