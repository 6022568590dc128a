import { Addresses } from './addresses';
import type { Connection, Limits } from './connection';
import { Connections } from './connections';
import type { TopicLeaders } from './contract';
import { validateTls } from './credentials';
import { AccessError, amended, asFailure, closed, failure, type Reason, type WeirlogError } from './errors';
import { Counters } from './metrics';
import { type ClientOptions, demand, noOthers, parseAddresses, whole } from './options';
import { backoffMs, isTransient } from './problems';
import { SiteFollower, siteLeft } from './site-follower';
import { type Outgoing, Tracing } from './tracing';
import { lastInterruption, lifetime, pause } from './waiting';
import type { Method, Request, Response } from './wire';

/** The time for a first attempt. It doubles with each timeout, so that slow links and quotas make progress. */
const ATTEMPT_MS = 10_000;
/** An attempt with less time would only turn a certain outcome into an unknown one. */
const ATTEMPT_MS_MIN = 100;
/** A broker may learn of a new topic or partition this much later than another. */
const METADATA_LAG_MS = 2000;
/** A topic counts as unknown if no broker says within this time why the metadata leaves it out. */
const REASON_MS = 2000;
/** How long an outage is still waited out after Ctrl-C. */
const INTERRUPTED_MS = 5000;

/** Another address may not share these refusals. */
const OF_ADDRESS = new Set<Reason>(['TLS_FAILED', 'CLUSTER_MISMATCH']);
const OF_BROKER = new Set<Reason>([...OF_ADDRESS, 'UNREACHABLE', 'TIMED_OUT', 'SHUTTING_DOWN', 'METADATA_UNAVAILABLE']);
/** A broker that is cut off from the controllers may be alone with these. */
const OF_STALE_BROKER = new Set<Reason>(['NO_LEADER', 'NOT_LEADER', 'NOT_COORDINATOR']);
/** Any broker gives one or two of those during an election. */
const STALE_REFUSALS_MAX = 3;
const OF_LAG = new Set<Reason>(['UNKNOWN_TOPIC', 'UNKNOWN_PARTITION']);

export interface RetryOptions extends Partial<Limits> {
  /** The address to try first, usually the leader's, which saves a forwarding hop. */
  prefer?: string;
  /** How long the broker may hold the request on purpose. */
  waitMs?: number;
  /** The request is not idempotent, so an unknown outcome is final. */
  once?: boolean;
  /** The request stores records, so only the site of an attempt with an unknown outcome can recognize a repetition. */
  writes?: boolean;
  /** The request is valid only in this site. */
  site?: number;
}

/** The brokers of one cluster. It chooses one for each attempt, and retries transient failures. */
export class Cluster {
  readonly clientId: string;
  readonly timeoutMs: number;
  readonly metadataMaxAgeMs: number;
  readonly bootstrapOnly: boolean;
  readonly counters = new Counters();
  readonly tracing?: Tracing;
  readonly sites: SiteFollower;
  readonly #options: ClientOptions;
  readonly #addresses: Addresses;
  readonly #connections: Connections;
  readonly #life = lifetime();
  readonly #createdAt = performance.now();

  constructor(addresses: string | readonly string[], options: ClientOptions) {
    const {
      clientId = 'weirlog-node', timeoutMs = 30_000, metadataMaxAgeMs = 60_000, tls, token, user, password, onWarning,
      bootstrapOnly = false, sameCluster, rehearsal = false, tracing, traceBaggage = false, ...rest
    } = options;
    noOthers(rest);
    demand(/^[ -~]+$/.test(clientId), 'clientId must be printable ASCII');
    demand((user === undefined) === (password === undefined), 'give user and password together');
    demand(user === undefined || token === undefined, 'give either a token or a user');
    demand(typeof traceBaggage === 'boolean', 'traceBaggage must be true or false');
    demand(typeof rehearsal === 'boolean', 'rehearsal must be true or false');
    demand(!onWarning || typeof onWarning === 'function', 'onWarning must be a function');
    validateTls(tls);
    this.clientId = clientId;
    this.timeoutMs = whole('timeoutMs', timeoutMs, 1);
    this.metadataMaxAgeMs = whole('metadataMaxAgeMs', metadataMaxAgeMs, 1);
    this.#options = { clientId, tls, token, user, password, onWarning, rehearsal };
    this.bootstrapOnly = bootstrapOnly;
    this.tracing = tracing ? new Tracing(clientId, traceBaggage) : undefined;
    const given = parseAddresses(addresses);
    this.#addresses = new Addresses(given, { bootstrapOnly, sameCluster }, {
      warn: (context, error) => this.warn(context, error),
      forgot: (address) => this.#connections.retire(address),
      standing: (address) => this.#connections.standing(address),
      followed: () => this.#connections.clusterChanged(),
    });
    this.sites = new SiteFollower(given, { sameCluster, rehearsal }, this.#life.signal, {
      scout: (address) => this.#connections.scout(address),
      changed: ({ own, elsewhere }, hasMoved) => {
        if (hasMoved) this.#connections.leaveSite();
        if (hasMoved) this.#addresses.moveTo(own.cluster);
        this.#addresses.avoidSite(elsewhere);
      },
    });
    this.#connections = new Connections(this.#options, this.#life.signal, this.#addresses, this.sites);
  }

  /** Rises when the client follows a given address to another cluster. */
  get generation(): number {
    return this.#addresses.generation;
  }

  /** Returns whether Ctrl-C was pressed a while ago, so that nothing is to wait for the end of an outage. */
  get interrupted(): boolean {
    const at = lastInterruption();
    return at > this.#createdAt && performance.now() > at + INTERRUPTED_MS;
  }

  /** Returns the connection to this very broker, unless it is unknown, fenced, of another cluster, or has failed lately. */
  direct(address: string): Connection | undefined {
    const usable = !this.#life.signal.aborted && this.#addresses.isUsable(address, performance.now());
    return usable ? this.#connections.get(address) : undefined;
  }

  call<M extends Method>(method: M, request: Request<M>, options?: RetryOptions): Promise<Response<M>> {
    return this.retry((broker, limits) => broker.call(method, request, limits), options);
  }

  /** Traces and counts a call that writes these records. */
  writing<T>(runs: { topic: string; records: Outgoing[] }[], call: () => Promise<T>): Promise<T> {
    const count = runs.reduce((sum, { records }) => sum + records.length, 0);
    return this.counters.writing(count, this.tracing ? this.tracing.sending(runs, call) : call());
  }

  /** Repeats an attempt until it succeeds. The outcome of a failure is `UNKNOWN` if that of any attempt was. */
  async retry<T>(attempt: (broker: Connection, limits: Limits) => Promise<T>, options: RetryOptions = {}): Promise<T> {
    const began = performance.now();
    const { waitMs = 0, deadline = began + this.timeoutMs + waitMs, signal = this.#life.signal, once } = options;
    let attemptMs = once ? Infinity : ATTEMPT_MS + waitMs;
    let uncertain = false;
    let { prefer = '', site } = options;
    for (let failures = 1; ; failures++) {
      if (site !== undefined && site !== this.sites.site) {
        throw amended(siteLeft(), { outcome: uncertain ? 'UNKNOWN' : 'NOT_APPENDED' });
      }
      const address = this.#addresses.choose(prefer, performance.now());
      let connection;
      try {
        signal.throwIfAborted();
        connection = this.#connections.get(address);
        const pinned = once || address === options.prefer;
        const limits = { deadline: Math.min(deadline, performance.now() + attemptMs), signal, pinned };
        return await attempt(connection, limits);
      } catch (thrown) {
        let error = this.sites.advised(asFailure(thrown));
        // A stranger at an advertised address must not turn an outage into a final failure.
        if (error.reason === 'TLS_FAILED' && !this.#addresses.isGiven(address)) error = amended(error, { retryAfterMs: 0 });
        const now = performance.now();
        const delayMs = backoffMs(failures, error);
        uncertain ||= error.outcome === 'UNKNOWN';
        if (uncertain && options.writes) site ??= connection?.site;
        if (error.reason === 'TIMED_OUT') attemptMs *= 2;
        if (connection) this.failed(connection, error);
        if (OF_STALE_BROKER.has(error.reason) && failures >= STALE_REFUSALS_MAX) prefer = this.#addresses.after(address, now);
        const mayPass = isTransient(error)
          || (OF_LAG.has(error.reason) && now - began < METADATA_LAG_MS)
          || (OF_ADDRESS.has(error.reason) && failures < this.#addresses.count);
        const late = now + delayMs + ATTEMPT_MS_MIN > deadline || (this.interrupted && failures > this.#addresses.count);
        if (!mayPass || late || (once && uncertain)) {
          throw amended(error, { outcome: uncertain ? 'UNKNOWN' : 'NOT_APPENDED' });
        }
        this.counters.retries++;
        await pause(delayMs, signal);
      }
    }
  }

  /** Returns a topic's id and the leaders of its partitions. A forbidden topic causes `NOT_ALLOWED`. */
  async leaders(topic: string, options: Partial<Limits> = {}): Promise<TopicLeaders> {
    const { deadline = performance.now() + this.timeoutMs, signal } = options;
    for (;;) {
      try {
        return await this.#lookUp(topic, { deadline, signal });
      } catch (thrown) {
        // The question follows the retries, because a new right also needs time to reach a broker.
        const again = asFailure(thrown).reason === 'UNKNOWN_TOPIC' && await this.#mayBeVisible(topic, deadline, signal);
        if (!again || performance.now() + ATTEMPT_MS_MIN > deadline) throw thrown;
      }
    }
  }

  /** Sends the next requests elsewhere if the error concerns the broker itself. */
  failed(connection: Connection, error: WeirlogError): void {
    if (OF_BROKER.has(error.reason)) this.#connections.failed(connection);
  }

  warn(context: string, thrown: unknown): void {
    const error = asFailure(thrown);
    const onWarning = this.#options.onWarning || (({ message }) => console.warn(`weirlog: ${message}`));
    // The listener runs outside the caller, whose state its exceptions must not break.
    queueMicrotask(() => onWarning(failure(error.reason, `${context}: ${error.message}`, error)));
  }

  close(): void {
    this.#life.abort(closed('client'));
    this.#connections.close();
  }

  #lookUp(topic: string, options: RetryOptions): Promise<TopicLeaders> {
    return this.retry(async (broker, limits) => {
      const cluster = await broker.call('ClusterService/DescribeCluster', { topics: [topic] }, limits);
      broker.checkSite();
      this.#addresses.learn(broker.address, cluster);
      if (cluster.topics.length > 0) return cluster.topics[0];
      const message = `topic ${topic} does not exist, or this user may not see it: create it, or check the rights`;
      throw failure('UNKNOWN_TOPIC', message, { metadata: { topic } });
    }, options);
  }

  /**
   * Returns whether another lookup may find a topic. Metadata leaves out a forbidden topic just like a missing one.
   * `DescribeTopic` refuses a user without the right, whether the topic exists or not, and this method throws that refusal.
   */
  async #mayBeVisible(topic: string, deadline: number, signal?: AbortSignal): Promise<boolean> {
    const attempt = (broker: Connection, limits: Limits) =>
      broker.call('AdminService/DescribeTopic', { name: topic, maxPartitions: 0 }, limits).then(() => true, (thrown) => {
        // The lookup has already waited for the topic, and a short timeout says nothing against the broker.
        if (['UNKNOWN_TOPIC', 'TIMED_OUT'].includes(asFailure(thrown).reason)) return false;
        throw thrown;
      });
    try {
      return await this.retry(attempt, { deadline: Math.min(deadline, performance.now() + REASON_MS), signal });
    } catch (thrown) {
      const error = asFailure(thrown);
      // A proxy's refusal is transient and says nothing about the topic: its rules may block all admin calls.
      if ((error instanceof AccessError && !isTransient(error)) || error.reason === 'CLOSED') throw error;
      if (error.reason !== 'UNREACHABLE') return false;
      if (this.interrupted || performance.now() + REASON_MS > deadline) throw error;
      return true;
    }
  }
}
