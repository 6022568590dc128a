import { setMaxListeners } from 'node:events';
import { asFailure, failure } from './errors';

let interruptedAt = -Infinity;

/** Returns the `performance.now()` at which a {@link shutdownSignal} last took a SIGINT. */
export const lastInterruption = () => interruptedAt;

/**
 * Returns a signal that aborts on the first SIGINT or SIGTERM. A second one ends the process as usual. From 5 s after
 * a SIGINT, the clients that existed by then fail their calls instead of waiting out an outage.
 */
export function shutdownSignal(): AbortSignal {
  const controller = lifetime();
  const stop = (name: NodeJS.Signals) => {
    if (name === 'SIGINT') interruptedAt = performance.now();
    process.off('SIGINT', stop).off('SIGTERM', stop);
    controller.abort();
  };
  process.on('SIGINT', stop).on('SIGTERM', stop);
  return controller.signal;
}

/** Returns a controller to which any number of calls may listen. */
export function lifetime(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

/** Runs an action once the signal has aborted, and returns the function that cancels this. */
export function onAbort(signal: AbortSignal | undefined, action: () => void): () => void {
  if (signal?.aborted) action();
  signal?.addEventListener('abort', action);
  return () => signal?.removeEventListener('abort', action);
}

/** Waits for the time or the signal, whichever comes first. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return within(new Promise<void>(() => {}), ms, 'the pause', signal).catch(() => {});
}

/** Waits for a promise. Throws a `TimeoutError` that names the activity, or the signal's reason. */
export async function within<T>(promise: Promise<T>, ms: number, activity: string, signal?: AbortSignal): Promise<T> {
  let timer;
  let forget = () => {};
  try {
    return await new Promise<T>((resolve, reject) => {
      promise.then(resolve, reject);
      timer = setTimeout(() => reject(failure('TIMED_OUT', `${activity} timed out`)), Math.max(0, ms));
      forget = onAbort(signal, () => reject(asFailure(signal?.reason)));
    });
  } finally {
    clearTimeout(timer);
    forget();
  }
}

/** Wakes tasks that wait for a change of some state. */
export class Condition {
  readonly #waiters = new Set<() => void>();

  notify(): void {
    for (const wake of this.#waiters) wake();
  }

  /** Waits for the next notification, at most `ms`. */
  wait(ms = Infinity): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        this.#waiters.delete(wake);
        resolve();
      };
      const timer = ms === Infinity ? undefined : setTimeout(wake, Math.max(0, ms));
      this.#waiters.add(wake);
    });
  }
}
