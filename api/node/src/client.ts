import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Groups, Topics } from './admin';
import { Cluster } from './cluster';
import { Consumer } from './consumer';
import type { ConsumerOptions } from './consumer-options';
import { asFailure, closed, failure } from './errors';
import type { Metrics } from './metrics';
import { type ClientOptions, demand, long, noOthers, whole } from './options';
import { append } from './partitions';
import { checkParts } from './problems';
import { Producer, type ProducerOptions } from './producer';
import { type Job, Queues } from './queues';
import { type ConsumedRecord, decodeRecords, type NewRecord, toMessage, type TopicPartition } from './records';
import { Tickets } from './tickets';
import { fromMillis, isolation } from './wire';
import { type JobHandler, Worker, type WorkOptions } from './worker';

export interface WriteOptions {
  /** Commits all records that this consumer has returned. It needs a group and `autoCommit: false`. */
  consumer?: Consumer;
  /** Settles this job as done. */
  job?: Job;
}

/** `count` records, the first of them at `offset`. */
export interface Written extends TopicPartition {
  readonly offset: number;
  readonly count: number;
}

export interface AppendOptions {
  /** The records are appended only if the first gets this offset. Otherwise the call throws `UNEXPECTED_OFFSET`. */
  expectedOffset?: number;
  /** The writer's name, and how many records it has already appended to the partition. Duplicates are discarded. */
  sequence?: { writer: string; base: number };
}

export interface FetchOptions {
  /** How long to wait for a record. Default: 0. */
  waitMs?: number;
  /** Default: 1 MiB. The first record is returned even if it is larger. */
  maxBytes?: number;
  /** Hides the records of open and aborted transactions. Default: true. */
  committedOnly?: boolean;
}

const lostWithSite = () =>
  failure('PARTITION_NOT_OWNED', "this member's site is no longer the primary: keep reading, the records come again");

function toRuns(records: Parameters<Client['write']>[0]) {
  demand(records?.length !== undefined, 'write takes a list of records');
  const runs: { topic: string; partition?: number; records: ReturnType<typeof toMessage>[] }[] = [];
  for (const record of records) {
    const message = toMessage(record);
    const { topic, partition } = record;
    const last = runs.at(-1);
    if (last && last.topic === topic && last.partition === partition) last.records.push(message);
    else runs.push({ topic, partition: whole('partition', partition), records: [message] });
  }
  return runs;
}

/** The connections to one cluster. Create one, share it, and close it at the end. It connects on first use. */
export class Client {
  readonly topics: Topics;
  readonly groups: Groups;
  readonly queues: Queues;
  readonly #cluster: Cluster;
  readonly #tickets: Tickets;
  readonly #readers = new Set<Consumer | Worker>();
  readonly #producers = new Set<Producer>();
  readonly #overdue = new AbortController();
  #closing?: Promise<void>;

  /** @param addresses `host:port` of one or more brokers, as a list or separated by commas */
  constructor(addresses: string | readonly string[], options: ClientOptions = {}) {
    this.#cluster = new Cluster(addresses, options);
    this.topics = new Topics(this.#cluster);
    this.groups = new Groups(this.#cluster);
    this.#tickets = new Tickets(this.#cluster);
    this.queues = new Queues(this.#cluster, this.#tickets);
  }

  producer(options: ProducerOptions = {}): Producer {
    this.#checkOpen();
    const producer: Producer = new Producer(this.#cluster, options, () => this.#producers.delete(producer));
    this.#producers.add(producer);
    return producer;
  }

  consumer(topics: string | readonly string[], options: ConsumerOptions = {}): Consumer {
    this.#checkOpen();
    const consumer: Consumer = new Consumer(this.#cluster, topics, options, () => this.#readers.delete(consumer));
    this.#readers.add(consumer);
    return consumer;
  }

  /** Calls the handler for each job of a queue, until `options.signal` aborts or the client closes. */
  async work(queue: string, handler: JobHandler, options: WorkOptions = {}): Promise<void> {
    this.#checkOpen();
    const worker = new Worker(this.#cluster, queue, handler, options);
    this.#readers.add(worker);
    await worker.ended.finally(() => this.#readers.delete(worker));
  }

  /** Writes records to any topics in one transaction. Readers see all of them or none. */
  async write(
    records: readonly (NewRecord & { topic: string; partition?: number })[],
    { consumer, job, ...rest }: WriteOptions = {},
  ): Promise<Written[]> {
    noOthers(rest);
    const cluster = this.#cluster;
    const offsets = consumer?.groupOffsets();
    try {
      const runs = toRuns(records);
      const receipts = job && { queue: job.queue, done: [job.receipt] };
      const request = { requestId: randomBytes(16), records: runs, offsets, receipts };
      // A member's offsets are valid only in its site, so such a write waits for no other primary.
      const transact = () => cluster.retry((broker, limits) => {
        if (offsets && offsets.site !== broker.site) throw lostWithSite();
        return broker.call('TransactionService/Write', request, limits).catch((error) => {
          throw offsets && cluster.sites.awaitsPrimary(asFailure(error)) ? lostWithSite() : error;
        });
      }, { writes: true });
      const isPlain = runs.length === 1 && !offsets && !receipts;
      const written = await cluster.writing(runs, () =>
        (isPlain ? this.#tickets.call('TransactionService/Write', runs[0].topic, request) : transact()));
      return written.records.map(({ topic, partition, baseOffset, recordCount }) =>
        ({ topic, partition, offset: baseOffset, count: recordCount }));
    } catch (error) {
      consumer?.rewind(); // The next write would commit the records of this one.
      throw error;
    }
  }

  /**
   * Appends one batch to a partition. Without a `sequence` it does not retry after an unknown outcome.
   * The offset is missing only for a repetition that the leader no longer remembers.
   */
  async append(
    { topic, partition }: TopicPartition,
    records: readonly NewRecord[],
    { expectedOffset, sequence, ...rest }: AppendOptions = {},
  ): Promise<{ offset?: number; repeated: boolean }> {
    noOthers(rest);
    demand(partition !== undefined, 'append needs a topic and a partition');
    const messages = [records].flat().map(toMessage);
    // No trace header is added, because the broker refuses a repetition whose headers differ.
    const request = {
      topic,
      partition: whole('partition', partition),
      records: { records: messages },
      expectedBaseOffset: long('expectedOffset', expectedOffset),
      producer: sequence && { clientId: sequence.writer, baseSequence: whole('base', sequence.base) },
    };
    const appended = append(this.#cluster, async (broker, timeout, limits) =>
      (await broker.call('ProducerService/Append', { ...request, timeout }, limits)).results[0], { once: !sequence });
    const { offset, repeated } = await this.#cluster.counters.writing(messages.length, appended);
    return { offset, repeated };
  }

  /** Reads once from an offset, without a consumer. */
  async fetch(
    { topic, partition, offset }: TopicPartition & { offset: number },
    { waitMs = 0, maxBytes, committedOnly = true, ...rest }: FetchOptions = {},
  ): Promise<{ records: ConsumedRecord[]; nextOffset: number }> {
    noOthers(rest);
    const partitions = [{ topic, partition: whole('partition', partition), offset: long('offset', offset) }];
    const request = {
      partitions,
      minBytes: 1,
      maxBytes: whole('maxBytes', maxBytes),
      maxWait: fromMillis(whole('waitMs', waitMs)),
      isolation: isolation(committedOnly),
    } as const;
    return this.#cluster.retry(async (broker, limits) => {
      const [fetched] = (await broker.call('ConsumerService/Fetch', request, limits)).partitions;
      checkParts([fetched]);
      const records = decodeRecords(fetched, fetched.records);
      this.#cluster.counters.recordsReceived += records.length;
      return { records, nextOffset: fetched.nextOffset };
    }, { waitMs });
  }

  metrics(): Metrics {
    return this.#cluster.counters.snapshot();
  }

  /** Runs an action within the `process` span of a record or job, so that its own spans and records join that trace. */
  async traced<T>(record: ConsumedRecord, action: () => T | PromiseLike<T>): Promise<T> {
    const { tracing } = this.#cluster;
    return tracing ? tracing.handle(record, undefined, action) : action();
  }

  /**
   * Stops workers and consumers, flushes producers, and disconnects. Calls still in flight throw a `ClosedError`.
   * `timeoutMs` bounds all steps together, also those of an earlier call.
   */
  async close(options?: { timeoutMs?: number }): Promise<void> {
    const timeoutMs = whole('timeoutMs', options?.timeoutMs);
    const timer = timeoutMs === undefined ? undefined : setTimeout(() => this.#overdue.abort(), timeoutMs);
    await (this.#closing ??= this.#close()).finally(() => clearTimeout(timer));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    const overdue = once(this.#overdue.signal, 'abort');
    const closeAll = (parts: Iterable<{ close(): Promise<void> }>) =>
      Promise.race([overdue.then(() => []), Promise.allSettled([...parts].map((part) => part.close()))]);
    // Lingering records leave at once, but the producers stay open for the running jobs.
    for (const producer of this.#producers) void producer.flush();
    const results = await closeAll(this.#readers);
    await closeAll(this.#producers);
    for (const reader of this.#readers) {
      if (reader instanceof Worker) reader.abandon();
    }
    await Promise.all([...this.#producers].map((producer) => producer.close({ timeoutMs: 0 })));
    this.#cluster.close();
    for (const result of results) {
      if (result.status === 'rejected') throw result.reason;
    }
  }

  #checkOpen(): void {
    if (this.#closing) throw closed('client');
  }
}
