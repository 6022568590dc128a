import { performance } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { bodyBytes } from './batch';
import { BufferPool } from './buffer-pool';
import type { Cluster } from './cluster';
import { closed, failure } from './errors';
import { keyHash } from './hashes';
import type { Generation, Pending, Sending } from './lane';
import { demand, long, noOthers, whole } from './options';
import { type CheckedRecord, checkRecord, type NewRecord } from './records';
import type { Acknowledgement } from './results';
import { TopicWriter } from './topic-writer';
import type { EndSpan } from './tracing';
import { Condition, lifetime } from './waiting';

/** An estimate of the heap for a record's promise and bookkeeping. */
const RECORD_OVERHEAD_BYTES = 400;

export interface ProducerOptions {
  /** Default: `none`. */
  compression?: 'none' | 'gzip';
  /** How long a batch waits for more records. Default: 0, which is one turn of the event loop. */
  lingerMs?: number;
  /** The size of a full batch before compression. Default: 1 MB, which a topic's default limit allows. */
  batchBytes?: number;
  /** The memory for unacknowledged records. Default: 32 MiB. */
  bufferBytes?: number;
  /** How long a record is retried. Default: 2 min. */
  deliveryTimeoutMs?: number;
}

/** Ends the span, and returns a promise without a handler, so that a rejection that the program ignores still shows. */
function ending(end: EndSpan, result: Promise<Acknowledgement>): Promise<Acknowledgement> {
  // A span processor's exception must not change the result.
  return result.then((place) => {
    queueMicrotask(() => end(undefined, place));
    return place;
  }, (error: unknown) => {
    queueMicrotask(() => end(error));
    throw error;
  });
}

/** Writes records in batches. Each is stored once, and each partition gets them in the order of the `send` calls. */
export class Producer {
  readonly #sending: Sending;
  readonly #bufferBytes: number;
  readonly #deliveryTimeoutMs: number;
  readonly #onClose: () => void;
  readonly #topics = new Map<string, TopicWriter>();
  readonly #life = lifetime();
  readonly #released = new Condition();
  #usedBytes = 0;
  #unsettled = 0;
  #refusedBytes = 0;
  #generation = { open: 0 };
  #flushes = 0;
  #flushed?: Promise<void>;
  #closing?: Promise<void>;

  /** @internal */
  constructor(cluster: Cluster, options: ProducerOptions, onClose: () => void) {
    const {
      compression = 'none', lingerMs = 0, batchBytes = 1_000_000, bufferBytes = 32 << 20, deliveryTimeoutMs = 120_000,
      ...rest
    } = options;
    noOthers(rest);
    demand(['none', 'gzip'].includes(compression), "compression must be 'none' or 'gzip'");
    this.#bufferBytes = long('bufferBytes', bufferBytes);
    this.#deliveryTimeoutMs = whole('deliveryTimeoutMs', deliveryTimeoutMs, whole('lingerMs', lingerMs) + 1);
    this.#onClose = onClose;
    this.#sending = {
      cluster,
      signal: this.#life.signal,
      pool: new BufferPool(bufferBytes),
      batchBytes: whole('batchBytes', batchBytes, 1),
      compress: compression === 'gzip',
      lingerMs: () => (this.#flushes > 0 ? 0 : lingerMs),
      release: (...records) => this.#release(...records),
    };
  }

  /**
   * Copies a record into the buffer, and resolves once all in-sync replicas have it. A loop that does not await each
   * result must await {@link ready}: a full buffer rejects the record with a `BufferFullError`.
   */
  send(topic: string, record: NewRecord & { partition?: number }): Promise<Acknowledgement> {
    const { counters, tracing } = this.#sending.cluster;
    let end: EndSpan | undefined;
    let result: Promise<Acknowledgement>;
    try {
      if (this.#closing) throw closed('producer');
      demand(typeof topic === 'string', 'send takes the name of a topic, and a record');
      const checked = checkRecord(record);
      end = tracing?.send(topic, [checked]);
      result = this.#add(topic, checked, record.partition);
    } catch (error) {
      counters.failures++;
      result = Promise.reject(error as Error);
    }
    return end ? ending(end, result) : result;
  }

  /** Waits until at least half of the buffer is free, and any record rejected for lack of space would fit. */
  async ready(): Promise<void> {
    const neededBytes = Math.max(this.#bufferBytes / 2, this.#refusedBytes);
    while (this.#usedBytes + neededBytes > this.#bufferBytes) await this.#released.wait();
    this.#refusedBytes = 0;
  }

  /** Waits until all records sent so far are acknowledged or have failed. Only `send` reports failures. */
  async flush(): Promise<void> {
    await (this.#flushed = this.#flush(this.#flushed));
    await nextTurn(); // The program's handlers of the results come first.
  }

  /** Flushes for at most `timeoutMs` (default: the client's). Records left then fail with a `ClosedError`. */
  async close({ timeoutMs = this.#sending.cluster.timeoutMs }: { timeoutMs?: number } = {}): Promise<void> {
    const timer = setTimeout(() => this.#abort(), whole('timeoutMs', timeoutMs));
    await (this.#closing ??= this.flush());
    clearTimeout(timer);
    this.#abort();
    this.#onClose();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #add(topic: string, record: CheckedRecord, partition: number | undefined): Promise<Acknowledgement> {
    const now = performance.now();
    const pending: Pending = {
      bodyBytes: bodyBytes(record),
      timestamp: record.timestamp ?? Date.now(),
      partition: whole('partition', partition),
      keyHash: record.key && keyHash(record.key),
      deadline: now + this.#deliveryTimeoutMs,
      generation: this.#generation,
    };
    this.#reserve(pending);
    try {
      return this.#writer(topic).add(pending, record, now);
    } catch (error) {
      // The copy has failed, for example from a buffer that was transferred to a thread.
      this.#release(1, pending.bodyBytes, pending.generation);
      throw error;
    }
  }

  #abort(): void {
    if (this.#life.signal.aborted) return;
    const error = failure('CLOSED', 'the producer was closed before the acknowledgement came');
    if (this.#unsettled > 0) this.#sending.cluster.warn(`${this.#unsettled} record(s) failed`, error);
    this.#life.abort(error);
  }

  async #flush(earlier?: Promise<void>): Promise<void> {
    const generation = this.#generation;
    this.#generation = { open: 0 };
    this.#flushes++;
    for (const writer of this.#topics.values()) writer.hurry();
    await earlier;
    while (generation.open > 0) await this.#released.wait();
    this.#flushes--;
  }

  #writer(topic: string): TopicWriter {
    let writer = this.#topics.get(topic);
    if (!writer) {
      for (const [name, other] of this.#topics) {
        if (other.isIdle) this.#topics.delete(name);
      }
      writer = new TopicWriter(this.#sending, topic);
      this.#topics.set(topic, writer);
    }
    return writer;
  }

  #reserve({ bodyBytes, generation }: Pending): void {
    const bytes = bodyBytes + RECORD_OVERHEAD_BYTES;
    if (bytes > this.#bufferBytes) {
      throw failure('RECORD_TOO_LARGE', `the record needs ${bytes} bytes: raise bufferBytes from ${this.#bufferBytes}`);
    }
    if (this.#usedBytes + bytes > this.#bufferBytes) {
      this.#refusedBytes = Math.max(this.#refusedBytes, bytes);
      throw failure('BUFFER_FULL', "the producer's buffer is full: await producer.ready() first, or raise bufferBytes");
    }
    this.#usedBytes += bytes;
    this.#sending.cluster.counters.bufferedBytes += bytes;
    this.#unsettled++;
    generation.open++;
  }

  #release(count: number, bodyBytes: number, generation: Generation): void {
    const bytes = bodyBytes + count * RECORD_OVERHEAD_BYTES;
    generation.open -= count;
    this.#usedBytes -= bytes;
    this.#sending.cluster.counters.bufferedBytes -= bytes;
    this.#unsettled -= count;
    this.#released.notify();
  }
}
