import { Assignment } from './assignment';
import type { Cluster } from './cluster';
import { type Arrival, toRequest } from './consume-stream';
import { type Settings, toInitial } from './consumer-options';
import { amended, asFailure, closed, failure, type WeirlogError } from './errors';
import { Membership } from './membership';
import { locate } from './partitions';
import { backoffMs, fromProblem, isTransient } from './problems';
import { keyOf, Reading } from './reading';
import type { ConsumedRecord, Position, TopicPartition } from './records';
import { Routes } from './routes';
import { Condition, lifetime, onAbort, pause } from './waiting';

const COMMIT_INTERVAL_MS = 5000;
const LAG_INTERVAL_MS = 5000;
/** Most transactions end sooner than this, and are not worth a warning. */
const NOTICE_MS = 1000;

/** Keeps a consumer connected, and moves its partitions on as their messages arrive. */
export class Subscription {
  readonly assignment = new Assignment();
  readonly changed = new Condition();
  readonly membership?: Membership;
  readonly #life = lifetime();
  /** The partitions that have moved since the last confirmation. */
  readonly #moved: Reading[] = [];
  #routes?: Routes;
  #current?: Reading;
  #opening?: Promise<void>;
  #openingError?: WeirlogError;
  /** The site to which the partitions' ids and epochs belong. */
  #site: number;
  #losses = 0;
  /** The reason why the end is out of reach, until an unfinished partition moves or the program has heard of it. */
  #stall?: WeirlogError;
  #notice?: string;

  constructor(private readonly cluster: Cluster, readonly settings: Settings) {
    this.#site = cluster.sites.site;
    if (settings.group) {
      const membership = (this.membership = new Membership(cluster, settings, this.assignment));
      this.#repeat(COMMIT_INTERVAL_MS, () => membership.autoCommit());
    }
    this.#repeat(cluster.metadataMaxAgeMs, () => this.#refresh());
    this.#repeat(LAG_INTERVAL_MS, () => this.#measureLag());
    if (settings.untilEnd) this.#repeat(Math.min(LAG_INTERVAL_MS, cluster.timeoutMs), () => this.#detectStall());
    this.#reopen(0);
  }

  /** Each partition's end was reached, and no change of the assignment is waiting. */
  get reachedEnd(): boolean {
    return this.assignment.reachedEnd && !this.membership?.hasChanges && this.#unverified().length === 0;
  }

  /** Returns the partition whose records are next, unless a change must be handled first. */
  readable(): Reading | undefined {
    const reading = this.#current;
    if (!reading?.hasRecords || reading.paused || this.#routes?.call.error || this.membership?.hasChanges) return undefined;
    this.#moved.push(reading);
    return reading;
  }

  /** Marks the records that were returned as processed, in the partition of `unfinished` only those before it. */
  confirm(unfinished?: ConsumedRecord): void {
    const held = unfinished && this.assignment.get(unfinished);
    for (let reading; (reading = this.#moved.pop());) {
      if (reading !== held) reading.confirm();
    }
    if (!held) return;
    held.confirmBefore(unfinished.offset);
    this.#moved.push(held);
  }

  /** Handles one event while nothing is readable. Returns `false` if there was none. */
  step(): false | Promise<void> {
    const routes = this.#routes;
    if (routes?.call.error) return this.#lost(routes, routes.call.error);
    if (routes) {
      if (this.membership?.hasChanges) return this.membership.step(routes);
      if (this.#unverified().length > 0) return this.#verifyEnds();
      const arrival = routes.next();
      if (arrival) return this.#handle(routes, arrival);
      const stall = this.#stall;
      this.#stall = undefined;
      if (stall) throw stall;
      return false;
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

  async seek(place: TopicPartition, to: Position): Promise<void> {
    const [offset] = await this.#locate([place], to);
    while (this.#opening) await this.#opening;
    const reading = this.assignment.get(place);
    if (!reading) throw failure('PARTITION_NOT_OWNED', `${keyOf(place)} is not in this consumer's assignment`);
    reading.seek(offset);
    this.#restart(reading);
  }

  /** Returns to the first unconfirmed record of this one's partition, and says how often in a row this one has come again. */
  repeatFrom(record: ConsumedRecord): number {
    const reading = this.assignment.get(record);
    if (!reading) return 0;
    const repetitions = reading.repeat(record.offset);
    this.#restart(reading);
    return repetitions;
  }

  #restart(reading: Reading): void {
    this.#moved.push(reading);
    this.#routes?.restart(reading);
  }

  setPaused(paused: boolean, places?: readonly TopicPartition[]): void {
    this.assignment.setPaused(paused, places);
    this.#routes?.updateSoon();
  }

  async close(): Promise<void> {
    this.#life.abort(closed('consumer'));
    this.changed.notify();
    await this.#opening;
    await this.membership?.leave();
    this.#routes?.call.cancel();
  }

  /** Runs a task periodically. The stream reports failures that last, so those of the task are ignored. */
  #repeat(intervalMs: number, task: () => Promise<unknown>): void {
    let running: Promise<unknown> | undefined;
    const timer = setInterval(() => {
      running ??= task().catch(() => {}).finally(() => (running = undefined));
    }, intervalMs).unref();
    onAbort(this.#life.signal, () => clearInterval(timer));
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
    const { cluster, settings, membership, assignment } = this;
    const { signal } = this.#life;
    await pause(delayMs, signal);
    if (!membership && assignment.readings.length === 0) await this.#discover(settings.from);
    const [call, answer] = await cluster.retry((broker, limits) => {
      if (broker.site !== this.#site) assignment.readings.forEach((reading) => reading.changeSite());
      this.#site = broker.site;
      const initial = {
        ...toInitial(cluster.clientId, settings),
        ...(membership?.request() ?? { partitions: { partitions: assignment.readings.map(toRequest) } }),
      };
      return broker.open('ConsumerService/Consume', { initial }, limits);
    }, { signal });
    const routes = (this.#routes = new Routes(cluster, settings, call, answer.initial?.brokerId, this.changed));
    this.#stall = undefined;
    membership?.joined(routes, answer.initial?.memberId ?? '');
    for (const reading of assignment.readings) routes.add(reading);
    call.listen((message) => {
      membership?.receive(message);
      routes.receive(message);
    });
  }

  async #refresh(): Promise<void> {
    const [first] = this.assignment.readings;
    if (!first || !this.#routes) return;
    // A member only needs to learn of added brokers, because the client connects to no unknown address.
    await (this.membership ? this.cluster.leaders(first.place.topic, { signal: this.#life.signal }) : this.#discover('earliest'));
  }

  /** Learns the leaders, and adds new partitions. Their start is looked up once, so a new stream cannot move it. */
  async #discover(from: Position): Promise<void> {
    const added = [];
    for (const topic of this.settings.topics) {
      const { topicId, partitions } = await this.cluster.leaders(topic, { signal: this.#life.signal });
      for (const { partition, leader } of partitions) this.#routes?.setLeader({ topic, partition }, leader);
      const places = (this.settings.partitions ?? partitions.map(({ partition }) => partition))
        .map((partition) => ({ topic, partition }))
        .filter((place) => !this.assignment.get(place));
      const offsets = from === 'earliest' ? [] : await this.#locate(places, from);
      added.push(...places.map((place, index) => new Reading(place, topicId, offsets[index])));
    }
    for (const reading of added) {
      this.assignment.add(reading);
      this.#routes?.add(reading);
    }
  }

  /** Batches carry the high watermark, but a consumer that is paused or stuck receives none. */
  async #measureLag(): Promise<void> {
    const { readings } = this.assignment;
    if (!readings.some(({ paused, lag, reachedEnd }) => paused || lag > 0 || !reachedEnd)) return;
    try {
      const ends = await this.#highWatermarks(readings);
      readings.forEach((reading, index) => (reading.highWatermark = ends[index]));
    } catch (error) {
      // The stream itself waits silently for a leader.
      if (asFailure(error).reason === 'NO_LEADER') this.cluster.warn('a consumer is still waiting', error);
    }
  }

  /** A stream waits for a leader without a deadline, so a lookup of the unfinished partitions provides one. */
  async #detectStall(): Promise<void> {
    const unfinished = () => this.assignment.readings.filter(({ paused, reachedEnd }) => !paused && !reachedEnd);
    const before = unfinished().map((reading) => ({ reading, position: reading.position }));
    try {
      if (before.length > 0) await this.#locate(before.map(({ reading }) => reading.place), 'latest');
      this.#stall = this.#behindTransaction(unfinished());
      this.changed.notify();
    } catch (thrown) {
      const error = asFailure(thrown);
      const waiting = new Set(unfinished());
      const stuck = before.every(({ reading, position }) => waiting.has(reading) && reading.position === position);
      this.#stall = stuck && isTransient(error) ? error : undefined;
      this.changed.notify();
    }
  }

  /** Warns once of an open transaction before the end, and returns an error if it has outlasted the timeout. */
  #behindTransaction(readings: Reading[]): WeirlogError | undefined {
    const waitedMs = ({ blockedSince = Infinity }: Reading) => performance.now() - blockedSince;
    const [longest] = readings.sort((one, other) => waitedMs(other) - waitedMs(one) || 0);
    if (!longest || waitedMs(longest) < Math.min(NOTICE_MS, this.cluster.timeoutMs)) return undefined;
    const { position, place } = longest;
    const message = `the consumer waits for an open transaction at offset ${position} of ${keyOf(place)}`;
    // `onWarning` is for failures, and a program may end on each of them.
    if (message !== this.#notice) process.emitWarning((this.#notice = message), 'WeirlogWarning');
    return waitedMs(longest) < this.cluster.timeoutMs ? undefined : failure('TIMED_OUT', message);
  }

  /** Returns the partitions that may have ended only at a follower, once all have ended. */
  #unverified(): Reading[] {
    if (!this.settings.rack || !this.settings.untilEnd || !this.assignment.reachedEnd) return [];
    return this.assignment.readings.filter(({ leaderEnd }) => leaderEnd === undefined);
  }

  async #verifyEnds(): Promise<void> {
    const readings = this.#unverified();
    const ends = await this.#highWatermarks(readings).catch((error) => {
      if (!this.#life.signal.aborted) throw error;
    });
    ends?.forEach((end, index) => (readings[index].leaderEnd = end));
  }

  async #lost(routes: Routes, error: WeirlogError): Promise<void> {
    const mayPass = isTransient(error) || error.reason === 'STALE_MEMBER_EPOCH' || error.reason === 'UNKNOWN_MEMBER';
    for (const reading of this.assignment.readings) reading.discard();
    await (mayPass ? this.membership?.lose() : this.membership?.reportLost());
    // The ended stream stays, so that each further poll or commit throws the error too.
    if (!mayPass) throw error;
    this.cluster.counters.retries++;
    this.cluster.failed(routes.call.connection, error);
    this.#routes = undefined;
    this.#reopen(backoffMs(++this.#losses, error));
  }

  async #handle(routes: Routes, { reading, message }: Arrival): Promise<void> {
    if (message?.problem) return this.#recover(routes, reading, fromProblem(message.problem.problem));
    if (!reading.reachedEnd) this.#stall = undefined;
    try {
      if (message?.batch) reading.load(message.batch);
    } catch (cause) {
      // A later batch must not take the place of this one.
      return routes.call.cancel(failure('BATCH_MALFORMED', `records of ${keyOf(reading.place)} are malformed`, { cause }));
    }
    if (message?.endOfPartition) {
      reading.ended(message.endOfPartition.nextOffset, message.endOfPartition.highWatermark, performance.now());
    }
    this.#current = reading;
    this.#moved.push(reading);
    this.#losses = 0;
  }

  async #recover(routes: Routes, reading: Reading, error: WeirlogError): Promise<void> {
    const { group, from } = this.settings;
    // A start offset outside the log is the program's mistake.
    const { resetTo = error.metadata.offset === String(from) ? 'error' : 'earliest' } = this.settings;
    const retries = reading.failed(error, performance.now(), this.cluster.timeoutMs) === 'retry';
    if (retries || isTransient(error)) {
      this.cluster.counters.retries++;
      routes.restart(reading, backoffMs(reading.failures, error));
    }
    if (retries) return;
    const truncated = error.reason === 'TRUNCATED';
    const resets = error.reason === 'OFFSET_OUT_OF_RANGE' && resetTo !== 'error';
    if (!group || !(truncated || resets)) {
      const { topic, partition } = reading.place;
      throw amended(error, { metadata: { topic, partition: `${partition}`, ...error.metadata } });
    }
    const to = resets ? resetTo : Number(error.metadata.end_offset);
    this.cluster.warn(`group ${group} continues in ${keyOf(reading.place)} at ${String(to)}`, error);
    await this.seek(reading.place, to).catch((cause) => routes.call.cancel(asFailure(cause)));
  }

  #highWatermarks(readings: Reading[]): Promise<number[]> {
    const places = readings.map(({ place }) => place);
    return locate(this.cluster, places, 'latest', { committedOnly: false, signal: this.#life.signal });
  }

  #locate(places: TopicPartition[], at: Position): Promise<number[]> {
    return locate(this.cluster, places, at, { committedOnly: this.settings.committedOnly, signal: this.#life.signal });
  }
}
