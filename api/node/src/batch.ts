// Encodes record batches, whose layout is in docs/internals/formats.md.
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { BufferPool } from './buffer-pool';
import type { InitProducerResponse } from './contract';
import { crc32c } from './hashes';
import type { CheckedRecord } from './records';
import { afterHeadroom, HEADROOM_BYTES } from './wire';

const HEADER_BYTES = 61;
const AT = {
  length: 8, leaderEpoch: 12, magic: 16, crc: 17, attributes: 21, lastOffsetDelta: 23, baseTimestamp: 27,
  maxTimestamp: 35, producerId: 43, producerEpoch: 51, baseSequence: 53, count: 57,
};
const CODEC_GZIP = 1;
/** The most bytes before a record's body: its length, attributes, time and offset. */
const PREFIX_BYTES_MAX = 19;
const RECORDS_AT = HEADROOM_BYTES + HEADER_BYTES;

/** The key, value and headers: the part of a record that is the same in any batch. It may be encoded already. */
export type Body = CheckedRecord | Buffer;

export interface Entry {
  readonly timestamp: number;
  readonly bodyBytes: number;
}

// Differences of times exceed 32 bits, so these functions divide instead of shifting.
const zigzag = (value: number) => (value < 0 ? -2 * value - 1 : 2 * value);

function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = zigzag(value); rest > 127; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

function putVarint(target: Buffer, at: number, value: number): number {
  let rest = zigzag(value);
  for (; rest > 127; rest = Math.floor(rest / 128)) target[at++] = (rest & 127) | 128;
  target[at] = rest;
  return at + 1;
}

const fieldBytes = (field?: Buffer) => (field ? varintBytes(field.length) + field.length : 1);

function putField(target: Buffer, at: number, field?: Buffer): number {
  if (!field) return putVarint(target, at, -1);
  const start = putVarint(target, at, field.length);
  target.set(field, start);
  return start + field.length;
}

export function bodyBytes({ key, value, headers }: CheckedRecord): number {
  let bytes = fieldBytes(key) + fieldBytes(value) + varintBytes(headers.length);
  for (const header of headers) {
    const nameBytes = Buffer.byteLength(header.key);
    bytes += varintBytes(nameBytes) + nameBytes + fieldBytes(header.value);
  }
  return bytes;
}

function putBody(target: Buffer, at: number, body: Body): void {
  if (body instanceof Uint8Array) return target.set(body, at);
  at = putField(target, at, body.key);
  at = putField(target, at, body.value);
  at = putVarint(target, at, body.headers.length);
  for (const { key, value } of body.headers) {
    at = putVarint(target, at, Buffer.byteLength(key));
    at = putField(target, at + target.write(key, at), value);
  }
}

export function encodeBody(record: CheckedRecord): Buffer {
  const body = Buffer.allocUnsafe(bodyBytes(record));
  putBody(body, 0, record);
  return body;
}

/** Encodes records as they are added, into the buffer that is later sent. */
export class Batch {
  /** The size of the records' bodies. */
  bodyBytes = 0;
  /** The timestamp of each record, and the start and the size of its body. */
  readonly #entries: number[] = [];
  #buffer: Buffer;
  #end = RECORDS_AT;
  #maxTimestamp = 0;

  constructor(private readonly pool: BufferPool, expectedBytes: number) {
    this.#buffer = pool.take(RECORDS_AT + expectedBytes);
  }

  get count(): number {
    return this.#entries.length / 3;
  }

  /** The size of the records. */
  get bytes(): number {
    return this.#end - RECORDS_AT;
  }

  fits({ bodyBytes }: Entry, bytesMax: number): boolean {
    // The header counts where that is negligible, so that a limit of 512 KiB needs no buffer of 1 MiB.
    return this.bytes + PREFIX_BYTES_MAX + bodyBytes <= bytesMax - Math.min(RECORDS_AT, bytesMax / 32);
  }

  add({ timestamp, bodyBytes }: Entry, body: Body): void {
    const buffer = this.#withRoom(PREFIX_BYTES_MAX + bodyBytes);
    const index = this.count;
    const delta = index === 0 ? 0 : timestamp - this.#entries[0];
    let at = putVarint(buffer, this.#end, 1 + varintBytes(delta) + varintBytes(index) + bodyBytes);
    buffer[at++] = 0;
    at = putVarint(buffer, at, delta);
    at = putVarint(buffer, at, index);
    putBody(buffer, at, body);
    this.#entries.push(timestamp, at, bodyBytes);
    this.bodyBytes += bodyBytes;
    this.#end = at + bodyBytes;
    this.#maxTimestamp = Math.max(this.#maxTimestamp, timestamp);
  }

  /** Copies two or more records into two batches. */
  halves(): Batch[] {
    const halves = [new Batch(this.pool, 0), new Batch(this.pool, 0)];
    for (let index = 0; index < this.count; index++) {
      const [timestamp, at, bodyBytes] = this.#entries.slice(3 * index, 3 * index + 3);
      halves[index < this.count >> 1 ? 0 : 1].add({ timestamp, bodyBytes }, this.#buffer.subarray(at, at + bodyBytes));
    }
    return halves;
  }

  /** Returns the encoded batch, which is valid until the next `seal` or `recycle`. Compression runs off the event loop. */
  async seal(producer: InitProducerResponse, sequence: number, compress: boolean): Promise<Buffer> {
    let batch = afterHeadroom(this.#buffer, this.#end).fill(0, 0, HEADER_BYTES);
    if (compress) {
      batch = Buffer.concat([batch.subarray(0, HEADER_BYTES), await promisify(gzip)(batch.subarray(HEADER_BYTES))]);
      batch.writeInt16BE(CODEC_GZIP, AT.attributes);
    }
    batch.writeInt32BE(batch.length - AT.leaderEpoch, AT.length);
    batch.writeInt32BE(-1, AT.leaderEpoch);
    batch.writeInt8(2, AT.magic);
    batch.writeInt32BE(this.count - 1, AT.lastOffsetDelta);
    batch.writeBigInt64BE(BigInt(this.#entries[0]), AT.baseTimestamp);
    batch.writeBigInt64BE(BigInt(this.#maxTimestamp), AT.maxTimestamp);
    batch.writeBigInt64BE(BigInt(producer.producerId), AT.producerId);
    batch.writeInt16BE(producer.producerEpoch, AT.producerEpoch);
    batch.writeInt32BE(sequence, AT.baseSequence);
    batch.writeInt32BE(this.count, AT.count);
    batch.writeUInt32BE(crc32c(batch.subarray(AT.attributes)), AT.crc);
    return batch;
  }

  /** Gives up the buffer. No call may still be about to send it. */
  recycle(): void {
    this.pool.give(this.#buffer);
  }

  #withRoom(bytes: number): Buffer {
    if (this.#end + bytes <= this.#buffer.length) return this.#buffer;
    const larger = this.pool.take(this.#end + bytes);
    this.#buffer.copy(larger, 0, 0, this.#end);
    this.recycle();
    return (this.#buffer = larger);
  }
}
