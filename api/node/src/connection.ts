import { isDeepStrictEqual } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import type { Addresses, ClusterName } from './addresses';
import { Call, SLOW_MS } from './call';
import { Channel, CONNECT_MS } from './channel';
import type { AppendResult, WatchBrokersResponse } from './contract';
import { currentToken } from './credentials';
import { amended, asFailure, failure, type WeirlogError } from './errors';
import type { ClientOptions } from './options';
import { fromStatus } from './problems';
import { scram } from './scram';
import { type Append, Sender } from './sender';
import type { SiteFollower } from './site-follower';
import { type SiteReport, toReport } from './sites';
import { Stream } from './stream';
import type { Verdict } from './verdict';
import { lifetime, onAbort, within } from './waiting';
import { codec, type Method, type Request, type Response } from './wire';

/** A broker cancels a call at its deadline, and may be this much ahead of the client's timer. */
const DEADLINE_SLACK_MS = 50;
/** It needs no login, and a broker of another cluster refuses it like any call that names a cluster. */
const HEALTH_CHECK = ['/grpc.health.v1.Health/Check', () => Buffer.alloc(0), () => ({})] as const;
const WATCH = 'ClusterService/WatchBrokers';

const reportOf = (headers: grpc.Metadata) =>
  toReport(headers.get('weirlog-cluster-identity').at(0)?.toString(), headers.get('weirlog-site').at(0)?.toString());

/** The limits of one attempt. `deadline` is a time of `performance.now()`. */
export interface Limits {
  deadline: number;
  signal: AbortSignal;
  /** The call stays at a shunned broker, because that leads its partition or because it must not be repeated. */
  pinned?: boolean;
}

/** The parts of a client that all its connections share. */
export interface Owner {
  readonly options: ClientOptions;
  readonly life: AbortSignal;
  readonly addresses: Addresses;
  readonly sites: SiteFollower;
  callBegan(): void;
  closed(connection: Connection): void;
}

/**
 * One channel to an address, and the login there. No request is sent before the broker has named its cluster.
 * Behind a load balancer the calls of one channel may reach different brokers, so one can fail while the others go on.
 */
export class Connection {
  readonly seen = new Set<number>();
  /** The client's site when the connection was created. It takes no calls after a move. */
  readonly site: number;
  answered = false;
  /** Only a watch uses the connection. */
  isSpare = true;
  readonly #owner: Owner;
  readonly #life = lifetime();
  readonly #calls = new Set<Call>();
  #channel?: Channel;
  /** The cluster at the channel's other end, once it is accepted. */
  #cluster?: ClusterName;
  /** What the last answer has said about its site. */
  #report = toReport();
  #opening?: Promise<void>;
  #connecting?: Promise<void>;
  #session?: string;
  #sender?: Sender;
  #retired = false;
  #wasCut = false;

  /** The connection continues the login of its predecessor. */
  constructor(readonly address: string, owner: Owner, predecessor?: Connection) {
    this.#owner = owner;
    this.site = owner.sites.site;
    this.#session = predecessor && predecessor.#session;
  }

  /** The channel has had a connection, and takes no more calls. */
  get isLost(): boolean {
    return this.#channel?.established === true && !this.#channel.isUsable;
  }

  get oldestCallAt(): number {
    const [oldest] = this.#calls;
    return oldest?.began ?? Infinity;
  }

  call<M extends Method>(method: M, request: Request<M>, limits: Limits): Promise<Response<M>> {
    return this.#during(limits, async (own) => this.#unary(method, request, await this.#prepare(own), own));
  }

  /** Each append counts as a call, and their stream does not. So an idle stream holds neither connection nor process. */
  append(append: Append, limits: Limits, lastDeadline: number): Promise<AppendResult> {
    return this.#during(limits, async (own, call) => {
      const headers = this.#sender?.takesMore ? undefined : await this.#prepare(own);
      if (!this.#sender?.takesMore) {
        const stream = this.#stream('ProducerService/Produce', headers!);
        void stream.ended.then(onAbort(this.#life.signal, () => stream.cancel()));
        this.#sender = new Sender(stream, this.#owner.options.clientId);
      }
      call.at = this.#sender.brokerId;
      return this.#sender.append(append, { ...own, lastDeadline });
    });
  }

  /** Opens a stream, and returns it with the answer to its first request. The limits apply only to that. */
  async open<M extends Method>(method: M, first: Request<M>, limits: Limits): Promise<[Stream<M, Connection>, Response<M>]> {
    const [call, ended] = this.#begin(limits);
    const forget = onAbort(limits.signal, () => call.end(asFailure(limits.signal.reason)));
    const own = { deadline: limits.deadline, signal: call.signal };
    let stream;
    try {
      stream = this.#stream(method, await this.#prepare(own), call);
      void stream.ended.then(ended);
      return [stream, await this.#within(stream.exchange(first), own)];
    } catch (error) {
      if (stream) stream.cancel();
      else ended();
      throw error;
    } finally {
      forget();
    }
  }

  /** Passes on the messages of a `WatchBrokers` stream, and throws the cause of its end. It does not count as a call. */
  async watch(listener: (message: WatchBrokersResponse) => void, signal: AbortSignal): Promise<never> {
    await this.#open();
    const headers = await this.#headers(this.#owner.addresses.cluster, { deadline: performance.now() + CONNECT_MS, signal });
    const [client, channel] = [this.#client, this.#channel!];
    const stream = this.#noting(client.makeServerStreamRequest(...codec(WATCH), {}, headers));
    stream.on('error', () => {}).on('data', (message: WatchBrokersResponse) => {
      channel.established = true;
      listener(message);
    });
    const forget = [signal, this.#life.signal].map((one) => onAbort(one, () => stream.cancel()));
    const end = await new Promise<grpc.StatusObject>((resolve) => stream.on('status', resolve));
    forget.forEach((one) => one());
    throw this.#explain(end, WATCH);
  }

  /** Asks for the broker's site, without a login. */
  async probe(): Promise<SiteReport> {
    this.#channel ??= await Channel.open(this.address, this.#owner.options.tls, this.#life.signal);
    if (this.#life.signal.aborted) this.#channel.close();
    const end = await this.#checkHealth(new grpc.Metadata());
    if (end.code !== grpc.status.OK) throw fromStatus(end, this.address);
    return this.#report;
  }

  /** Throws if the client has moved since it chose this connection. */
  checkSite(): void {
    if (this.site !== this.#owner.sites.site) throw failure('UNREACHABLE', 'the client has just moved to another site');
  }

  leaveSite(): void {
    for (const call of this.#calls) call.leaveSite();
    this.retire();
  }

  /** Closes the channel after the last of the program's calls. */
  retire(): void {
    this.#retired = true;
    this.isSpare = false;
    if (this.#calls.size > 0) return;
    this.#life.abort(failure('UNREACHABLE', `the connection to ${this.address} was closed`));
    this.#channel?.close(this.#wasCut);
    this.#owner.closed(this);
  }

  /** Retires the connection, and ends the calls at a fenced broker as if that had been killed. */
  cut(id: number, isOnlyPeer: boolean): void {
    const error = failure('UNREACHABLE', `the cluster has fenced broker ${id} at ${this.address}: check that broker`);
    for (const call of this.#calls) {
      // A call that another broker may be serving gets the time for a usual answer.
      call.atAge(isOnlyPeer || call.at === id ? 0 : SLOW_MS, () => (call.at ?? id) === id && call.end(error));
    }
    this.#wasCut = isOnlyPeer;
    this.retire();
  }

  moveCalls(verdict: Verdict): void {
    // Behind a proxy, a new stream may reach a sound broker.
    if (verdict.shunned.has(this.#sender?.brokerId ?? NaN)) this.#sender?.retire();
    for (const call of this.#calls) {
      const ids = call.at === undefined ? [...this.seen] : [call.at];
      if (ids.length > 0 && ids.every((id) => verdict.shunned.has(id))) call.move(this.address);
    }
  }

  async #during<T>(limits: Limits, action: (own: Limits, call: Call) => Promise<T>): Promise<T> {
    const [call, ended] = this.#begin(limits);
    const forget = onAbort(limits.signal, () => call.end(asFailure(limits.signal.reason)));
    try {
      return await action({ deadline: limits.deadline, signal: call.signal }, call);
    } finally {
      forget();
      ended();
    }
  }

  /** Returns a new call, and the function for its end. */
  #begin({ pinned }: Limits): [Call, () => void] {
    const { life } = this.#owner;
    const call = new Call(!pinned);
    const forget = onAbort(life, () => call.end(asFailure(life.reason)));
    this.#calls.add(call);
    this.#channel?.holdProcess(true);
    this.#owner.callBegan();
    return [call, () => {
      forget();
      this.#calls.delete(call);
      this.#channel?.holdProcess(this.#calls.size > 0);
      if (this.#retired) this.retire();
    }];
  }

  /** Connects before a request is sent, so that a write to an unreachable broker has a certain outcome. */
  async #prepare(limits: Limits): Promise<grpc.Metadata> {
    try {
      if (!this.#isReady) this.#connecting ??= this.#connect().finally(() => (this.#connecting = undefined));
      if (this.#connecting) await this.#within(this.#connecting, limits);
      const headers = await this.#headers(this.#cluster, limits);
      limits.signal.throwIfAborted();
      this.checkSite();
      if (!this.#isReady) throw this.#lost();
      return headers;
    } catch (error) {
      throw amended(error, { outcome: 'NOT_APPENDED' });
    }
  }

  async #connect(): Promise<void> {
    const { addresses } = this.#owner;
    this.#cluster = undefined;
    try {
      await this.#open();
      const headers = await this.#headers(addresses.expectedAt(this.address), this.#step);
      const found = await this.#unary('ClusterService/DescribeCluster', {}, headers, this.#step);
      await this.#owner.sites.admit(this.address, this.#report);
      this.checkSite();
      addresses.learn(this.address, found);
      this.#cluster = found;
      this.#channel!.established = true;
    } catch (thrown) {
      if (asFailure(thrown).reason === 'LOGIN_REFUSED') await this.#owner.sites.checkRefusal(this.address, this);
      throw thrown;
    } finally {
      // The next attempt reads the certificates again.
      if (!this.#channel?.established) {
        this.#channel?.close();
        this.#channel = undefined;
      }
    }
  }

  /** Opens the channel and logs in, as far as that is needed. */
  #open(): Promise<void> {
    return (this.#opening ??= this.#logIn().finally(() => (this.#opening = undefined)));
  }

  async #logIn(): Promise<void> {
    const { options: { tls, token, user, password = '' }, addresses } = this.#owner;
    this.#channel ??= await Channel.open(this.address, tls, this.#life.signal);
    this.#channel.holdProcess(this.#calls.size > 0);
    if (this.#life.signal.aborted) this.#channel.close();
    const mayBeStranger = !this.#channel.established && !addresses.isGiven(this.address);
    if (mayBeStranger && (token ?? user) !== undefined) await this.#checkCluster(addresses.cluster);
    if (user === undefined || this.#session !== undefined) return;
    const stream = this.#stream('AccessService/Login', await this.#headers(addresses.expectedAt(this.address), this.#step));
    const kind = { mechanism: 'PASSWORD_MECHANISM_SCRAM_SHA_256', provesPassword: false } as const;
    const exchange = (text: string) => this.#within(stream.exchange({ ...kind, message: Buffer.from(text) }), this.#step);
    this.#session = await scram(user, password, exchange).finally(() => stream.cancel());
  }

  /** Makes sure that an advertised address leads to the cluster, before it gets a token. */
  async #checkCluster(cluster: ClusterName | undefined): Promise<void> {
    if (!cluster) throw failure('UNREACHABLE', `${this.address} is not used before a given address has answered`);
    const end = await this.#checkHealth(this.#naming(cluster));
    if (end.code === grpc.status.OK && ['', this.#report.cluster].includes(cluster.clusterIdentity)) return;
    const error = fromStatus(end, this.address);
    if (end.code === grpc.status.OK || ['CLUSTER_MISMATCH', 'UNSUPPORTED'].includes(error.reason)) {
      throw this.#owner.addresses.mismatch(this.address);
    }
    if (['UNREACHABLE', 'TIMED_OUT', 'TLS_FAILED'].includes(error.reason)) throw error;
    throw failure('UNREACHABLE', `${this.address} did not name its cluster: ${error.message}`);
  }

  async #checkHealth(headers: grpc.Metadata): Promise<grpc.StatusObject> {
    const call = this.#client.makeUnaryRequest(...HEALTH_CHECK, {}, headers, { deadline: Date.now() + CONNECT_MS }, () => {});
    call.on('metadata', (answer: grpc.Metadata) => (this.#report = reportOf(answer)));
    const forget = onAbort(this.#life.signal, () => call.cancel());
    return new Promise<grpc.StatusObject>((resolve) => call.on('status', resolve)).finally(forget);
  }

  #naming(cluster: ClusterName | undefined): grpc.Metadata {
    const headers = new grpc.Metadata();
    headers.set('weirlog-client-id', this.#owner.options.clientId ?? '');
    if (this.#owner.options.rehearsal) headers.set('weirlog-rehearsal', 'true');
    if (cluster?.clusterIdentity) headers.set('weirlog-cluster-identity', cluster.clusterIdentity);
    // HTTP/2 forbids spaces at the ends of a header.
    if (cluster && /^(?! )[ -~]+(?<! )$/.test(cluster.clusterId)) headers.set('weirlog-cluster-id', cluster.clusterId);
    return headers;
  }

  async #headers(cluster: ClusterName | undefined, { deadline, signal }: Limits): Promise<grpc.Metadata> {
    const { token = this.#session } = this.#owner.options;
    const headers = this.#naming(cluster);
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
        if (!error) return resolve(response!);
        if (error.code === grpc.status.CANCELLED && performance.now() > deadline - DEADLINE_SLACK_MS) {
          error.code = grpc.status.DEADLINE_EXCEEDED;
        }
        reject(signal.aborted ? amended(signal.reason, { outcome: 'UNKNOWN' }) : this.#explain(error, method));
      });
      this.#noting(call);
      const forget = onAbort(signal, () => call.cancel());
    });
  }

  #stream<M extends Method>(method: M, headers: grpc.Metadata, call = new Call()): Stream<M, Connection> {
    const duplex = this.#noting(this.#client.makeBidiStreamRequest(...codec(method), headers), call);
    return new Stream<M, Connection>(this, call, duplex, (end) => this.#explain(end, method));
  }

  /** Notes which broker and site answer. */
  #noting<T extends NodeJS.EventEmitter>(source: T, call?: Call): T {
    return source.once('metadata', (headers: grpc.Metadata) => {
      const id = Number.parseInt(String(headers.get('weirlog-broker-id')[0]));
      const before = this.#report;
      this.answered = true;
      this.#report = reportOf(headers);
      if (!isDeepStrictEqual(before, this.#report)) this.#owner.sites.meet(this.address, this.#report);
      if (Number.isNaN(id)) return;
      this.seen.add(id);
      if (call) call.at = id;
    });
  }

  #explain(end: grpc.StatusObject, method: Method): WeirlogError {
    const { options, addresses, sites } = this.#owner;
    const error = sites.advised(fromStatus(end, this.address));
    if (error.reason === 'CLUSTER_MISMATCH' && method !== WATCH && !this.isSpare) {
      // Behind a proxy the cluster can change while the connection stays.
      this.#cluster = undefined;
      this.#sender?.retire();
      return addresses.mismatch(this.address);
    }
    if (end.code !== grpc.status.UNAUTHENTICATED || !options.user || method === 'AccessService/Login') return error;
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

  /** The limits of one step of connecting, which all waiting calls share. */
  get #step(): Limits {
    return { deadline: performance.now() + CONNECT_MS, signal: this.#life.signal };
  }

  get #client(): grpc.Client {
    if (!this.#channel?.isUsable) throw this.#lost();
    return this.#channel.client;
  }

  get #isReady(): boolean {
    const loggedIn = this.#owner.options.user === undefined || this.#session !== undefined;
    return loggedIn && this.#cluster !== undefined && this.#channel?.isUsable === true;
  }
}
