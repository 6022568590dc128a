import type { Assignment } from './assignment';
import type { Cluster } from './cluster';
import { Commits } from './commits';
import type { Settings } from './consumer-options';
import type { Assigned, ConsumeResponse } from './contract';
import { failure, type WeirlogError } from './errors';
import { keyOf, Reading } from './reading';
import { type TopicPartition, toStart } from './records';
import type { Routes } from './routes';
import { within } from './waiting';
import { fromMillis, toMillis } from './wire';

/** Returned records whose partition went away before they were committed. */
interface Dropped {
  place: TopicPartition;
  end: number;
  /** The program had the chance to commit in `onRevoked`, or the client itself has left a shunned broker. */
  orderly: boolean;
}

function notOwned(dropped: Dropped[]): WeirlogError {
  const names = dropped.map(({ place }) => keyOf(place)).join(', ');
  const message = `this member lost ${names} before their records were committed: keep reading, the group gets them again`;
  return failure('PARTITION_NOT_OWNED', message, { metadata: { partitions: names } });
}

/**
 * A consumer's part in its group: assignments, the program's listeners, and commits. A new stream continues as the same
 * member, at the committed offsets.
 *
 * Partitions are released only in {@link step}, when the program has asked for more records, and in {@link leave}.
 */
export class Membership {
  #memberId = '';
  #memberEpoch = 0;
  #routes?: Routes;
  #commits?: Commits;
  /** Changes overtake records, so that a slow program does not delay its group. */
  #changes: ConsumeResponse[] = [];
  /** The partitions by their numbers in the stream. */
  readonly #numbered = new Map<number, Reading>();
  /** The partitions that `onAssigned` got, and no other listener since. */
  readonly #announced = new Set<Reading>();
  /** The dropped records by partition, until the program has heard of them. */
  readonly #dropped = new Map<string, Dropped>();
  #listenersRunning = 0;
  #leaving = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly settings: Settings,
    private readonly assignment: Assignment,
  ) {}

  get hasChanges(): boolean {
    return this.#changes.length > 0;
  }

  get inListener(): boolean {
    return this.#listenersRunning > 0;
  }

  /** Returns the group's part of a stream's first request. */
  request() {
    const { group: groupId, topics, pattern, from, instanceId, sessionTimeoutMs, rebalanceTimeoutMs } = this.settings;
    const group = {
      groupId, topics, instanceId, topicPattern: pattern, memberId: this.#memberId, directReads: !this.cluster.bootstrapOnly,
      sessionTimeout: fromMillis(sessionTimeoutMs), rebalanceTimeout: fromMillis(rebalanceTimeoutMs),
    };
    return { group, start: toStart(from) };
  }

  joined(routes: Routes, memberId: string): void {
    this.#routes = routes;
    this.#commits = new Commits(routes.call);
    this.#memberId = memberId;
    this.#memberEpoch = 0;
    this.#changes = [];
  }

  receive(message: ConsumeResponse): void {
    const { committed, assigned, revoking, draining, sources } = message;
    if (committed) this.#commits?.answered(committed);
    if (assigned || revoking || draining || sources?.partitions.length) this.#changes.push(message);
  }

  /** Handles the oldest change. */
  async step(routes: Routes): Promise<void> {
    const { assigned, revoking, draining, sources } = this.#changes.shift()!;
    for (const { assignment, address } of sources?.partitions ?? []) {
      const reading = this.#numbered.get(assignment);
      if (reading) routes.setSource(reading.place, address);
    }
    if (assigned) await this.#assigned(routes, assigned);
    if (revoking) {
      const { assignments, deadline } = revoking;
      const readings = assignments.flatMap((assignment) => this.#numbered.get(assignment) ?? []);
      if (toMillis(deadline) === 0) return this.lose(readings);
      await this.#release(readings, true).finally(() => routes.call.send({ revoked: { assignments } }));
    }
    if (draining) {
      this.#memberId = '';
      await this.#release(this.assignment.readings, false).finally(() => routes.call.finish());
    }
  }

  /** Gives up partitions whose offsets can no longer be committed. */
  async lose(readings = this.assignment.readings): Promise<void> {
    this.#drop(readings, { orderly: this.#routes?.call.wasMoved === true, moved: false });
    await this.reportLost(readings);
  }

  async reportLost(readings = this.assignment.readings): Promise<void> {
    await this.#call('onLost', readings.filter((reading) => this.#announced.delete(reading)));
  }

  /** Commits the processed records. Reports once if others were dropped, and have not been read again. */
  async commit(): Promise<void> {
    const missed = this.#takeDropped().filter(({ place, end }) => (this.assignment.get(place)?.processed ?? 0) < end);
    const call = this.#routes?.call;
    await this.#commits?.send(this.assignment.readings, this.cluster.timeoutMs).catch((error) => {
      if (!call?.wasMoved) throw error;
      this.cluster.warn(`group ${this.settings.group} may get the records of a commit again`, error);
    });
    if (missed.length === 0) return;
    // Rebalances and restarts are routine, and a program with automatic commits expects repetitions.
    if (!this.settings.autoCommit && missed.some(({ orderly }) => !orderly)) throw notOwned(missed);
    this.cluster.warn(`a commit of group ${this.settings.group} left records out`, notOwned(missed));
  }

  async autoCommit(): Promise<void> {
    if (!this.settings.autoCommit) return;
    await this.#commits?.send(this.assignment.readings, this.cluster.timeoutMs).catch((error) => {
      this.cluster.counters.failures++;
      this.cluster.warn(`group ${this.settings.group} could not commit`, error);
    });
  }

  /** Returns the offsets for a transaction. It must fail after a loss, because the lost records come again. */
  offsets() {
    const dropped = this.#takeDropped();
    if (dropped.length > 0) {
      this.abortWrite();
      throw notOwned(dropped);
    }
    // An untouched start may lie beyond a truncated log's end, and would then fail every write before its reset.
    const readings = this.assignment.readings.filter(({ touched }) => touched);
    for (const reading of readings) reading.committed = undefined;
    const offsets = readings.map(({ place, topicId, processed, processedEpoch, processedEpochReadFrom }) =>
      ({ ...place, topicId, nextOffset: processed, leaderEpoch: processedEpoch, epochReadFrom: processedEpochReadFrom }));
    const site = this.#routes?.call.connection.site ?? this.cluster.sites.site;
    return { groupId: this.settings.group, memberId: this.#memberId, memberEpoch: this.#memberEpoch, offsets, site };
  }

  /** The write's error tells the program that all its uncommitted records come again. */
  abortWrite(): void {
    for (const reading of this.assignment.readings) reading.uncommittedEnd = undefined;
    this.#rewind();
  }

  /** Makes the member join again, and read from the group's offsets. */
  #rewind(): void {
    const message = 'a write or a listener has failed: keep reading, the uncommitted records come again';
    this.#routes?.call.cancel(failure('STALE_MEMBER_EPOCH', message));
  }

  async leave(): Promise<void> {
    this.#leaving = true;
    const call = this.#routes?.call;
    if (!call) return;
    const listener = call.error ? 'onLost' : 'onRevoked';
    const readings = [...this.#announced];
    this.#announced.clear();
    // An exception from here would hide the one that has ended the program's loop.
    await within(this.#call(listener, readings), this.cluster.timeoutMs, listener)
      .then(() => this.autoCommit(), (error) => this.cluster.warn(`${listener} failed`, error));
    await call.finish();
  }

  async #assigned(routes: Routes, { partitions, memberEpoch }: Assigned): Promise<void> {
    this.#memberEpoch = Math.max(this.#memberEpoch, memberEpoch);
    // A topic that was created anew may arrive before its predecessor is revoked.
    await this.lose(partitions.flatMap((place) => this.assignment.get(place) ?? []));
    if (this.#leaving) return;
    const readings = partitions.map(({ topic, partition, topicId, assignment, startOffset, source, ...commit }) => {
      const reading = new Reading({ topic, partition }, topicId);
      reading.assignment = assignment;
      reading.startOffset = startOffset;
      reading.epoch = commit.lastLeaderEpoch;
      reading.epochReadFrom = commit.epochReadFrom;
      if (source || reading.epoch !== undefined) reading.position = startOffset;
      // A commit of the untouched start could erase the leader epoch that is stored with it.
      if (startOffset > 0) reading.committed = startOffset;
      this.#numbered.set(assignment, reading);
      this.#announced.add(reading);
      this.assignment.add(reading);
      routes.add(reading, source);
      return reading;
    });
    await this.#call('onAssigned', readings);
  }

  async #release(readings: Reading[], moved: boolean): Promise<void> {
    await this.#call('onRevoked', readings.filter((reading) => this.#announced.delete(reading)));
    await this.autoCommit();
    this.#drop(readings, { orderly: true, moved });
  }

  #drop(readings: Reading[], { orderly, moved }: { orderly: boolean; moved: boolean }): void {
    for (const reading of readings) {
      const { place, uncommittedEnd: end } = reading;
      if (end !== undefined) this.#dropped.set(keyOf(place), { place, end, orderly });
      this.#numbered.delete(reading.assignment);
      this.assignment.delete(reading, moved);
      this.#routes?.remove(reading);
    }
  }

  /** The caller commits or throws, so the program learns the fate of all records that it has confirmed. */
  #takeDropped(): Dropped[] {
    for (const reading of this.assignment.readings) {
      if (reading.processed === reading.position) reading.uncommittedEnd = undefined;
    }
    const dropped = [...this.#dropped.values()];
    this.#dropped.clear();
    return dropped;
  }

  async #call(listener: 'onAssigned' | 'onRevoked' | 'onLost', readings: Reading[]): Promise<void> {
    const action = this.settings[listener];
    if (!action || readings.length === 0) return;
    this.#listenersRunning++;
    try {
      await action(readings.map(({ place }) => place));
    } catch (error) {
      // The listener may have failed to seek or to store its work, so the member must neither read on nor commit.
      this.#rewind();
      throw error;
    } finally {
      this.#listenersRunning--;
    }
  }
}
