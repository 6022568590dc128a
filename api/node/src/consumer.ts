import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Cluster } from './cluster';
import { closed } from './errors';
import { demand, noOthers, whole } from './options';
import { type ConsumedRecord, type Position, type TopicPartition, toStart } from './records';
import { type Settings, Subscription } from './subscription';
import { onAbort } from './waiting';

/** A loop over buffered records yields this often, or a synchronous body would starve signals, timers and the network. */
const TURN_MS = 5;

export interface ConsumerOptions {
  /** Shares the partitions with the other members of this group, and continues at its committed offsets. */
  group?: string;
  /** The start position. In a group it applies to partitions without a valid committed offset. Default: `earliest`. */
  from?: Position;
  /** Without a group: reads only these partitions. */
  partitions?: readonly number[];
  /** Hides the records of open and aborted transactions. */
  committedOnly?: boolean;
  /** Ends the loop once the end of each partition was reached. A member without partitions keeps waiting. */
  untilEnd?: boolean;
  /** Ends the loop without an error, after the record that is being processed. */
  signal?: AbortSignal;
  /** Commits processed records every 5 s, before partitions move, and on closing. Default: true. */
  autoCommit?: boolean;
  /** The member keeps its partitions if it restarts under this id within the session timeout. */
  instanceId?: string;
  /** How long partitions wait for a member whose broker is gone. Default: 10 s. */
  sessionTimeoutMs?: number;
  /** How long the loop's body may take while a partition has to move. Default: 60 s. */
  rebalanceTimeoutMs?: number;
  /** How many bytes the broker may send ahead of the loop. Default: 8 MiB. */
  bufferBytes?: number;
}

function toSettings(names: string | readonly string[], options: Omit<ConsumerOptions, 'signal' | 'untilEnd'>): Settings {
  const {
    group, from = 'earliest', partitions, committedOnly, autoCommit = true, instanceId, sessionTimeoutMs,
    rebalanceTimeoutMs, bufferBytes = 8 << 20, ...rest
  } = options;
  const topics = [...new Set([names].flat())];
  noOthers(rest);
  demand(topics.length > 0 && topics.every((topic) => typeof topic === 'string'), 'a consumer needs names of topics');
  demand(group !== '', 'group must not be empty');
  demand(!group || !partitions, 'a group assigns the partitions itself: leave out group or partitions');
  toStart(from);
  return {
    topics, group, from, committedOnly, autoCommit, instanceId,
    partitions: partitions?.map((partition) => whole('a partition', partition)),
    sessionTimeoutMs: whole('sessionTimeoutMs', sessionTimeoutMs),
    rebalanceTimeoutMs: whole('rebalanceTimeoutMs', rebalanceTimeoutMs),
    bufferBytes: whole('bufferBytes', bufferBytes, 1024),
  };
}

/**
 * Reads topics in a `for await` loop. A record counts as processed when the loop asks for the next one. Leaving the
 * loop closes the consumer; after `break` or an exception a group gets the last record again.
 */
export class Consumer implements AsyncIterable<ConsumedRecord> {
  readonly #subscription: Subscription;
  readonly #untilEnd: boolean;
  readonly #onClose: () => void;
  #stopped = false;
  #polling = false;
  #turnEnd = 0;
  #closing?: Promise<void>;

  /** @internal */
  constructor(cluster: Cluster, topics: string | readonly string[], options: ConsumerOptions, onClose: () => void) {
    const { signal, untilEnd = false, ...rest } = options;
    this.#subscription = new Subscription(cluster, toSettings(topics, rest));
    this.#untilEnd = untilEnd;
    const forget = onAbort(signal, () => {
      this.#stopped = true;
      this.#subscription.changed.notify();
    });
    this.#onClose = () => {
      forget();
      onClose();
    };
  }

  /** The partitions that are being read. A partition that was lost and assigned again is a new object. */
  get assignment(): TopicPartition[] {
    return [...this.#subscription.readings.values()].map(({ place }) => place);
  }

  /** Waits until the consumer is connected. Without a group, `from: 'latest'` then includes all later records. */
  ready(): Promise<void> {
    return this.#subscription.ready();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<ConsumedRecord, void> {
    this.#checkOpen();
    try {
      for (;;) {
        const records = (!this.#polling && performance.now() < this.#turnEnd && this.#take(1))
          || await this.#poll(1, Infinity);
        if (records.length === 0) return;
        yield records[0];
      }
    } finally {
      await this.close();
    }
  }

  /** Iterates over lists of records, each from one partition. */
  async *batches({ maxRecords = 500 } = {}): AsyncGenerator<ConsumedRecord[], void> {
    this.#checkOpen();
    try {
      for (;;) {
        const records = await this.#poll(whole('maxRecords', maxRecords, 1), Infinity);
        if (records.length === 0) return;
        yield records;
      }
    } finally {
      await this.close();
    }
  }

  /** Returns the next records, or none after `waitMs`. Unlike a loop, it leaves the consumer open after an error. */
  async poll({ maxRecords = 500, waitMs = 1000 } = {}): Promise<ConsumedRecord[]> {
    this.#checkOpen();
    return this.#poll(whole('maxRecords', maxRecords, 1), whole('waitMs', waitMs));
  }

  /** Commits all records that were returned, including the current one. */
  async commit(): Promise<void> {
    this.#checkOpen();
    demand(this.#subscription.settings.group, 'only a consumer with a group can commit');
    this.#subscription.confirm();
    await this.#subscription.commit();
  }

  /** Sets the read position of a partition in the {@link assignment}. */
  async seek({ topic, partition }: TopicPartition, to: Position): Promise<void> {
    this.#checkOpen();
    toStart(to);
    await this.#subscription.seek({ topic, partition }, to);
  }

  /** Ends the loop and leaves the group. A record that another task is still processing is not committed. */
  close(): Promise<void> {
    this.#stopped = true;
    return (this.#closing ??= this.#subscription.close().finally(this.#onClose));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal */
  groupOffsets() {
    this.#checkOpen();
    const { settings: { group, autoCommit }, memberId, memberEpoch, readings } = this.#subscription;
    demand(group && !autoCommit, 'write needs a consumer with a group and autoCommit: false');
    const offsets = [...readings.values()]
      .filter(({ position }) => position !== undefined)
      .map(({ place, topicId, position }) => ({ ...place, topicId, nextOffset: position }));
    return { groupId: group, memberId, memberEpoch, offsets };
  }

  /** @internal */
  rewind(): void {
    this.#subscription.rewind();
  }

  /** Returns the records at hand, none if the consumer has stopped, or `undefined` if it must wait. */
  #take(max: number): ConsumedRecord[] | undefined {
    this.#subscription.confirm();
    return this.#stopped ? [] : this.#subscription.readable()?.take(max);
  }

  async #poll(max: number, waitMs: number): Promise<ConsumedRecord[]> {
    demand(!this.#polling, 'another task is reading from this consumer: give each task its own');
    this.#polling = true;
    try {
      this.#subscription.confirm();
      if (performance.now() >= this.#turnEnd) {
        await nextTurn();
        this.#turnEnd = performance.now() + TURN_MS;
      }
      for (const deadline = performance.now() + waitMs; ;) {
        const records = this.#take(max);
        if (records) return records;
        if (this.#untilEnd && this.#reachedEnd) return [];
        const step = this.#subscription.step();
        const leftMs = deadline - performance.now();
        if (!step && leftMs <= 0) return [];
        await (step || this.#subscription.changed.wait(leftMs));
      }
    } finally {
      this.#polling = false;
    }
  }

  get #reachedEnd(): boolean {
    const { readings } = this.#subscription;
    return readings.size > 0 && [...readings.values()].every(({ reachedEnd }) => reachedEnd);
  }

  #checkOpen(): void {
    if (this.#closing) throw closed('consumer');
  }
}
