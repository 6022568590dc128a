import { decodeColumns } from './columns';
import type { Batch } from './contract';
import type { WeirlogError } from './errors';
import { isTransient } from './problems';
import { type ConsumedRecord, decodeRecords, type TopicPartition } from './records';

/** An idle partition sends nothing when it has recovered, so a problem after this time counts as a new one. */
const RECOVERED_MS = 60_000;

export const keyOf = ({ topic, partition }: TopicPartition) => `${topic}-${partition}`;

/** A consumer's place in one partition. It does no I/O. */
export class Reading {
  /** The partition's number in its group's stream. */
  assignment = 0;
  /** The leader epoch of the record before `position`, by which brokers detect a truncation (KIP-320). */
  epoch?: number;
  /** The first offset that the consumer or its group has read in `epoch`. Reading returns there if that epoch is lost. */
  epochReadFrom?: number;
  /** The program has processed everything before this offset. */
  processed?: number;
  processedEpoch?: number;
  processedEpochReadFrom?: number;
  committed?: number;
  /** The end of the returned records that no commit has covered yet. */
  uncommittedEnd?: number;
  /** The broker's estimate of the first offset, which serves the lag until `position` is known. */
  startOffset?: number;
  highWatermark = 0;
  /** The offsets that failovers have skipped, from the current batch on. */
  gapOffsets = 0;
  /** The leader's end of the partition, once it was looked up. A follower may report an earlier one. */
  leaderEnd?: number;
  /** Since when an open transaction at the position has kept the consumer from the end. */
  blockedSince?: number;
  paused = false;
  /** A broker has read at the position, or a seek has set it. Until then it is at most a copy of the group's offset. */
  touched = false;
  /** Transient failures since the last batch. */
  failures = 0;
  #failingSince = 0;
  #failedAt = 0;
  /** The position comes from a broker, so a leader whose log ends earlier is probably catching up. */
  #proven: boolean;
  /** The lowest high watermark that a broker has reported since the last seek. */
  #end = Infinity;
  #records: ConsumedRecord[] = [];
  #taken = 0;
  /** The offset of the first record that `take` returned last. */
  #takenFrom = 0;
  /** The offset at which a loop ended last, and how many loops in a row have ended there. */
  #repeated = { offset: 0, times: 0 };
  #batchEnd = 0;
  #batchEpoch?: number;

  /** @param position the next offset to return; `undefined` until the broker has sent something */
  constructor(readonly place: TopicPartition, public topicId: Buffer | undefined, public position?: number) {
    this.#proven = position === undefined;
  }

  get hasRecords(): boolean {
    return this.#taken < this.#records.length;
  }

  /** The partition's end was reached since the last seek. */
  get reachedEnd(): boolean {
    return this.position !== undefined && this.position >= Math.max(this.#end, this.leaderEnd ?? 0);
  }

  get lag(): number {
    const offsets = Math.max(0, this.highWatermark - (this.position ?? this.startOffset ?? Infinity));
    // Fewer offsets are left once the position has passed the gap.
    return offsets >= this.gapOffsets ? offsets - this.gapOffsets : offsets;
  }

  load(batch: Batch): void {
    this.#records = batch.columns ? decodeColumns(this.place, batch, batch.columns) : decodeRecords(this.place, batch.records);
    this.#taken = 0;
    this.#batchEnd = batch.nextOffset;
    this.gapOffsets = batch.gapOffsets;
    this.#batchEpoch = batch.leaderEpoch;
    // The position stays before a gap, because the offsets in the gap may lie beyond its epoch.
    this.#served(batch.baseOffset, batch.highWatermark);
    if (!this.hasRecords) this.#advance();
  }

  take(max: number): ConsumedRecord[] {
    const records = this.#records.slice(this.#taken, this.#taken + max);
    this.#taken += records.length;
    this.#takenFrom = records[0].offset;
    this.#advance();
    this.uncommittedEnd = this.position;
    return records;
  }

  confirm(): void {
    this.processed = this.position;
    this.processedEpoch = this.epoch;
    this.processedEpochReadFrom = this.epochReadFrom;
  }

  /** Confirms a part of the last `take`, whose records share one epoch. */
  confirmBefore(offset: number): void {
    if (offset <= Math.max(this.#takenFrom, this.processed ?? 0)) return;
    this.processed = offset;
    this.processedEpoch = this.epoch;
    this.processedEpochReadFrom = this.epochReadFrom;
  }

  /** Goes back to the unconfirmed records. Returns how often in a row the one at this offset has now come again. */
  repeat(offset: number): number {
    const processed = this.processed ?? offset;
    this.seek(processed);
    this.epoch = this.processedEpoch;
    this.epochReadFrom = this.processedEpochReadFrom;
    this.#proven = true;
    if (offset < processed) return 0;
    this.#repeated = { offset, times: offset === this.#repeated.offset ? this.#repeated.times + 1 : 1 };
    return this.#repeated.times;
  }

  /** Handles the end of the partition. One at another position was sent before a seek. */
  ended(offset: number, highWatermark: number, now: number): void {
    if (offset !== (this.position ?? offset)) return;
    this.#served(offset, Math.max(offset, highWatermark));
    if (offset < this.#end) this.blockedSince = now;
  }

  seek(offset: number): void {
    this.discard();
    this.position = offset;
    this.touched = true;
    this.epoch = this.epochReadFrom = this.leaderEnd = this.blockedSince = undefined;
    this.uncommittedEnd &&= Math.min(this.uncommittedEnd, offset);
    this.#proven = false;
    this.#end = Infinity;
  }

  /** Keeps the offsets, which a copy shares with its original. Its id and its leader epochs differ. */
  changeSite(): void {
    this.topicId = this.epoch = this.epochReadFrom = this.processedEpoch = this.processedEpochReadFrom = undefined;
  }

  /** Forgets the unread records, which the next stream sends again. */
  discard(): void {
    this.#records = [];
  }

  /** Decides how to react to an error of the partition. */
  failed(error: WeirlogError, now: number, timeoutMs: number): 'retry' | 'fail' {
    if (now - this.#failedAt > RECOVERED_MS) this.failures = 0;
    this.#failedAt = now;
    if (this.failures++ === 0) this.#failingSince = now;
    if (this.#mayPass(error) && now - this.#failingSince < timeoutMs) return 'retry';
    this.failures = 0;
    this.#end = Infinity;
    return 'fail';
  }

  /** Problems carry no seek id, so one that does not fit the position was sent before a seek. */
  #mayPass(error: WeirlogError): boolean {
    const { reason, metadata } = error;
    if (reason === 'TRUNCATED') return Number(metadata.end_offset) >= (this.position ?? Infinity);
    if (reason !== 'OFFSET_OUT_OF_RANGE') return isTransient(error);
    const offset = Number(metadata.offset);
    return offset !== (this.position ?? offset) || (this.#proven && offset > Number(metadata.high_watermark));
  }

  #served(offset: number, end: number): void {
    this.position ??= offset;
    this.#end = Math.min(this.#end, end);
    this.#proven = this.touched = true;
    this.blockedSince = undefined;
    this.failures = 0;
  }

  #advance(): void {
    const readFrom = (this.epoch === this.#batchEpoch ? this.epochReadFrom : undefined) ?? this.position!;
    this.position = this.hasRecords ? this.#records[this.#taken].offset : this.#batchEnd;
    this.epoch = this.#batchEpoch;
    this.epochReadFrom = this.epoch !== undefined && readFrom < this.position ? readFrom : undefined;
    if (!this.hasRecords) this.discard();
  }
}
