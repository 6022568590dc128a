import { setImmediate as nextTurn } from 'node:timers/promises';
import { Batch, type Body, type Entry } from './batch';
import type { BufferPool } from './buffer-pool';
import type { Cluster } from './cluster';
import type { InitProducerResponse } from './contract';
import { amended, asFailure, failure, type Reason, type WeirlogError } from './errors';
import { append } from './partitions';
import { isNotPrimary } from './site-follower';
import { Condition } from './waiting';

/** A batch has the deadline of its last record, so it holds only records that were sent within this time. */
const BATCH_SPAN_MS = 1000;

const OF_SIZE = new Set<Reason>(['BATCH_TOO_LARGE', 'RECORD_TOO_LARGE']);
const OF_ONE_RECORD = new Set<Reason>([...OF_SIZE, 'INVALID_RECORD', 'INVALID_TIMESTAMP']);
const OF_SEQUENCE = new Set<Reason>(['OUT_OF_ORDER_SEQUENCE', 'UNKNOWN_PRODUCER']);

/** A record that is neither acknowledged nor failed. */
export interface Pending extends Entry {
  partition?: number;
  keyHash?: number;
  deadline: number;
  resolve: (place: { topic: string; partition: number; offset: number }) => void;
  reject: (error: WeirlogError) => void;
  /** Counts the unsettled records between two flushes. */
  generation: { open: number };
}

/** The parts of a producer that all its lanes share. */
export interface Sending {
  cluster: Cluster;
  signal: AbortSignal;
  pool: BufferPool;
  batchBytes: number;
  compress: boolean;
  lingerMs(): number;
  /** Frees the memory of settled records. */
  release(records: Pending[]): void;
}

/** The ids that the lanes of a topic share in one site. */
export interface Ids {
  readonly site: number;
  /** Unknown from a move until the next lookup. */
  topicId?: Buffer;
  /** Returns a producer id and epoch that are newer than `spent`. */
  identity(spent: InitProducerResponse | undefined, deadline: number): Promise<InitProducerResponse>;
}

export interface Target {
  topic: string;
  partition: number;
  /** Returns the ids in the client's present site. */
  ids(): Ids;
  /** Reports that the topic was deleted or replaced. */
  invalidate(): void;
}

export function fail(sending: Sending, records: Pending[], error: WeirlogError): void {
  sending.cluster.counters.failures += records.length;
  for (const record of records) record.reject(error);
  sending.release(records);
}

/**
 * Writes to one partition, one numbered batch at a time (KIP-98). Records that arrive meanwhile form the next batch.
 *
 * | The batch ends | The next one has |
 * |---|---|
 * | appended | the following sequence |
 * | `NOT_APPENDED` | the same sequence |
 * | `UNKNOWN`, or the leader has lost the sequence | a new epoch, which fences copies still in flight (KIP-360) |
 * | in a site that the client leaves | a producer id of the new site |
 */
export class Lane {
  leader?: string;
  busy = false;
  readonly #queue: Batch<Pending>[] = [];
  readonly #due = new Condition();
  /** The last batch of the queue, and the latest deadline that it takes. */
  #filling?: Batch<Pending>;
  #joinsUntil = 0;
  #batchBytes: number;
  #site?: number;
  #identity?: InitProducerResponse;
  #spent = false;
  #sequence = 0;

  constructor(private readonly sending: Sending, private readonly target: Target) {
    this.#batchBytes = sending.batchBytes;
  }

  /** Returns whether the record would join a batch that has begun. */
  joins(record: Pending): boolean {
    return record.deadline <= this.#joinsUntil && this.#filling?.fits(record, this.#batchBytes) === true;
  }

  add(record: Pending, body: Body): void {
    if (this.joins(record)) return this.#filling!.add(record, body);
    const batch = new Batch<Pending>(this.sending.pool, this.#filling?.bytes ?? 0);
    batch.add(record, body);
    this.#queue.push((this.#filling = batch));
    this.#joinsUntil = record.deadline + BATCH_SPAN_MS + this.sending.lingerMs();
    if (this.busy) this.hurry();
    else void this.#run();
  }

  /** Ends the current linger. */
  hurry(): void {
    this.#due.notify();
  }

  async #run(): Promise<void> {
    this.busy = true;
    while (this.#queue.length > 0) {
      const isFull = this.#queue.length > 1 || this.#queue[0].bytes >= this.#batchBytes;
      const lingerMs = isFull ? 0 : this.sending.lingerMs();
      await (lingerMs > 0 ? this.#due.wait(lingerMs) : nextTurn());
      if (this.#queue.length === 1) this.#filling = undefined;
      await this.#deliver(this.#queue.shift()!);
    }
    this.busy = false;
  }

  async #deliver(batch: Batch<Pending>): Promise<void> {
    const { topic, partition } = this.target;
    const records = batch.entries;
    if (batch.bytes > this.#batchBytes && records.length > 1) return this.#split(batch);
    try {
      const offset = await this.#append(batch);
      batch.recycle();
      this.sending.cluster.counters.recordsSent += records.length;
      records.forEach((record, index) => record.resolve({ topic, partition, offset: offset + index }));
      this.sending.release(records);
    } catch (thrown) {
      const error = asFailure(thrown);
      const certain = error.outcome === 'NOT_APPENDED';
      this.#spent ||= !certain || OF_SEQUENCE.has(error.reason);
      if (certain && isNotPrimary(error) && this.#site !== this.sending.cluster.sites.site) return this.#deliver(batch);
      if (certain && OF_SEQUENCE.has(error.reason) && this.#sequence > 0) return this.#deliver(batch);
      if (certain && OF_ONE_RECORD.has(error.reason) && records.length > 1) {
        // A little more than half lets both halves through.
        if (OF_SIZE.has(error.reason)) this.#batchBytes = Math.min(this.#batchBytes, 0.6 * batch.bytes);
        return this.#split(batch);
      }
      if (error.reason === 'TOPIC_ID_MISMATCH' || error.reason === 'UNKNOWN_TOPIC') this.target.invalidate();
      fail(this.sending, records, error);
    }
  }

  /** Halves a rejected batch until the bad record fails alone. */
  async #split(batch: Batch<Pending>): Promise<void> {
    for (const half of batch.halves()) await this.#deliver(half);
  }

  async #append(unsealed: Batch<Pending>): Promise<number> {
    const records = unsealed.entries;
    const { cluster, signal, compress } = this.sending;
    const { topic, partition } = this.target;
    const ids = this.target.ids();
    const { site, topicId } = ids;
    if (site !== this.#site) this.#identity = undefined;
    this.#site = site;
    const { deadline } = records[records.length - 1];
    signal.throwIfAborted();
    if (performance.now() >= deadline) {
      throw failure('TIMED_OUT', `the record waited for ${topic}-${partition} until deliveryTimeoutMs: check its leader`);
    }
    if (!this.#identity || this.#spent) {
      this.#identity = await ids.identity(this.#identity, deadline).catch((error) => {
        throw amended(error, { outcome: 'NOT_APPENDED' });
      });
      this.#spent = false;
      this.#sequence = 0;
    }
    const batch = await unsealed.seal(this.#identity, this.#sequence, compress);
    const { offset, leader } = await append(cluster,
      (broker, timeout, limits) => broker.append({ topic, topicId, partition, batch, timeout }, limits, deadline),
      { deadline, signal, site, prefer: this.leader });
    this.#sequence = (this.#sequence + records.length) % 2 ** 31;
    this.leader = leader;
    // A leader remembers the offsets of a producer's last five batches, and this is the last one.
    return offset!;
  }
}
