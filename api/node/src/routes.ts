import type { Cluster } from './cluster';
import type { Connection } from './connection';
import { type Arrival, type ConsumeCall, ConsumeStream, toRequest } from './consume-stream';
import { type Settings, toInitial } from './consumer-options';
import type { ConsumeResponse, Leader, PreferredReplica } from './contract';
import { asFailure, type WeirlogError } from './errors';
import { keyOf, type Reading } from './reading';
import type { TopicPartition } from './records';
import { type Condition, lifetime } from './waiting';
import { toMillis } from './wire';

/** How long a partition waits for the connection to its source, before it is read at home. */
const CONNECT_MS = 1000;
/** How long a partition stays home after its source has failed. The time doubles with each failure in a row. */
const RETRY_MS = { min: 250, max: 60_000 };
/** No event reports that the cluster has stopped avoiding an address. */
const UPDATE_MS_MAX = 5000;

/** The stream to a source, from the moment that it is asked for. */
interface Link {
  readonly connection: Connection;
  readonly life: AbortController;
  readonly expectedBy: number;
  stream?: ConsumeStream;
}

interface Route {
  readonly reading: Reading;
  /** The address of the leader, or the one that the group names. It is empty for the home broker. */
  source: string;
  /** The address of a follower in the consumer's rack, which the leader has named. */
  follower?: string;
  stream?: ConsumeStream;
  /** The home stream must serve the partition before it may leave. */
  needsHome: boolean;
  parkedUntil: number;
  retryAt: number;
  failures: number;
}

/**
 * Decides on which stream each partition is read, for as long as the consumer's first stream, its home, is open.
 *
 * | State  | Read on           | Leaves when                                                              |
 * |--------|-------------------|--------------------------------------------------------------------------|
 * | home   | the home stream   | its source is connected; a seek, a pause or a problem parks it           |
 * | direct | its source's link | a seek, a pause, a problem, a new source or the lease's end parks it     |
 * | parked | none              | it is not paused: to its source if that connects in time, otherwise home |
 *
 * So only the home stream reports errors, and a consumer that reaches one broker reads everything through it.
 */
export class Routes {
  readonly #home: ConsumeStream;
  readonly #routes = new Map<string, Route>();
  readonly #links = new Map<string, Link>();
  /** The open streams, in the order of their turns. */
  readonly #streams = new Set<ConsumeStream>();
  #leaseEnd: number;
  #timer?: NodeJS.Timeout;
  #updating?: NodeJS.Immediate;

  constructor(
    private readonly cluster: Cluster,
    private readonly settings: Settings,
    readonly call: ConsumeCall,
    private readonly brokerId: number | undefined,
    private readonly changed: Condition,
  ) {
    this.#home = new ConsumeStream(call, Boolean(settings.group));
    this.#streams.add(this.#home);
    this.#leaseEnd = settings.group ? 0 : Infinity;
    void call.ended.then(() => {
      clearTimeout(this.#timer);
      for (const address of this.#links.keys()) this.#unlink(address);
      changed.notify();
    });
  }

  /** In a group, a partition without a source is being read at home already. */
  add(reading: Reading, source = ''): void {
    const stream = this.settings.group && !source ? this.#home : undefined;
    stream?.adopt(reading);
    const route = { reading, source, stream, needsHome: stream !== undefined, parkedUntil: 0, retryAt: 0, failures: 0 };
    this.#routes.set(keyOf(reading.place), route);
    this.updateSoon();
  }

  remove(reading: Reading): void {
    this.restart(reading);
    this.#routes.delete(keyOf(reading.place));
  }

  /** Discards the partition's unread records, and reads from its position after the delay. */
  restart(reading: Reading, delayMs = 0): void {
    const route = this.#routes.get(keyOf(reading.place));
    if (route?.reading !== reading) return;
    this.#park(route);
    route.parkedUntil = performance.now() + delayMs;
    this.updateSoon();
  }

  setSource(place: TopicPartition, source: string): void {
    const route = this.#routes.get(keyOf(place));
    if (!route || route.source === source) return;
    Object.assign(route, { source, follower: undefined, retryAt: 0, failures: 0 });
    this.updateSoon();
  }

  setLeader(place: TopicPartition, leader: Leader | null): void {
    this.setSource(place, this.#addressOf(leader));
  }

  receive(message: ConsumeResponse, stream = this.#home): void {
    const { assigned, preferred, sources } = message;
    stream.receive(message);
    if (sources?.lease) this.#leaseEnd = performance.now() + toMillis(sources.lease);
    if (!this.settings.group) {
      for (const partition of assigned?.partitions ?? []) {
        const route = this.#routes.get(keyOf(partition));
        if (route) Object.assign(route.reading, { startOffset: partition.startOffset, topicId: partition.topicId });
        if (stream === this.#home) this.setLeader(partition, partition.leader);
      }
      const reading = preferred && stream.readingOf(preferred.assignment);
      if (reading) this.#routeOf(reading).follower = this.#addressOf(preferred.replica);
    }
    if (assigned || preferred || sources) this.updateSoon();
    this.changed.notify();
  }

  /** Returns the next arrival of any stream. After a problem, its partition stays parked until {@link restart}. */
  next(): Arrival | undefined {
    for (const stream of this.#streams) {
      for (let arrival; (arrival = stream.next());) {
        if (!this.#accept(arrival)) continue;
        this.#streams.delete(stream);
        this.#streams.add(stream);
        return arrival;
      }
    }
    return undefined;
  }

  updateSoon(): void {
    if (this.#updating) return;
    this.#updating = setImmediate(() => {
      this.#updating = undefined;
      if (!this.call.error) this.#update(performance.now());
    });
  }

  #accept({ reading, message }: Arrival): boolean {
    const route = this.#routeOf(reading);
    if (reading.paused && !message?.endOfPartition) {
      // Its records would hold the credit that the stream's other partitions need.
      reading.position ??= message?.batch?.baseOffset;
      if (message?.batch) reading.touched = true;
      this.restart(reading);
      return false;
    }
    if (message?.problem && route.stream !== this.#home) {
      this.#sendHome(route);
      return false;
    }
    if (message?.problem) this.restart(reading, Infinity);
    else if (route.needsHome && (route.follower ?? route.source)) this.updateSoon();
    route.needsHome = message?.problem !== undefined;
    return true;
  }

  /** Moves the partitions to where they belong now, and divides the buffer among their streams. */
  #update(now: number): void {
    if (!this.#home.isReady) return;
    const used = new Set<Link | undefined>();
    const added = new Map([...this.#streams].map((stream) => [stream, [] as Reading[]]));
    let dueAt = now + UPDATE_MS_MAX;
    for (const route of this.#routes.values()) {
      const link = this.#linkFor(route, now);
      const waits = link && route.stream !== this.#home && now < link.expectedBy;
      const target = link?.stream?.isReady ? link.stream : (waits ? undefined : this.#home);
      if (link) used.add(link);
      if (target === this.#home) used.add(undefined);
      if (route.stream !== target) this.#park(route);
      if (target && !route.stream && !route.reading.paused && now >= route.parkedUntil) {
        added.get((route.stream = target))!.push(route.reading);
      }
      const times = [route.parkedUntil, route.retryAt, link?.expectedBy ?? 0, this.#leaseEnd];
      dueAt = Math.min(dueAt, ...times.filter((time) => time > now));
    }
    for (const [address, link] of this.#links) {
      if (!used.has(link)) this.#unlink(address);
    }
    for (const [stream, readings] of added) stream.add(readings);
    for (const link of used) (link ? link.stream : this.#home)?.resize(Math.ceil(this.settings.bufferBytes / used.size));
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.updateSoon(), dueAt - now).unref();
    this.changed.notify();
  }

  #linkFor({ reading, source, follower, needsHome, retryAt }: Route, now: number): Link | undefined {
    const address = follower ?? source;
    if (!address || needsHome || now < retryAt || now >= this.#leaseEnd) return undefined;
    const connection = this.#links.has(address) ? undefined : this.cluster.direct(address);
    if (connection) {
      const link = { connection, life: lifetime(), expectedBy: now + CONNECT_MS };
      this.#links.set(address, link);
      void this.#serve(link, reading).catch((error) => this.#broken(address, link, asFailure(error)));
    }
    return this.#links.get(address);
  }

  /** Opens a link's stream, and throws the cause of its end. */
  async #serve(link: Link, first: Reading): Promise<void> {
    const { signal } = link.life;
    const partitions = { partitions: [toRequest(first)] };
    const initial = { ...toInitial(this.cluster.clientId, this.settings), partitions, routing: 'ROUTING_LEADER_ONLY' } as const;
    const limits = { deadline: performance.now() + this.cluster.timeoutMs, signal, pinned: true };
    const [call] = await link.connection.open('ConsumerService/Consume', { initial }, limits);
    if (signal.aborted) return call.cancel();
    const stream = (link.stream = new ConsumeStream(call, false));
    this.#streams.add(stream);
    call.listen((message) => this.receive(message, stream));
    throw await call.ended;
  }

  #broken(address: string, link: Link, error: WeirlogError): void {
    if (link.life.signal.aborted) return;
    this.cluster.failed(link.connection, error);
    this.cluster.counters.retries++;
    this.#unlink(address);
    for (const route of this.#routes.values()) {
      if ((route.follower ?? route.source) === address) this.#sendHome(route);
    }
  }

  #unlink(address: string): void {
    const { life, stream } = this.#links.get(address)!;
    this.#links.delete(address);
    life.abort();
    stream?.call.cancel();
    if (stream) this.#streams.delete(stream);
  }

  #sendHome(route: Route): void {
    const now = performance.now();
    if (route.stream !== this.#home) {
      this.#park(route);
      route.needsHome = true;
    }
    if (now - route.retryAt > RETRY_MS.max) route.failures = 0;
    route.retryAt = now + Math.min(RETRY_MS.max, RETRY_MS.min * 2 ** route.failures++);
    route.follower = undefined;
    this.updateSoon();
  }

  #park(route: Route): void {
    route.stream?.remove(route.reading);
    route.stream = undefined;
  }

  #routeOf({ place }: Reading): Route {
    return this.#routes.get(keyOf(place))!;
  }

  #addressOf(broker: Leader | PreferredReplica | null): string {
    return broker && broker.brokerId !== this.brokerId ? broker.address : '';
  }
}
