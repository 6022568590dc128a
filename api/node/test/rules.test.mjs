// These tests need no broker.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import * as imported from 'weirlog';
import { failure } from '../dist/errors.js';
import { crc32c, keyHash } from '../dist/hashes.js';
import { Counters } from '../dist/metrics.js';
import { parseAddresses } from '../dist/options.js';
import { backoffMs } from '../dist/problems.js';
import { Producer } from '../dist/producer.js';
import { checkRecord } from '../dist/records.js';
import { scram } from '../dist/scram.js';
import { WorkLedger } from '../dist/work-ledger.js';
import { numbers } from './support.mjs';

test('import and require give the same classes', () => {
  const required = createRequire(import.meta.url)('weirlog');
  for (const name of ['Client', ...Object.keys(required)]) assert.ok(imported[name] && imported[name] === required[name]);
});

test('addresses are those that all libraries take', () => {
  const { accepted, refused } = JSON.parse(readFileSync(new URL('../../conformance/addresses.json', import.meta.url)));
  for (const [text, addresses] of Object.entries(accepted)) {
    assert.deepEqual(parseAddresses(text), addresses);
    assert.deepEqual(parseAddresses([text, 'z:9']), [...addresses, 'z:9']);
  }
  for (const text of [[], null, ...refused]) assert.throws(() => parseAddresses(text), { reason: 'INVALID_REQUEST' }, String(text));
});

test('a timestamp is a Date or milliseconds', () => {
  const millis = (timestamp) => checkRecord({ value: 'v', timestamp }).timestamp;
  for (const time of [new Date('2023-11-14T22:13:20.123Z'), 1_700_000_000_123]) assert.equal(millis(time), 1_700_000_000_123);
  for (const time of [1_700_000_000.5, '2023-11-14', -1, new Date(NaN)]) assert.throws(() => millis(time), { reason: 'INVALID_REQUEST' });
});

test('hashes match the check value of CRC32C and the Java client', () => {
  assert.equal(crc32c(Buffer.from('123456789')), 0xe3069283);
  assert.equal(crc32c(Buffer.from(numbers(32).map(Number))), 0x46dd794e);
  const java = { '': 275646681, 21: -973932308, abc: 479470107, foobar: -790332482, 'a-little-bit-long-string': -985981536 };
  for (const [key, hash] of Object.entries(java)) assert.equal(keyHash(Buffer.from(key)), hash & 0x7fffffff);
});

test('a login follows the example of RFC 7677, and refuses a false broker', async () => {
  const challenge = 'r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096';
  const sent = [];
  const logIn = (...answers) => scram('user', 'pencil', async (message) => {
    sent.push(message);
    return { message: Buffer.from(answers.shift()), token: 'token' };
  }, 'rOprNGfwEbeRWgbNEkqO');
  assert.equal(await logIn(challenge, 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='), 'token');
  assert.ok(sent[1].endsWith(',p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ='));
  await assert.rejects(logIn(challenge, 'v=wrong'), imported.AccessError);
  await assert.rejects(logIn(challenge.replace('4096', '1')), imported.AccessError);
});

/** Models one partition. Appends are refused, lose their answer or arrive late, and the leader forgets producers. */
function faultyCluster(seed, log) {
  const chance = (percent) => (seed = (seed * 48271) % 0x7fffffff) % 100 < percent;
  const late = [];
  let epoch = 0;
  let sequence = 0;
  const store = (batch) => {
    const values = batch.toString('latin1', 61).match(/(?<=<<)\w+(?=>>)/g);
    if (values.includes('bad')) return failure('INVALID_RECORD', '');
    if (batch.readInt16BE(51) < epoch) return failure('PRODUCER_FENCED', '');
    if (batch.readInt16BE(51) > epoch) [epoch, sequence] = [batch.readInt16BE(51), 0];
    if (batch.readInt32BE(53) !== sequence) return failure('OUT_OF_ORDER_SEQUENCE', '');
    sequence += values.length;
    return log.push(...values) - values.length;
  };
  const append = async ({ batch }) => {
    if (chance(30)) late.splice(0).forEach(store);
    if (chance(5)) sequence = 0;
    if (chance(10)) throw failure('NOT_ENOUGH_REPLICAS', '');
    const result = chance(10) ? void late.push(Buffer.from(batch)) : store(batch);
    if (result === undefined || chance(10)) throw failure('TIMED_OUT', '', { outcome: 'UNKNOWN' });
    if (result instanceof Error) throw result;
    return { appended: { baseOffset: result } };
  };
  return {
    counters: new Counters(),
    sites: { site: 0 },
    leaders: async () => ({ topicId: Buffer.alloc(16), partitions: [{ partition: 0 }] }),
    call: async (_, { producerEpoch = -1 }) => ({ producerId: '7', producerEpoch: producerEpoch + 1 }),
    retry: (attempt, limits) => attempt({ append }, limits),
  };
}

test('under faults each outcome is true, and records are stored at most once and in order', async () => {
  const seen = new Set();
  for (let seed = 1; seed <= 100; seed++) {
    const log = [];
    const producer = new Producer(faultyCluster(seed, log), { batchBytes: 120 }, () => {});
    const values = numbers(100).map((value) => (value % 17 === 3 ? 'bad' : value));
    const results = await Promise.all(
      values.map((value) => producer.send('t', { value: `<<${value}>>` }).catch((error) => error)));
    results.forEach(({ offset, outcome, reason }, index) => {
      seen.add(reason ?? 'stored');
      if (!outcome) assert.equal(log[offset], values[index], `seed ${seed}`);
      if (outcome === 'NOT_APPENDED') assert.ok(!log.includes(values[index]), `seed ${seed}`);
      if (reason === 'INVALID_RECORD') assert.equal(values[index], 'bad', `seed ${seed}`);
    });
    assert.deepEqual(log, values.filter((value) => log.includes(value)), `seed ${seed}`);
  }
  assert.deepEqual(seen, new Set(['stored', 'TIMED_OUT', 'NOT_ENOUGH_REPLICAS', 'INVALID_RECORD']));
});

test('a new stream repeats unconfirmed results and takes over running jobs', () => {
  const ledger = new WorkLedger(2);
  const [a, b, c] = ['a', 'b', 'c'].map((receipt) => ({ receipt }));
  const next = () => {
    const { credit, cancelCredit, settlements } = ledger.nextUpdate();
    return [cancelCredit ? 'cancel' : credit, ...settlements.map(({ receipt, outcome }) => `${receipt} ${outcome}`)];
  };
  assert.deepEqual(next(), [2]);
  assert.ok(ledger.arrived(a) && ledger.arrived(b));
  ledger.finished(a, { ...a, outcome: 'done', reason: '' });
  assert.deepEqual(next(), [1, 'a done']);
  ledger.streamEnded();
  assert.deepEqual(next(), [1, 'a done', 'b JOB_OUTCOME_EXTEND']);
  ledger.stopping = true;
  assert.deepEqual(next(), ['cancel']);
  assert.ok(!ledger.arrived(c));
  ledger.finished(b, { ...b, outcome: 'done', reason: '' });
  assert.deepEqual(next(), [0, 'c JOB_OUTCOME_RELEASE', 'b done']);
  assert.ok(!ledger.isDrained);
  ledger.confirmed(5);
  assert.ok(ledger.isDrained);
});

test('the second stream in a row without progress gives nothing back', () => {
  const ledger = new WorkLedger(1);
  const kept = [undefined, undefined, {}, undefined].map((heartbeat) => {
    ledger.received({ resumeToken: Buffer.from('token') });
    assert.equal(ledger.nextUpdate().credit, 1);
    ledger.received({ resumeToken: Buffer.alloc(0), heartbeat });
    ledger.streamEnded();
    ledger.streamEnded(); // The next stream fails before it has credit, which changes nothing.
    return ledger.resumeToken?.toString();
  });
  assert.deepEqual(kept, ['token', undefined, 'token', undefined]);
});

test('ready() waits until a refused record fits', async () => {
  const producer = new Producer(faultyCluster(1, []), { bufferBytes: 10_000 }, () => {});
  const send = (bytes) => producer.send('t', { value: `<<${'x'.repeat(bytes)}>>` }).catch((error) => error);
  send(4000);
  assert.equal((await send(7000)).reason, 'BUFFER_FULL');
  await producer.ready();
  assert.notEqual((await send(7000)).reason, 'BUFFER_FULL');
});

test('the backoff grows slowly during a change of leaders', () => {
  assert.ok(backoffMs(7, failure('NOT_LEADER', '')) < 100);
  assert.ok(backoffMs(7, failure('OVERLOADED', '')) > 700);
  assert.ok(Math.abs(backoffMs(10_000, failure('NO_LEADER', '')) - 1000) < 210);
});
