// These tests need no broker.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure } from '../dist/errors.js';
import { Inbox } from '../dist/inbox.js';
import { Reading } from '../dist/reading.js';

test('only problems in a row fail a partition', () => {
  const reading = new Reading({}, null, 5);
  const decisions = [0, 3600, 3620, 3640].map((second) => reading.failed(failure('NO_LEADER', ''), second * 1000, 30_000));
  assert.deepEqual(decisions, ['retry', 'retry', 'retry', 'fail']);
});

test('ends that are older than a seek do not move the position', () => {
  const reading = new Reading({}, null, 5);
  reading.seek(10);
  reading.ended(20, 20, 0);
  assert.deepEqual([reading.position, reading.reachedEnd], [10, false]);
  reading.ended(10, 10, 0);
  reading.ended(20, 20, 0);
  assert.deepEqual([reading.position, reading.reachedEnd], [10, true]);
});

test('a truncation that is older than a seek does not move the position', () => {
  const truncated = failure('TRUNCATED', '', { metadata: { end_offset: '50' } });
  assert.deepEqual([20, 51].map((position) => new Reading({}, null, position).failed(truncated, 0, 1)), ['retry', 'fail']);
});

test('a partition that keeps growing ends at its first high watermark', () => {
  const reading = new Reading({}, null);
  const ends = [0, 10].map((baseOffset) => {
    reading.load({ baseOffset, nextOffset: baseOffset + 10, highWatermark: baseOffset + 15 });
    return reading.reachedEnd;
  });
  assert.deepEqual(ends, [false, true]);
});

test('the lag leaves out the gap of a failover until the position has passed it', () => {
  const gap = 2 ** 30;
  const reading = new Reading({}, null);
  reading.highWatermark = gap + 20;
  const lags = [[0, 4, gap], [4, gap + 12, gap], [gap + 12, gap + 15, 0]].map(([baseOffset, nextOffset, gapOffsets]) => {
    reading.load({ baseOffset, nextOffset, gapOffsets, highWatermark: gap + 20 });
    return reading.lag;
  });
  assert.deepEqual(lags, [16, 8, 5]);
});

test('a stalled consumer merges empty batches and ends, but not across records or problems', () => {
  const inbox = new Inbox();
  const receive = (message) => inbox.push(message);
  const skipped = (assignment, nextOffset) =>
    [{ batch: { assignment, nextOffset, recordCount: 0 } }, { endOfPartition: { assignment, nextOffset } }];
  const abort = (from, to) => {
    for (let offset = from; offset <= to; offset++) [...skipped(1, offset), ...skipped(2, offset)].forEach(receive);
  };
  const expectQueued = (...messages) => {
    for (const message of [...messages, undefined]) assert.deepEqual(inbox.shift(), message);
  };
  const records = { batch: { assignment: 1, nextOffset: 101, recordCount: 1, records: Buffer.alloc(9) } };
  const problem = { problem: { assignment: 1 } };
  abort(1, 100);
  receive(records);
  abort(102, 200);
  receive(problem);
  abort(201, 300);
  expectQueued(...skipped(1, 100), ...skipped(2, 300), records, ...skipped(1, 200), problem, ...skipped(1, 300));
  abort(301, 400);
  expectQueued(...skipped(1, 400), ...skipped(2, 400));
});
