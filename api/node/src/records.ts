import { Reader } from 'protobufjs/light';
import type * as contract from './contract';
import { demand, long } from './options';
import { type Draft, fromMillis } from './wire';

/** Strings are stored as UTF-8. `null` differs from an empty value. */
export type Data = string | Uint8Array | null;

export interface NewRecord {
  /** Records with the same key go to the same partition. */
  key?: Data;
  /** In a compacted topic, `null` deletes the key. */
  value: Data;
  /** An object, or pairs if a name repeats. */
  headers?: Record<string, Data> | Iterable<readonly [string, Data]>;
  /** Milliseconds since 1970. JavaScript may pass a `Date`. Default: now. */
  timestamp?: number;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** An end of a partition, an offset, or the first record at or after a time. */
export type Position = 'earliest' | 'latest' | number | Date;

/** A record that was read. Its buffers share memory with its neighbours: copy those that you keep for long. */
export class ConsumedRecord {
  offset = 0;
  /** Milliseconds since 1970. */
  timestamp = 0;
  key: Buffer | null = null;
  value: Buffer | null = null;
  headers: [name: string, value: Buffer | null][] = [];

  constructor(readonly topic: string, readonly partition: number) {}

  /** The value as UTF-8; empty if it is null. */
  get text(): string {
    return this.value?.toString() ?? '';
  }

  /** Returns the value of the last header with this name. */
  header(name: string): Buffer | null | undefined {
    return this.headers.findLast((header) => header[0] === name)?.[1];
  }
}

export interface CheckedRecord {
  key?: Buffer;
  value?: Buffer;
  headers: contract.Header[];
  timestamp?: number;
}

function toBytes(data: Data | undefined): Buffer | undefined {
  if (data === undefined || data === null) return undefined;
  if (Buffer.isBuffer(data)) return data;
  if (typeof data === 'string') return Buffer.from(data);
  demand(ArrayBuffer.isView(data), 'keys, values and headers must be strings, bytes or null: try JSON.stringify');
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
}

/** `NewRecord` declares only numbers, because released programs read its `timestamp` as one. */
const toMillis = (time?: number | Date) => (time instanceof Date ? time.getTime() : time);

function toHeaders(headers: NonNullable<NewRecord['headers']>): contract.Header[] {
  demand(typeof headers === 'object', 'headers must be an object, or pairs of name and value');
  return (Symbol.iterator in headers ? [...headers] : Object.entries(headers)).map((pair) => {
    demand(typeof pair === 'object' && typeof pair?.[0] === 'string', 'a header must be a pair of name and value');
    return { key: pair[0], value: toBytes(pair[1]) };
  });
}

export function checkRecord(record: NewRecord): CheckedRecord {
  // A forgotten value must not delete a key.
  demand(record?.value !== undefined, "a record must be an object with a value, such as { value: 'text' }");
  return {
    key: toBytes(record.key),
    value: toBytes(record.value),
    headers: record.headers === undefined || record.headers === null ? [] : toHeaders(record.headers),
    timestamp: long('timestamp', toMillis(record.timestamp)),
  };
}

/** @internal */
export function toMessage(record: NewRecord): Draft<contract.Record> {
  const checked = checkRecord(record);
  return { ...checked, timestamp: fromMillis(checked.timestamp) };
}

export function toStart(position: Position): contract.StartPosition {
  if (position === 'earliest' || position === 'latest') return { [position]: {} };
  if (position instanceof Date) return { timestamp: fromMillis(long('a time', position.getTime())) };
  demand(typeof position === 'number', "a position must be 'earliest', 'latest', an offset or a Date");
  return { offset: long('an offset', position) };
}

/** Decodes a `ConsumedRecordList` without the intermediate objects of the generic decoder. */
export function decodeRecords({ topic, partition }: TopicPartition, bytes?: Buffer): ConsumedRecord[] {
  const records = [];
  const reader = Reader.create(bytes ?? Buffer.alloc(0));
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag >>> 3 === 1) records.push(readRecord(new ConsumedRecord(topic, partition), reader, endOfField(reader)));
    else reader.skipType(tag & 7);
  }
  return records;
}

export function decodeRecord({ topic, partition }: TopicPartition, bytes: Buffer): ConsumedRecord {
  return readRecord(new ConsumedRecord(topic, partition), Reader.create(bytes), bytes.length);
}

const endOfField = (reader: Reader) => reader.uint32() + reader.pos;

function readRecord(record: ConsumedRecord, reader: Reader, end: number): ConsumedRecord {
  while (reader.pos < end) {
    const tag = reader.uint32();
    switch (tag >>> 3) {
      case 1: record.offset = readLong(reader); break;
      case 2: record.timestamp = readMillis(reader); break;
      case 3: record.key = reader.bytes() as Buffer; break;
      case 4: record.value = reader.bytes() as Buffer; break;
      case 5: record.headers.push(readHeader(reader)); break;
      default: reader.skipType(tag & 7);
    }
  }
  return record;
}

function readLong(reader: Reader): number {
  const value = reader.int64();
  // protobufjs returns a number if another part of the program has configured it so.
  return typeof value === 'number' ? value : value.high * 2 ** 32 + (value.low >>> 0);
}

function readMillis(reader: Reader): number {
  let millis = 0;
  for (const end = endOfField(reader); reader.pos < end;) {
    const tag = reader.uint32();
    if (tag >>> 3 === 1) millis += readLong(reader) * 1000;
    else if (tag >>> 3 === 2) millis += Math.floor(reader.int32() / 1e6);
    else reader.skipType(tag & 7);
  }
  return millis;
}

function readHeader(reader: Reader): [string, Buffer | null] {
  const header: [string, Buffer | null] = ['', null];
  for (const end = endOfField(reader); reader.pos < end;) {
    const tag = reader.uint32();
    if (tag >>> 3 === 1) header[0] = reader.string();
    else if (tag >>> 3 === 2) header[1] = reader.bytes() as Buffer;
    else reader.skipType(tag & 7);
  }
  return header;
}
