// Decodes records that a broker has sent in columns (`RecordColumns` in consumer.proto).
import type { Batch, BytesColumn, RecordColumns } from './contract';
import { ConsumedRecord, type TopicPartition } from './records';

/** The decoder gives an empty array for bytes that were left out. */
const orEmpty = (bytes?: Buffer) => (bytes?.length ? bytes : Buffer.alloc(0));

function viewOf(field: Buffer): DataView {
  const { buffer, byteOffset, length } = orEmpty(field);
  return new DataView(buffer, byteOffset, length);
}

const longAt = (view: DataView, index: number) =>
  view.getUint32(8 * index, true) + view.getInt32(8 * index + 4, true) * 2 ** 32;

/** Returns the entries of a column without copying them, or none if all are null. */
function split(column: BytesColumn | null, field = column?.data): (Buffer | null)[] {
  if (!column) return [];
  const data = orEmpty(field);
  const lengths = viewOf(column.lengths);
  const entries: (Buffer | null)[] = [];
  let end = 0;
  for (let at = 0; at < lengths.byteLength; at += 4) entries.push(data.subarray(end, (end += lengths.getUint32(at, true))));
  if (end !== data.length) throw new RangeError(`a column has ${data.length} bytes instead of ${end}`);
  for (const index of column.nulls) entries[index] = null;
  return entries;
}

function addHeaders(records: ConsumedRecord[], columns: RecordColumns): void {
  const counts = viewOf(columns.headerCounts);
  const names = viewOf(columns.headerNameIndexes);
  const values = split(columns.headerValues);
  let next = 0;
  records.forEach(({ headers }, index) => {
    for (const end = next + counts.getInt32(4 * index, true); next < end; next++) {
      headers.push([columns.headerNames[names.getInt32(4 * next, true)], values[next] ?? null]);
    }
  });
}

export function decodeColumns({ topic, partition }: TopicPartition, batch: Batch, columns: RecordColumns): ConsumedRecord[] {
  const { baseOffset, recordCount } = batch;
  const offsets = columns.offsets.length > 0 ? viewOf(columns.offsets) : undefined;
  const timestamps = viewOf(columns.timestampsMs);
  const keys = split(columns.keys);
  const values = split(columns.values, batch.batches);
  const records = [];
  for (let index = 0; index < recordCount; index++) {
    const record = new ConsumedRecord(topic, partition);
    record.offset = offsets ? longAt(offsets, index) : baseOffset + index;
    record.timestamp = longAt(timestamps, index);
    record.key = keys[index] ?? null;
    record.value = values[index] ?? null;
    records.push(record);
  }
  if (columns.headerCounts.length > 0) addHeaders(records, columns);
  return records;
}
