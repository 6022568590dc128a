import * as grpc from '@grpc/grpc-js';
import type { Addresses, ClusterName } from './addresses';
import { Channel, CONNECT_MS } from './channel';
import { currentToken } from './credentials';
import { amended, asFailure, failure, type WeirlogError } from './errors';
import type { ClientOptions } from './options';
import { fromStatus } from './problems';
import { scram } from './scram';
import { Stream } from './stream';
import { onAbort, within } from './waiting';
import { codec, type Method, type Request, type Response } from './wire';

/** A broker cancels a call at its deadline, and may be this much ahead of the client's timer. */
const DEADLINE_SLACK_MS = 50;

/** The limits of one attempt. `deadline` is a time of `performance.now()`. */
export interface Limits {
  deadline: number;
  signal: AbortSignal;
}

/**
 * One channel to an address, and the login there. No request is sent before the broker has named its cluster.
 * Behind a load balancer the calls of one channel may reach different brokers, so one can fail while the others go on.
 */
export class Connection {
  readonly #options: ClientOptions;
  readonly #addresses: Addresses;
  readonly #life: AbortSignal;
  #channel?: Channel;
  /** The cluster at the channel's other end, once it is accepted. */
  #cluster?: ClusterName;
  #connecting?: Promise<void>;
  #session?: string;
  #calls = 0;
  #retired = false;

  constructor(readonly address: string, options: ClientOptions, life: AbortSignal, addresses: Addresses) {
    this.#options = options;
    this.#life = life;
    this.#addresses = addresses;
  }

  /** The channel has had a connection, and takes no more calls. */
  get isLost(): boolean {
    return this.#channel?.established === true && !this.#channel.isUsable;
  }

  /** Returns a connection with a new channel, which continues this one's login. */
  successor(): Connection {
    const next = new Connection(this.address, this.#options, this.#life, this.#addresses);
    next.#session = this.#session;
    return next;
  }

  async call<M extends Method>(method: M, request: Request<M>, limits: Limits): Promise<Response<M>> {
    return this.#unary(method, request, await this.#prepare(limits), limits);
  }

  /** Opens a stream, and returns it with the answer to its first request. */
  async open<M extends Method>(method: M, first: Request<M>, limits: Limits): Promise<[Stream<M>, Response<M>]> {
    const stream = this.#stream(method, await this.#prepare(limits));
    try {
      return [stream, await this.#within(stream.exchange(first), limits)];
    } catch (error) {
      stream.cancel();
      throw error;
    }
  }

  /** Closes the channel after the last of the program's calls. */
  retire(): void {
    this.#retired = true;
    if (this.#calls === 0 || !this.#channel?.established) this.#channel?.close();
  }

  /** Counts a call, and returns the function for its end. */
  #begin(): () => void {
    this.#calls++;
    return () => {
      this.#calls--;
      if (this.#retired) this.retire();
    };
  }

  /** Connects before a request is sent, so that a write to an unreachable broker has a certain outcome. */
  async #prepare(limits: Limits): Promise<grpc.Metadata> {
    try {
      if (!this.#isReady) this.#connecting ??= this.#connect().finally(() => (this.#connecting = undefined));
      if (this.#connecting) await this.#within(this.#connecting, limits);
      const headers = await this.#headers(this.#cluster, limits);
      if (!this.#isReady) throw this.#lost();
      return headers;
    } catch (error) {
      throw amended(error, { outcome: 'NOT_APPENDED' });
    }
  }

  async #connect(): Promise<void> {
    const limits = () => ({ deadline: performance.now() + CONNECT_MS, signal: this.#life });
    this.#cluster = undefined;
    if (!this.#channel?.established) {
      this.#channel?.close();
      this.#channel = await Channel.open(this.address, this.#options.tls, this.#life);
      if (this.#retired) this.#channel.close();
    }
    const expected = this.#addresses.expectedAt(this.address);
    if (this.#options.user !== undefined && this.#session === undefined) {
      const { user = '', password = '' } = this.#options;
      const stream = this.#stream('AccessService/Login', await this.#headers(expected, limits()));
      const exchange = (text: string) => this.#within(
        stream.exchange({ mechanism: 'PASSWORD_MECHANISM_SCRAM_SHA_256', message: Buffer.from(text) }), limits());
      this.#session = await scram(user, password, exchange).finally(() => stream.cancel());
    }
    const found = await this.#unary('ClusterService/DescribeCluster', {}, await this.#headers(expected, limits()), limits());
    this.#addresses.learn(this.address, found);
    this.#cluster = found;
    this.#channel.established = true;
  }

  async #headers(cluster: ClusterName | undefined, { deadline, signal }: Limits): Promise<grpc.Metadata> {
    const { token = this.#session, clientId = '' } = this.#options;
    const headers = new grpc.Metadata();
    headers.set('weirlog-client-id', clientId);
    if (cluster?.clusterIdentity) headers.set('weirlog-cluster-identity', cluster.clusterIdentity);
    // HTTP/2 forbids spaces at the ends of a header.
    if (cluster && /^(?! )[ -~]+(?<! )$/.test(cluster.clusterId)) headers.set('weirlog-cluster-id', cluster.clusterId);
    if (token === undefined) return headers;
    const text = await within(currentToken(token), deadline - performance.now(), 'the function of the option token', signal);
    headers.set('authorization', `Bearer ${text}`);
    return headers;
  }

  #unary<M extends Method>(method: M, request: Request<M>, headers: grpc.Metadata, { deadline, signal }: Limits) {
    const options = { deadline: Date.now() + Math.ceil(deadline - performance.now()) };
    return new Promise<Response<M>>((resolve, reject) => {
      const call = this.#client.makeUnaryRequest(...codec(method), request, headers, options, (error, response) => {
        forget();
        ended();
        if (!error) return resolve(response!);
        if (error.code === grpc.status.CANCELLED && performance.now() > deadline - DEADLINE_SLACK_MS) {
          error.code = grpc.status.DEADLINE_EXCEEDED;
        }
        reject(signal.aborted ? amended(signal.reason, { outcome: 'UNKNOWN' }) : this.#explain(error, method));
      });
      const ended = this.#begin();
      const forget = onAbort(signal, () => call.cancel());
    });
  }

  #stream<M extends Method>(method: M, headers: grpc.Metadata): Stream<M> {
    const call = this.#client.makeBidiStreamRequest(...codec(method), headers);
    const stream = new Stream<M>(this, call, (end) => this.#explain(end, method));
    void stream.ended.then(this.#begin());
    void stream.ended.then(onAbort(this.#life, () => stream.cancel(asFailure(this.#life.reason))));
    return stream;
  }

  #explain(end: grpc.StatusObject, method: Method): WeirlogError {
    const error = fromStatus(end, this.address);
    if (error.reason === 'CLUSTER_MISMATCH') {
      // Behind a proxy the cluster can change while the connection stays.
      this.#cluster = undefined;
      return this.#addresses.mismatch(this.address);
    }
    if (end.code !== grpc.status.UNAUTHENTICATED || !this.#options.user || method === 'AccessService/Login') return error;
    // The session has ended. The retry logs in again, and fails for good if the password has changed.
    this.#session = undefined;
    return amended(error, { retryAfterMs: 0 });
  }

  #within<T>(promise: Promise<T>, { deadline, signal }: Limits): Promise<T> {
    return within(promise, deadline - performance.now(), `connecting to a broker at ${this.address}`, signal);
  }

  #lost(): WeirlogError {
    // Another call may have found the session ended, which says nothing against the broker.
    if (this.#channel?.isUsable) return failure('LOGIN_EXPIRED', `the session at ${this.address} has ended`);
    return failure('UNREACHABLE', `the connection to ${this.address} was lost`);
  }

  get #client(): grpc.Client {
    if (!this.#channel?.isUsable) throw this.#lost();
    return this.#channel.client;
  }

  get #isReady(): boolean {
    const loggedIn = this.#options.user === undefined || this.#session !== undefined;
    return loggedIn && this.#cluster !== undefined && this.#channel?.isUsable === true;
  }
}
