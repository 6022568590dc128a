import { setImmediate as nextTurn } from 'node:timers/promises';
import { Batch, type Body, type Entry } from './batch';
import type { BufferPool } from './buffer-pool';
import type { Cluster } from './cluster';
import type { InitProducerResponse } from './contract';
import { amended, asFailure, failure, type Reason, type WeirlogError } from './errors';
import { append } from './partitions';
import { type Acknowledgement, Results } from './results';
import { isNotPrimary } from './site-follower';
import { Condition } from './waiting';

/** A batch has the deadline of its last record, so it holds only records that were sent within this time. */
const BATCH_SPAN_MS = 1000;

const OF_SIZE = new Set<Reason>(['BATCH_TOO_LARGE', 'RECORD_TOO_LARGE']);
const OF_ONE_RECORD = new Set<Reason>([...OF_SIZE, 'INVALID_RECORD', 'INVALID_TIMESTAMP']);
const OF_SEQUENCE = new Set<Reason>(['OUT_OF_ORDER_SEQUENCE', 'UNKNOWN_PRODUCER']);

/** Counts the unsettled records between two flushes. */
export interface Generation {
  open: number;
}

/** A record on its way into a batch. */
export interface Pending extends Entry {
  partition?: number;
  keyHash?: number;
  deadline: number;
  generation: Generation;
}

/** A batch in its lane. It has the generation of its first record, and the deadline of its last. */
interface Queued {
  batch: Batch;
  results: Results;
  deadline: number;
  generation: Generation;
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
  release(count: number, bodyBytes: number, generation: Generation): void;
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

export function fail(sending: Sending, record: Pending, error: WeirlogError): Promise<never> {
  sending.cluster.counters.failures++;
  sending.release(1, record.bodyBytes, record.generation);
  return Promise.reject(error);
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
  readonly #queue: Queued[] = [];
  readonly #due = new Condition();
  /** The last batch of the queue, and the latest deadline that it takes. */
  #filling?: Queued;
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
    return record.deadline <= this.#joinsUntil && this.#filling?.batch.fits(record, this.#batchBytes) === true;
  }

  add(record: Pending, body: Body): Promise<Acknowledgement> {
    if (this.joins(record)) this.#filling!.batch.add(record, body);
    else this.#begin(record, body);
    const queued = this.#filling!;
    queued.deadline = record.deadline;
    record.generation.open--;
    queued.generation.open++;
    return queued.results.add();
  }

  /** Lets later records begin a new batch. */
  endBatch(): void {
    this.#joinsUntil = 0;
  }

  /** Ends the current linger. */
  hurry(): void {
    this.#due.notify();
  }

  #begin(record: Pending, body: Body): void {
    const { generation, deadline } = record;
    const batch = new Batch(this.sending.pool, this.#filling?.batch.bytes ?? 0);
    batch.add(record, body);
    this.#filling = { batch, results: new Results(), generation, deadline };
    this.#queue.push(this.#filling);
    this.#joinsUntil = deadline + BATCH_SPAN_MS + this.sending.lingerMs();
    if (this.busy) this.hurry();
    else void this.#run();
  }

  async #run(): Promise<void> {
    this.busy = true;
    while (this.#queue.length > 0) {
      const isFull = this.#queue.length > 1 || this.#queue[0].batch.bytes >= this.#batchBytes;
      const lingerMs = isFull ? 0 : this.sending.lingerMs();
      await (lingerMs > 0 ? this.#due.wait(lingerMs) : nextTurn());
      if (this.#queue.length === 1) this.#filling = undefined;
      await this.#deliver(this.#queue.shift()!);
    }
    this.busy = false;
  }

  async #deliver(queued: Queued): Promise<void> {
    const { counters, sites } = this.sending.cluster;
    const { topic, partition } = this.target;
    const { batch, results } = queued;
    if (batch.bytes > this.#batchBytes && batch.count > 1) return this.#split(queued);
    try {
      const offset = await this.#append(batch, queued.deadline);
      batch.recycle();
      counters.recordsSent += batch.count;
      results.settle((index) => ({ topic, partition, offset: offset + index }));
    } catch (thrown) {
      const error = asFailure(thrown);
      const certain = error.outcome === 'NOT_APPENDED';
      this.#spent ||= !certain || OF_SEQUENCE.has(error.reason);
      if (certain && isNotPrimary(error) && this.#site !== sites.site) return this.#deliver(queued);
      if (certain && OF_SEQUENCE.has(error.reason) && this.#sequence > 0) return this.#deliver(queued);
      if (certain && OF_ONE_RECORD.has(error.reason) && batch.count > 1) {
        // A little more than half lets both halves through.
        if (OF_SIZE.has(error.reason)) this.#batchBytes = Math.min(this.#batchBytes, 0.6 * batch.bytes);
        return this.#split(queued);
      }
      if (error.reason === 'TOPIC_ID_MISMATCH' || error.reason === 'UNKNOWN_TOPIC') this.target.invalidate();
      counters.failures += batch.count;
      results.settle(() => {
        throw error;
      });
    }
    this.sending.release(batch.count, batch.bodyBytes, queued.generation);
  }

  /** Halves a rejected batch until the bad record fails alone. */
  async #split(whole: Queued): Promise<void> {
    const halves = whole.batch.halves().map((batch) => ({ ...whole, batch, results: new Results() }));
    whole.results.settle((index) => halves[index < halves[0].batch.count ? 0 : 1].results.add());
    for (const half of halves) await this.#deliver(half);
  }

  async #append(unsealed: Batch, deadline: number): Promise<number> {
    const { cluster, signal, compress } = this.sending;
    const { topic, partition } = this.target;
    const ids = this.target.ids();
    const { site, topicId } = ids;
    if (site !== this.#site) this.#identity = undefined;
    this.#site = site;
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
    this.#sequence = (this.#sequence + unsealed.count) % 2 ** 31;
    this.leader = leader;
    // A leader remembers the offsets of a producer's last five batches, and this is the last one.
    return offset!;
  }
}
