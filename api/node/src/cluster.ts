import { Connection, type Limits } from './connection';
import type { DescribeClusterResponse, TopicLeaders } from './contract';
import { amended, asFailure, closed, failure, type Reason, type WeirlogError } from './errors';
import { type ClientOptions, demand, noOthers, parseAddresses, whole } from './options';
import { backoffMs, isTransient } from './problems';
import { lifetime, pause } from './waiting';
import type { Method, Request, Response } from './wire';

/** The time for a first attempt. It doubles with each timeout, so that slow links and quotas make progress. */
const ATTEMPT_MS = 10_000;
/** An attempt with less time would only turn a certain outcome into an unknown one. */
const ATTEMPT_MS_MIN = 100;
/** A broker may learn of a new topic or partition this much later than another. */
const METADATA_LAG_MS = 2000;
/** How long requests avoid a failed broker. The others forward them meanwhile. */
const AVOID_MS = 30_000;

const OF_BROKER = new Set<Reason>(['UNREACHABLE', 'TLS_FAILED', 'TIMED_OUT', 'SHUTTING_DOWN', 'METADATA_UNAVAILABLE']);
const OF_LAG = new Set<Reason>(['UNKNOWN_TOPIC', 'UNKNOWN_PARTITION']);

export interface RetryOptions extends Partial<Limits> {
  /** The address to try first, usually the leader's, which saves a forwarding hop. */
  prefer?: string;
  /** How long the broker may hold the request on purpose. */
  waitMs?: number;
  /** The request is not idempotent, so an unknown outcome is final. */
  once?: boolean;
}

/** The brokers of one cluster. It chooses one for each attempt, and retries transient failures. */
export class Cluster {
  readonly clientId: string;
  readonly timeoutMs: number;
  readonly metadataMaxAgeMs: number;
  readonly #options: ClientOptions;
  readonly #bootstrap: string[];
  readonly #connections = new Map<string, Connection>();
  readonly #life = lifetime();
  /** All known addresses, each with the time of its last failure. */
  #failedAt: Map<string, number>;

  constructor(addresses: string | readonly string[], options: ClientOptions) {
    const {
      clientId = 'weirlog-node', timeoutMs = 30_000, metadataMaxAgeMs = 60_000, tls, token, user, password, onWarning,
      ...rest
    } = options;
    noOthers(rest);
    demand(/^[ -~]+$/.test(clientId), 'clientId must be printable ASCII');
    demand((user === undefined) === (password === undefined), 'give user and password together');
    demand(user === undefined || token === undefined, 'give either a token or a user');
    this.clientId = clientId;
    this.timeoutMs = whole('timeoutMs', timeoutMs, 1);
    this.metadataMaxAgeMs = whole('metadataMaxAgeMs', metadataMaxAgeMs, 1);
    this.#options = { clientId, tls, token, user, password, onWarning };
    this.#bootstrap = parseAddresses(addresses);
    this.#failedAt = new Map(this.#bootstrap.map((address) => [address, -Infinity]));
  }

  call<M extends Method>(method: M, request: Request<M>, options?: RetryOptions): Promise<Response<M>> {
    return this.retry((broker, limits) => broker.call(method, request, limits), options);
  }

  /** Repeats an attempt until it succeeds. The outcome of a failure is `UNKNOWN` if that of any attempt was. */
  async retry<T>(attempt: (broker: Connection, limits: Limits) => Promise<T>, options: RetryOptions = {}): Promise<T> {
    const began = performance.now();
    const { waitMs = 0, deadline = began + this.timeoutMs + waitMs, signal = this.#life.signal, once } = options;
    let attemptMs = once ? Infinity : ATTEMPT_MS + waitMs;
    let uncertain = false;
    for (let failures = 1; ; failures++) {
      const address = this.#choose(options.prefer);
      try {
        signal.throwIfAborted();
        const limits = { deadline: Math.min(deadline, performance.now() + attemptMs), signal };
        return await attempt(this.#connection(address), limits);
      } catch (thrown) {
        const error = asFailure(thrown);
        const now = performance.now();
        const delayMs = backoffMs(failures, error);
        uncertain ||= error.outcome === 'UNKNOWN';
        if (error.reason === 'TIMED_OUT') attemptMs *= 2;
        this.failed(address, error);
        const mayPass = isTransient(error)
          || (OF_LAG.has(error.reason) && now - began < METADATA_LAG_MS)
          || (error.reason === 'TLS_FAILED' && failures < this.#failedAt.size);
        if (!mayPass || (once && uncertain) || now + delayMs + ATTEMPT_MS_MIN > deadline) {
          throw amended(error, { outcome: uncertain ? 'UNKNOWN' : 'NOT_APPENDED' });
        }
        await pause(delayMs, signal);
      }
    }
  }

  /** Returns a topic's id and the leaders of its partitions. */
  leaders(topic: string, options?: RetryOptions): Promise<TopicLeaders> {
    return this.retry(async (broker, limits) => {
      const cluster = await broker.call('ClusterService/DescribeCluster', { topics: [topic] }, limits);
      this.#learn(cluster);
      if (cluster.topics.length > 0) return cluster.topics[0];
      const message = `topic ${topic} does not exist, or this user may not see it: create it, or check the rights`;
      throw failure('UNKNOWN_TOPIC', message, { metadata: { topic } });
    }, options);
  }

  /** Sends the next requests elsewhere if the error concerns the broker itself. */
  failed(address: string, error: WeirlogError): void {
    if (!OF_BROKER.has(error.reason)) return;
    if (this.#failedAt.has(address)) this.#failedAt.set(address, performance.now());
    this.#disconnect(address);
  }

  warn(context: string, thrown: unknown): void {
    const error = asFailure(thrown);
    const { onWarning = ({ message }) => console.warn(`weirlog: ${message}`) } = this.#options;
    // The listener runs outside the caller, whose state its exceptions must not break.
    queueMicrotask(() => onWarning(failure(error.reason, `${context}: ${error.message}`, error)));
  }

  close(): void {
    this.#life.abort(closed('client'));
    for (const address of this.#connections.keys()) this.#disconnect(address);
  }

  #choose(prefer = ''): string {
    if ((this.#failedAt.get(prefer) ?? Infinity) < performance.now() - AVOID_MS) return prefer;
    return [...this.#failedAt].reduce((best, next) => (next[1] < best[1] ? next : best))[0];
  }

  #connection(address: string): Connection {
    this.#life.signal.throwIfAborted();
    const connection = this.#connections.get(address)
      ?? new Connection(address, this.#options, this.#life.signal, (cluster) => this.#learn(cluster));
    this.#connections.set(address, connection);
    return connection;
  }

  #disconnect(address: string): void {
    this.#connections.get(address)?.close();
    this.#connections.delete(address);
  }

  #learn({ brokers }: DescribeClusterResponse): void {
    const addresses = [...this.#bootstrap, ...brokers.map(({ address }) => address).filter(Boolean)];
    this.#failedAt = new Map(addresses.map((address) => [address, this.#failedAt.get(address) ?? -Infinity]));
    for (const address of this.#connections.keys()) {
      if (!this.#failedAt.has(address)) this.#disconnect(address);
    }
  }
}
