import type { Settlement, WorkResponse, WorkUpdate } from './contract';
import { type Job, settlement } from './queues';

/** Keeps an update with long reasons below the smallest request limit of brokers. */
const UPDATE_BYTES_MAX = 60_000;
/** The longest wait of a job that the broker has leased ahead because the handlers were fast. */
const WAIT_MS_MAX = 100;

/**
 * Tracks a worker's jobs until a broker has confirmed their results. It does no I/O.
 *
 * | A job is | When its stream ends |
 * |---|---|
 * | leased, but not received | the next stream gives it back, by the resume token |
 * | waiting for a handler | the next stream releases it |
 * | running | the next stream takes over its lease |
 * | finished, and unsent or unconfirmed | the next stream sends its result |
 */
export class WorkLedger {
  stopping = false;
  resumeToken?: Buffer;
  readonly #running = new Set<Job>();
  readonly #unconfirmed = new Map<number, Settlement[]>();
  readonly #waiting: { job: Job; sinceMs: number }[] = [];
  #unsent: Settlement[] = [];
  /** It is negative if the broker has leased ahead of it. */
  #credit = 0;
  /** The broker may send jobs, which it may do even without credit. */
  #granted = false;
  /** Waiting jobs were released. So are those that still arrive, until the cancellation of the credit is confirmed. */
  #releasing = false;
  #lastCancelId = 0;
  #lastUpdateId = 0;
  /** A stream with credit has ended, and neither a job nor a heartbeat has arrived since. */
  #stalled = false;

  constructor(private readonly concurrency: number) {}

  /** Returns whether the worker has stopped, holds no job, and can get no more. */
  get isDrained(): boolean {
    return this.isIdle && !this.#granted && this.#waiting.length + this.#unsent.length + this.#unconfirmed.size === 0;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Returns whether the worker has stopped and its handlers have returned. */
  get isIdle(): boolean {
    return this.stopping && this.#running.size === 0;
  }

  /** Must get each response before its jobs run. An outdated token would give running jobs to other workers. */
  received({ resumeToken, jobs, heartbeat }: WorkResponse): void {
    if (resumeToken.length > 0) this.resumeToken = resumeToken;
    if (jobs ?? heartbeat) this.#stalled = false;
  }

  arrived(job: Job, nowMs: number): void {
    if (this.#granted) this.#credit--;
    this.#waiting.push({ job, sinceMs: nowMs });
  }

  /** Returns a job that is to run now. Releases the waiting jobs if the worker stops or one has waited too long. */
  begin(nowMs: number): Job | undefined {
    const [first] = this.#waiting;
    if (!first) return undefined;
    this.#releasing ||= nowMs - first.sinceMs >= WAIT_MS_MAX;
    if (this.stopping || this.#releasing) this.#release();
    const job = this.#running.size < this.concurrency ? this.#waiting.shift()?.job : undefined;
    if (job) this.#running.add(job);
    return job;
  }

  #release(): void {
    for (const { job } of this.#waiting.splice(0)) this.#unsent.push(settlement(job, 'release'));
  }

  finished(job: Job, result: Settlement): void {
    this.#running.delete(job);
    this.#unsent.push(result);
  }

  nextUpdate(): Partial<WorkUpdate> | undefined {
    let bytes = 0;
    const excess = this.#unsent.findIndex(({ receipt, reason }) =>
      (bytes += 32 + receipt.length + Buffer.byteLength(reason)) > UPDATE_BYTES_MAX);
    const settlements = this.#unsent.splice(0, excess < 0 ? Infinity : excess);
    const pauses = this.stopping || this.#releasing;
    // Credit follows the last result, so the broker never counts on a handler whose job it still holds.
    const free = this.concurrency - this.#running.size - this.#waiting.length - this.#credit;
    const credit = pauses || this.#unsent.length > 0 ? 0 : free;
    const cancelCredit = pauses && this.#granted;
    if (settlements.length === 0 && credit === 0 && !cancelCredit) return undefined;
    this.#credit = cancelCredit ? 0 : this.#credit + credit;
    this.#unconfirmed.set(++this.#lastUpdateId, settlements);
    this.#granted = !cancelCredit && (this.#granted || credit > 0);
    if (cancelCredit) this.#lastCancelId = this.#lastUpdateId;
    return { updateId: this.#lastUpdateId, settlements, credit, cancelCredit };
  }

  confirmed(updateId: number): void {
    for (const id of this.#unconfirmed.keys()) {
      if (id <= updateId) this.#unconfirmed.delete(id);
    }
    if (!this.#granted && updateId >= this.#lastCancelId) this.#releasing = false;
  }

  streamEnded(): void {
    if (this.#credit > 0) {
      // A job that breaks each stream must use up its attempts, or it would block the worker for ever.
      if (this.#stalled) this.resumeToken = undefined;
      this.#stalled = true;
    }
    this.#release();
    const results = [...this.#unconfirmed.values(), this.#unsent].flat()
      .filter(({ outcome }) => outcome !== 'JOB_OUTCOME_EXTEND');
    this.#unsent = [...results, ...[...this.#running].map((job) => settlement(job, 'extend'))];
    this.#unconfirmed.clear();
    this.#granted = this.#releasing = false;
    this.#credit = 0;
  }
}
