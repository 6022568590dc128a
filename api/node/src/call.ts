import { failure, type WeirlogError } from './errors';

/** A call that is open for this long may wait for a broker that hangs. */
export const SLOW_MS = 1000;
/** A shunned broker gets this long for an answer, before the client asks another. */
const MOVE_MS = 2000;
/** A former site gets this long to answer a call, so that its outcome is known. */
const LEAVE_MS = 3000;

/** One of the program's calls or streams, from before its connection is ready. */
export class Call {
  readonly began = performance.now();
  /** The broker that serves it, once that has answered. */
  at?: number;
  /** The client has ended the call because its broker is shunned. */
  wasMoved = false;
  readonly #life = new AbortController();

  constructor(private mayMove = false) {}

  get signal(): AbortSignal {
    return this.#life.signal;
  }

  end(error: WeirlogError): void {
    this.#life.abort(error);
  }

  /** Ends the call unless it must stay. The reason is transient, and does not make the client avoid the address. */
  move(address: string): void {
    if (!this.mayMove) return;
    this.mayMove = false;
    this.atAge(MOVE_MS, () => {
      this.wasMoved = true;
      this.end(failure('OVERLOADED', `the broker at ${address} is slow or cut off, so the client uses another`));
    });
  }

  leaveSite(): void {
    this.atAge(LEAVE_MS, () => this.end(failure('UNREACHABLE', 'the client has moved to another site')));
  }

  /** Runs an action at once if the call is old enough, and otherwise when it would be. */
  atAge(ms: number, action: () => void): void {
    const left = this.began + ms - performance.now();
    if (left > 0) setTimeout(action, left).unref();
    else action();
  }
}
