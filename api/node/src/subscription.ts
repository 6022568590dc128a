import type { Cluster } from './cluster';
import { ConsumeStream } from './consume-stream';
import type { Assigned, ConsumeResponse, Revoking } from './contract';
import { asFailure, closed, failure, type WeirlogError } from './errors';
import { locate } from './partitions';
import { backoffMs, fromProblem, isTransient } from './problems';
import { Reading } from './reading';
import { type Position, type TopicPartition, toStart } from './records';
import { Condition, lifetime, pause } from './waiting';
import { fromMillis, isolation, toMillis } from './wire';

const COMMIT_INTERVAL_MS = 5000;

export interface Settings {
  topics: string[];
  from: Position;
  autoCommit: boolean;
  bufferBytes: number;
  partitions?: readonly number[];
  committedOnly?: boolean;
  group?: string;
  instanceId?: string;
  sessionTimeoutMs?: number;
  rebalanceTimeoutMs?: number;
}

const keyOf = ({ topic, partition }: TopicPartition) => `${topic}-${partition}`;

const toRequest = ({ place, topicId, position }: Reading) =>
  ({ ...place, topicId, start: toStart(position ?? 'earliest') });

/**
 * Keeps a consumer's partitions across streams. Without a group a new stream continues at the positions. In a group it
 * continues as the same member, at the committed offsets.
 *
 * Partitions are released only in {@link step}, when the program has asked for more records.
 */
export class Subscription {
  readonly readings = new Map<string, Reading>();
  readonly changed = new Condition();
  memberId = '';
  memberEpoch = 0;
  readonly #life = lifetime();
  readonly #timer: NodeJS.Timeout;
  /** The partitions that have moved since the last confirmation. */
  readonly #moved = new Set<Reading>();
  #stream?: ConsumeStream;
  #current?: Reading;
  #opening?: Promise<void>;
  #openingError?: WeirlogError;
  #inUpkeep = false;
  #losses = 0;

  constructor(private readonly cluster: Cluster, readonly settings: Settings) {
    const intervalMs = settings.group ? COMMIT_INTERVAL_MS : cluster.metadataMaxAgeMs;
    this.#timer = setInterval(() => {
      if (this.#inUpkeep) return;
      this.#inUpkeep = true;
      void (settings.group ? this.#autoCommit() : this.#grow()).finally(() => (this.#inUpkeep = false));
    }, intervalMs).unref();
    this.#reopen(0);
  }

  /** Returns the partition whose records are next, unless a change must be handled first. */
  readable(): Reading | undefined {
    const stream = this.#stream;
    if (!this.#current?.hasRecords || !stream || stream.call.error || stream.changes.length > 0) return undefined;
    this.#moved.add(this.#current);
    return this.#current;
  }

  /** Marks all records that were returned as processed. */
  confirm(): void {
    for (const reading of this.#moved) reading.processed = reading.position;
    this.#moved.clear();
  }

  /** Handles one event while nothing is readable. Returns `false` if there was none. */
  step(): false | Promise<void> {
    const stream = this.#stream;
    if (stream?.call.error) return Promise.resolve(this.#lost(stream, stream.call.error));
    if (stream) {
      const message = stream.changes.shift() ?? stream.nextData();
      return message ? this.#handle(stream, message) : false;
    }
    const error = this.#openingError;
    this.#openingError = undefined;
    if (error) throw error;
    if (!this.#opening) this.#reopen(0);
    return false;
  }

  async ready(): Promise<void> {
    while (this.#opening) await this.#opening;
    if (this.#openingError) throw this.#openingError;
  }

  async commit(): Promise<void> {
    await this.#stream?.commit(this.cluster.timeoutMs);
  }

  async seek(place: TopicPartition, to: Position): Promise<void> {
    const [offset] = await this.#locate([place], to);
    while (this.#opening) await this.#opening;
    const reading = this.readings.get(keyOf(place));
    if (!reading) throw failure('PARTITION_NOT_OWNED', `${keyOf(place)} is not in this consumer's assignment`);
    reading.seek(offset);
    this.#moved.add(reading);
    this.#sendSeek(reading);
  }

  /** Makes a member join again, and read from the group's offsets. */
  rewind(): void {
    this.#stream?.call.cancel(failure('STALE_MEMBER_EPOCH', 'a write has failed: keep reading, its records come again'));
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#life.abort(closed('consumer'));
    this.changed.notify();
    await this.#opening;
    await this.#autoCommit();
    if (this.settings.group) await this.#stream?.call.finish();
    this.#stream?.call.cancel();
  }

  #reopen(delayMs: number): void {
    this.#opening = this.#open(delayMs)
      .catch((error) => void (this.#openingError = asFailure(error)))
      .finally(() => {
        this.#opening = undefined;
        this.changed.notify();
      });
  }

  async #open(delayMs: number): Promise<void> {
    const { group, committedOnly, bufferBytes } = this.settings;
    const { signal } = this.#life;
    await pause(delayMs, signal);
    if (!group && this.readings.size === 0) await this.#discover(this.settings.from);
    const initial = {
      ...(group ? this.#membership() : { partitions: { partitions: [...this.readings.values()].map(toRequest) } }),
      clientId: this.cluster.clientId,
      isolation: isolation(committedOnly),
      // The record credit never runs out first, because each record has several bytes.
      credit: { records: bufferBytes, bytes: bufferBytes },
      maxBatchBytes: Math.min(1 << 20, bufferBytes >> 1),
    } as const;
    const [call, answer] =
      await this.cluster.retry((broker, limits) => broker.open('ConsumerService/Consume', { initial }, limits), { signal });
    this.memberId = answer.initial?.memberId ?? '';
    this.memberEpoch = 0;
    this.#stream = new ConsumeStream(call, bufferBytes, this.changed);
  }

  #membership() {
    const { group: groupId, topics, from, instanceId, sessionTimeoutMs, rebalanceTimeoutMs } = this.settings;
    const timeouts = { sessionTimeout: fromMillis(sessionTimeoutMs), rebalanceTimeout: fromMillis(rebalanceTimeoutMs) };
    return { group: { groupId, topics, instanceId, memberId: this.memberId, ...timeouts }, start: toStart(from) };
  }

  /** Adds the partitions that are not read yet. Their start is looked up once, so a new stream cannot move it. */
  async #discover(from: Position): Promise<Reading[]> {
    const added = [];
    for (const topic of this.settings.topics) {
      const { topicId, partitions } = await this.cluster.leaders(topic, { signal: this.#life.signal });
      const places = (this.settings.partitions ?? partitions.map(({ partition }) => partition))
        .map((partition) => ({ topic, partition }))
        .filter((place) => !this.readings.has(keyOf(place)));
      const offsets = from === 'earliest' ? [] : await this.#locate(places, from);
      added.push(...places.map((place, index) => new Reading(place, topicId, offsets[index])));
    }
    for (const reading of added) this.readings.set(keyOf(reading.place), reading);
    return added;
  }

  async #grow(): Promise<void> {
    const stream = this.#stream;
    if (!stream || this.settings.partitions) return;
    // The stream reports lasting failures, and the next interval tries again.
    const added = await this.#discover('earliest').catch(() => []);
    if (added.length === 0) return;
    if (stream === this.#stream) return stream.call.send({ assign: { partitions: added.map(toRequest) } });
    // A stream that opened meanwhile may lack the added partitions.
    await this.#opening;
    this.#stream?.call.cancel();
  }

  #lost(stream: ConsumeStream, error: WeirlogError): void {
    // After any other error the ended stream stays, so that each further poll throws it too.
    if (!isTransient(error) && error.reason !== 'STALE_MEMBER_EPOCH' && error.reason !== 'UNKNOWN_MEMBER') throw error;
    this.cluster.failed(stream.call.address, error);
    this.#stream = undefined;
    for (const reading of this.readings.values()) reading.detach();
    if (this.settings.group) this.readings.clear();
    this.#reopen(backoffMs(++this.#losses, error));
  }

  async #handle(stream: ConsumeStream, message: ConsumeResponse): Promise<void> {
    const { assigned, revoking, draining, batch, endOfPartition, problem } = message;
    if (assigned) return this.#assigned(stream, assigned);
    if (revoking) return this.#revoke(stream, revoking);
    if (draining) {
      await this.#autoCommit();
      this.memberId = '';
      return stream.call.finish();
    }
    const reading = stream.readings.get((batch ?? endOfPartition ?? problem)!.assignment);
    if (!reading) return;
    if (problem) return this.#recover(stream, reading, fromProblem(problem.problem));
    if (batch) reading.load(batch);
    if (endOfPartition) reading.ended(endOfPartition.nextOffset);
    this.#current = reading;
    this.#moved.add(reading);
    this.#losses = 0;
  }

  #assigned(stream: ConsumeStream, { partitions, memberEpoch }: Assigned): void {
    this.memberEpoch = Math.max(this.memberEpoch, memberEpoch);
    for (const { topic, partition, topicId, assignment } of partitions) {
      const place = { topic, partition };
      const reading = this.readings.get(keyOf(place)) ?? new Reading(place, topicId);
      reading.assignment = assignment;
      this.readings.set(keyOf(place), reading);
      stream.readings.set(assignment, reading);
      if (reading.seekId > 0) this.#sendSeek(reading);
    }
  }

  async #revoke(stream: ConsumeStream, { assignments, deadline }: Revoking): Promise<void> {
    const stillOwned = toMillis(deadline) > 0;
    if (stillOwned) await this.#autoCommit();
    for (const assignment of assignments) {
      const reading = stream.readings.get(assignment);
      if (!reading) continue;
      reading.detach();
      stream.readings.delete(assignment);
      this.readings.delete(keyOf(reading.place));
    }
    if (stillOwned) stream.call.send({ revoked: { assignments } });
  }

  async #recover(stream: ConsumeStream, reading: Reading, error: WeirlogError): Promise<void> {
    const decision = reading.failed(error, performance.now(), this.cluster.timeoutMs);
    if (decision === 'retry' || isTransient(error)) {
      setTimeout(() => this.#resume(reading), backoffMs(reading.failures, error)).unref();
    }
    if (decision !== 'fail') return;
    const { group, from } = this.settings;
    const truncated = error.reason === 'TRUNCATED';
    if (!group || !(truncated || (error.reason === 'OFFSET_OUT_OF_RANGE' && typeof from !== 'number'))) throw error;
    const to = truncated ? Number(error.metadata.end_offset) : from;
    this.cluster.warn(`group ${group} continues in ${keyOf(reading.place)} at ${String(to)}`, error);
    await this.seek(reading.place, to).catch((cause) => stream.call.cancel(asFailure(cause)));
  }

  #resume(reading: Reading): void {
    if (reading.assignment === undefined) return;
    if (!reading.isSeeking) return this.#stream?.call.send({ resume: { assignments: [reading.assignment] } });
    // After a failed seek, brokers before 0.3.0 resume at the old position.
    reading.seekId++;
    this.#sendSeek(reading);
  }

  #sendSeek({ assignment, seekId, position: offset }: Reading): void {
    if (assignment !== undefined) this.#stream?.call.send({ seek: { assignment, seekId, position: { offset } } });
  }

  #locate(places: TopicPartition[], at: Position): Promise<number[]> {
    return locate(this.cluster, places, at, { committedOnly: this.settings.committedOnly, signal: this.#life.signal });
  }

  async #autoCommit(): Promise<void> {
    const { group, autoCommit } = this.settings;
    if (!group || !autoCommit) return;
    await this.commit().catch((error) => this.cluster.warn(`group ${group} could not commit`, error));
  }
}
