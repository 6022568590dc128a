import { failure, type WeirlogError } from './errors';

/** A call that is open for this long may wait for a broker that hangs. */
export const SLOW_MS = 1000;
/** A shunned broker gets this long for an answer, before the client asks another. */
export const MOVE_MS = 2000;

/** The reason is transient and does not make the client avoid the address. */
export const moved = (address: string) =>
  failure('OVERLOADED', `the broker at ${address} is slow or cut off, so the client uses another: try again`);

/** One of the program's calls or streams, from before its connection is ready. */
export class Call {
  readonly began = performance.now();
  /** The broker that serves it, once that has answered. */
  at?: number;
  /** Moves the call to another broker. A call that must stay has none. */
  onShunned?: () => void;
  readonly #life = new AbortController();

  get signal(): AbortSignal {
    return this.#life.signal;
  }

  end(error: WeirlogError): void {
    this.#life.abort(error);
  }

  /** Runs an action at once if the call is old enough, and otherwise when it would be. */
  atAge(ms: number, action: () => void): void {
    const left = this.began + ms - performance.now();
    if (left > 0) setTimeout(action, left).unref();
    else action();
  }
}
