import type { Batch } from './contract';
import type { WeirlogError } from './errors';
import { isTransient } from './problems';
import { type ConsumedRecord, decodeRecords, type TopicPartition } from './records';

/** An idle partition sends nothing when it has recovered, so a problem after this time counts as a new one. */
const RECOVERED_MS = 60_000;

/** A consumer's place in one partition. It does no I/O. */
export class Reading {
  /** The partition's number in the current stream. */
  assignment?: number;
  /** The program has processed everything before this offset. */
  processed?: number;
  committed?: number;
  /** Only batches with this seek id are accepted. */
  seekId = 0;
  /** The partition's end was reached since the last seek. */
  reachedEnd = false;
  /** Transient failures since the last batch. */
  failures = 0;
  #failingSince = 0;
  #failedAt = 0;
  /** The position comes from a broker, so a leader whose log ends earlier is probably catching up. */
  #proven = false;
  #records: ConsumedRecord[] = [];
  #taken = 0;
  #batchEnd = 0;

  /** @param position the next offset to return; `undefined` until the broker has sent something */
  constructor(readonly place: TopicPartition, readonly topicId: Buffer, public position?: number) {}

  get hasRecords(): boolean {
    return this.#taken < this.#records.length;
  }

  get isSeeking(): boolean {
    return this.seekId > 0 && !this.#proven;
  }

  load(batch: Batch): void {
    if (batch.seekId !== this.seekId) {
      // Any end that came before this batch was older than the seek too.
      this.#proven = this.reachedEnd = false;
      return;
    }
    this.#records = decodeRecords(this.place, batch.records);
    this.#taken = 0;
    this.#batchEnd = batch.nextOffset;
    this.#advance(this.hasRecords ? this.#records[0].offset : batch.nextOffset);
  }

  take(max: number): ConsumedRecord[] {
    const records = this.#records.slice(this.#taken, this.#taken + max);
    this.#taken += records.length;
    this.position = this.hasRecords ? this.#records[this.#taken].offset : this.#batchEnd;
    if (!this.hasRecords) this.#records = [];
    return records;
  }

  /** Handles the end of the partition. It carries no seek id, so after a seek it may be outdated. */
  ended(offset: number): void {
    if (this.isSeeking && offset !== this.position) return;
    this.#advance(offset);
    this.reachedEnd = true;
  }

  seek(offset: number): void {
    this.#records = [];
    this.position = offset;
    this.#proven = false;
    this.reachedEnd = false;
    this.seekId++;
  }

  /** Forgets a stream and its unread records, which the next stream sends again. */
  detach(): void {
    this.#records = [];
    this.assignment = undefined;
    this.seekId = 0;
  }

  /** Decides how to react to an error of the partition. */
  failed(error: WeirlogError, now: number, timeoutMs: number): 'ignore' | 'retry' | 'fail' {
    const outOfRange = error.reason === 'OFFSET_OUT_OF_RANGE';
    const offset = Number(error.metadata.offset);
    if (outOfRange && this.seekId > 0 && offset !== this.position) return 'ignore';
    const behind = outOfRange && offset > Number(error.metadata.high_watermark)
      && (this.#proven || this.position === undefined);
    if (now - this.#failedAt > RECOVERED_MS) this.failures = 0;
    this.#failedAt = now;
    if (this.failures++ === 0) this.#failingSince = now;
    if ((behind || isTransient(error)) && now - this.#failingSince < timeoutMs) return 'retry';
    this.failures = 0;
    return 'fail';
  }

  #advance(position: number): void {
    this.position = position;
    this.#proven = true;
    this.failures = 0;
  }
}
