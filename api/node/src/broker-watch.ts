import { SLOW_MS } from './call';
import type { Connection } from './connection';
import type { WatchBrokersResponse } from './contract';
import { AccessError, asFailure } from './errors';
import { isTransient } from './problems';
import { Verdict } from './verdict';
import { lifetime } from './waiting';

/** The watches end after this time without a slow call. */
const IDLE_MS = 60_000;
/** Another watch is opened if the last one is silent for this long. */
const STAGGER_MS = 500;
/** The time for a watch's first message. The first few tries at a balancer get less, because the next may fare better. */
const PATIENCE_MS = { usual: 3000, atBalancer: 1000 };
const HASTY_TRIES = 3;
/** The pause of a candidate doubles with each failure. A tunnel never gives a second broker, and each try may log in. */
const PAUSE_MS = { min: 100, max: 300_000, refused: 60_000 };
/** While no broker answers, only this many failures lengthen a pause. Nobody could report the brokers' return. */
const UNHEARD_FAILURES_MAX = 4;
/** A watch that has lasted this long clears its candidate's failures. */
const STEADY_MS = 10_000;
const TICK_MS = 100;

const shuffled = <T>(items: T[]) =>
  items.map((item) => ({ item, rank: Math.random() })).sort((a, b) => a.rank - b.rank).map(({ item }) => item);

export interface Watched {
  /** Returns the addresses that the client may use, given those that the brokers advertise. */
  addresses(advertised: string[]): string[];
  /** Returns the connections that take new calls, the one with the oldest call first. */
  inUse(): Connection[];
  /** Returns when the oldest open call began, or `Infinity`. */
  oldestCallAt(): number;
  openSpare(address: string): Connection;
  judged(before: Verdict, byMessage: boolean): void;
}

interface Candidate {
  readonly key: string;
  readonly address: string;
  /** Without a connection in use, the watch gets a spare one. */
  readonly inUse?: Connection;
  readonly atBalancer?: boolean;
}

interface Watch {
  readonly key: string;
  readonly connection: Connection;
  readonly began: number;
  readonly answerBy: number;
  readonly life: AbortController;
  last?: WatchBrokersResponse;
}

/**
 * Keeps a `WatchBrokers` stream at two different brokers, so that one of them reports when the other hangs. While
 * both are in one rack, it looks for a broker in another.
 *
 * Watches are opened only while a call is slow, so short programs send nothing. They hold no process, and their
 * failures stay in this class.
 */
export class BrokerWatch {
  verdict = new Verdict();
  readonly #watches = new Set<Watch>();
  readonly #pauses = new Map<string, { failures: number; until: number }>();
  #neededAt = -Infinity;
  #refusedUntil = -Infinity;
  #timer?: NodeJS.Timeout;

  constructor(private readonly client: Watched) {}

  /** The connections over which a sound broker answers. */
  get sound(): Connection[] {
    return [...this.#watches].filter(({ last }) => last && this.verdict.isSound(last.brokerId)).map((one) => one.connection);
  }

  callBegan(): void {
    this.#timer ??= setTimeout(() => this.#update(), SLOW_MS).unref();
  }

  /** Ends the watches, and forgets what they have said. */
  reset(): void {
    for (const watch of this.#watches) this.#drop(watch);
    this.#pauses.clear();
    this.#refusedUntil = -Infinity;
    this.verdict = new Verdict();
  }

  close(): void {
    this.reset();
    clearTimeout(this.#timer);
  }

  get #messages(): WatchBrokersResponse[] {
    return [...this.#watches].flatMap(({ last }) => last ?? []);
  }

  get #isComplete(): boolean {
    const { far } = this.verdict;
    if (far.size > 0) return this.#messages.some(({ brokerId }) => far.has(brokerId));
    return this.#messages.length >= (this.verdict.brokers.length === 1 ? 1 : 2);
  }

  #update(): void {
    const now = performance.now();
    const slowAt = this.client.oldestCallAt() + SLOW_MS;
    if (now >= slowAt) this.#neededAt = now;
    if (now - this.#neededAt >= IDLE_MS) this.reset();
    const silent = () => [...this.#watches].filter(({ last }) => !last);
    for (const watch of silent()) {
      // A connection that is still opening would keep the process alive.
      if (slowAt === Infinity || this.#isComplete) this.#drop(watch);
      else if (now >= watch.answerBy) this.#giveUp(watch);
    }
    if (now >= slowAt && !this.#isComplete && silent().every(({ began }) => now - began >= STAGGER_MS)) this.#openNext(now);
    clearTimeout(this.#timer);
    const times = [now + (silent().length > 0 ? TICK_MS : SLOW_MS), slowAt, ...[...this.#pauses.values()].map(({ until }) => until)];
    const rests = slowAt === Infinity && this.#watches.size === 0;
    this.#timer = rests ? undefined : setTimeout(() => this.#update(), Math.min(...times.filter((at) => at > now)) - now).unref();
  }

  /** Returns the connections in use, then other addresses, and then more connections through a balancer. */
  #candidates(): Candidate[] {
    const { verdict } = this;
    const watches = [...this.#watches];
    const watched = this.#messages.map(({ brokerId }) => brokerId);
    const isWatched = (ids: readonly number[]) => ids.length === 1 && watched.includes(ids[0]);
    const inUse = this.client.inUse();
    const taken = new Set([...inUse, ...watches.map(({ connection }) => connection)].map(({ address }) => address));
    const known = this.client.addresses(verdict.brokers.map(({ address }) => address));
    // More connections would multiply the work of a broker that is only slow with its handshakes or logins.
    const opening = new Set(watches.filter(({ key, connection, last }) =>
      !last && (connection.isSpare || !(connection.answered || this.#pauses.has(key)))).map(({ connection }) => connection.address));
    const direct: Candidate[] = [
      ...inUse.filter((one) => !watches.some(({ connection }) => connection === one) && !isWatched([...one.seen]))
        .map((one) => ({ key: one.address, address: one.address, inUse: one })),
      // A random order spreads the clients' spare connections over the brokers.
      ...shuffled(known)
        .filter((address) => !taken.has(address) && !isWatched(verdict.at(address)))
        .map((address) => ({ key: address, address })),
    ];
    const found: Candidate[] = [
      // After a silent watch, the other slow calls may all be in that broker's rack.
      ...watches.length > 0 && watched.length === 0 ? shuffled(direct) : direct,
      ...known.filter((address) => taken.has(address) && !opening.has(address) && verdict.at(address).length !== 1)
        .map((address) => ({ key: `another at ${address}`, address, atBalancer: true })),
    ].filter(({ address }) => !verdict.isFencedAt(address));
    const far = found.filter((one) => this.#mayBeFar(one));
    return watched.length > 1 ? far : [...new Set([...far, ...found])];
  }

  #mayBeFar({ address, inUse }: Candidate): boolean {
    const { far } = this.verdict;
    const there = inUse?.seen.size ? [...inUse.seen] : this.verdict.at(address);
    return far.size === 0 || there.length === 0 || there.some((id) => far.has(id));
  }

  #openNext(now: number): void {
    const failuresOf = ({ key }: Candidate) => this.#pauses.get(key)?.failures ?? 0;
    const next = this.#candidates().filter(({ key }) => now >= (this.#pauses.get(key)?.until ?? 0))
      .sort((a, b) => failuresOf(a) - failuresOf(b)).at(0);
    if (!next || now < this.#refusedUntil) return;
    const connection = next.inUse ?? this.client.openSpare(next.address);
    const patienceMs = next.atBalancer && failuresOf(next) < HASTY_TRIES ? PATIENCE_MS.atBalancer : PATIENCE_MS.usual;
    const watch: Watch = { key: next.key, connection, began: now, answerBy: now + patienceMs, life: lifetime() };
    this.#watches.add(watch);
    connection.watch((message) => this.#receive(watch, message), watch.life.signal).catch((thrown) => {
      if (!this.#watches.has(watch)) return;
      const error = asFailure(thrown);
      const refused = !watch.last && !isTransient(error);
      // All other brokers would refuse this login too.
      if (refused && this.#messages.length === 0 && error instanceof AccessError) {
        this.#refusedUntil = performance.now() + PAUSE_MS.refused;
      }
      this.#giveUp(watch, refused);
      this.#judge(false);
    });
  }

  #receive(watch: Watch, message: WatchBrokersResponse): void {
    if (!this.#watches.has(watch)) return;
    if (this.#messages.length === 0) {
      for (const pause of this.#pauses.values()) pause.failures = Math.min(pause.failures, UNHEARD_FAILURES_MAX);
    }
    if (!watch.last && this.#messages.some(({ brokerId }) => brokerId === message.brokerId)) this.#giveUp(watch);
    else watch.last = message;
    const messages = this.#messages;
    if (messages.length > 2) {
      const { far } = new Verdict(messages);
      const isBetter = !far.has(messages[1].brokerId) && far.has(messages[2].brokerId);
      this.#giveUp([...this.#watches].filter(({ last }) => last)[isBetter ? 1 : 2]);
    }
    this.#judge(true);
  }

  #judge(byMessage: boolean): void {
    const before = this.verdict;
    this.verdict = new Verdict(this.#messages);
    if (this.verdict.isNewsAfter(before)) this.#pauses.clear();
    this.client.judged(before, byMessage);
    // Behind a proxy, other calls keep the connection of such a watch open.
    const stale = [...this.#watches].filter(({ last }) =>
      last && this.verdict.fenced.has(last.brokerId) && !before.fenced.has(last.brokerId));
    if (stale.length === 0) return this.#update();
    for (const watch of stale) this.#giveUp(watch);
    this.#judge(false);
  }

  #giveUp(watch: Watch, refused = false): void {
    this.#drop(watch);
    const now = performance.now();
    // Addresses come and go, so old pauses are forgotten.
    for (const [key, { until }] of this.#pauses) if (now - until > IDLE_MS) this.#pauses.delete(key);
    const failures = now - watch.began < STEADY_MS ? this.#pauses.get(watch.key)?.failures ?? 0 : 0;
    const doublings = this.#messages.length > 0 ? failures : Math.min(failures, UNHEARD_FAILURES_MAX);
    const pauseMs = refused ? PAUSE_MS.refused : Math.min(PAUSE_MS.max, PAUSE_MS.min * 2 ** doublings);
    this.#pauses.set(watch.key, { failures: failures + 1, until: now + pauseMs });
  }

  #drop(watch: Watch): void {
    this.#watches.delete(watch);
    watch.life.abort();
    if (watch.connection.isSpare) watch.connection.retire();
  }
}
