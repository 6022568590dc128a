import type { ClientDuplexStream, StatusObject } from '@grpc/grpc-js';
import type { Call } from './call';
import { asFailure, failure, type WeirlogError } from './errors';
import { Condition, onAbort, within } from './waiting';
import type { Method, Request, Response } from './wire';

/** Brokers send a heartbeat at least every 10 s. */
const SILENT_SECONDS_MAX = 15;
const FINISH_MS = 5000;

/** A bidirectional call that ends with a typed error, also if its broker falls silent. */
export class Stream<M extends Method, C extends { readonly address: string }> {
  /** Resolves with the cause of the end. */
  readonly ended: Promise<WeirlogError>;
  #error?: WeirlogError;
  #resolve!: (error: WeirlogError) => void;
  #listener?: (message: Response<M>) => void;
  #silentSeconds = 0;
  readonly #call: ClientDuplexStream<Request<M>, Response<M>>;
  readonly #unread: Response<M>[] = [];
  readonly #changed = new Condition();
  // The watchdog counts ticks instead of time, so a program that blocks the event loop keeps its stream.
  readonly #watchdog = setInterval(() => {
    if (++this.#silentSeconds > SILENT_SECONDS_MAX) this.cancel(failure('UNREACHABLE', `${this.connection.address} is silent`));
  }, 1000).unref();

  constructor(
    readonly connection: C,
    private readonly entry: Call,
    call: ClientDuplexStream<Request<M>, Response<M>>,
    explain: (end: StatusObject) => WeirlogError,
  ) {
    this.#call = call;
    this.ended = new Promise((resolve) => (this.#resolve = resolve));
    call.on('data', (message: Response<M>) => this.#receive(message));
    call.on('error', () => {}); // The status follows.
    // The status can overtake messages that wait in the call's buffer.
    call.on('status', (end: StatusObject) => setImmediate(() => this.cancel(explain(end))));
    onAbort(entry.signal, () => this.cancel(asFailure(entry.signal.reason)));
  }

  get error(): WeirlogError | undefined {
    return this.#error;
  }

  get wasMoved(): boolean {
    return this.entry.wasMoved;
  }

  send(request: Request<M>, onWritten?: () => void): void {
    if (!this.#error && this.#call.writable) this.#call.write(request, onWritten);
  }

  /** Sends a request and returns the next message. It serves the handshake, before `listen`. */
  async exchange(request: Request<M>): Promise<Response<M>> {
    this.send(request);
    for (;;) {
      const message = this.#unread.shift();
      if (message) return message;
      if (this.#error) throw this.#error;
      await this.#changed.wait();
    }
  }

  listen(listener: (message: Response<M>) => void): void {
    this.#listener = listener;
    this.#unread.splice(0).forEach(listener);
  }

  /** Ends the requests, and gives the broker a moment to act on them. */
  async finish(): Promise<void> {
    this.#call.end();
    await within(this.ended, FINISH_MS, 'ending a stream').catch(() => this.cancel());
  }

  cancel(error = failure('UNREACHABLE', `the stream to ${this.connection.address} has ended`)): void {
    if (this.#error) return;
    this.#error = error;
    clearInterval(this.#watchdog);
    this.#call.cancel();
    this.#resolve(error);
    this.#changed.notify();
  }

  #receive(message: Response<M>): void {
    if (this.#error) return;
    this.#silentSeconds = 0;
    if (this.#listener) return this.#listener(message);
    this.#unread.push(message);
    this.#changed.notify();
  }
}
