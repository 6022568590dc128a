import type { Settlement, WorkResponse, WorkUpdate } from './contract';
import { type Job, settlement } from './queues';

/** Keeps an update with long reasons below the smallest request limit of brokers. */
const UPDATE_BYTES_MAX = 60_000;

/**
 * Tracks a worker's jobs until a broker has confirmed their results. It does no I/O.
 *
 * | A job is | When its stream ends |
 * |---|---|
 * | leased, but not received | the next stream gives it back, by the resume token |
 * | running | the next stream takes over its lease |
 * | finished, and unsent or unconfirmed | the next stream sends its result |
 */
export class WorkLedger {
  stopping = false;
  resumeToken?: Buffer;
  readonly #running = new Set<Job>();
  readonly #unconfirmed = new Map<number, Settlement[]>();
  #unsent: Settlement[] = [];
  #credit = 0;
  #lastUpdateId = 0;
  /** A stream with credit has ended, and neither a job nor a heartbeat has arrived since. */
  #stalled = false;

  constructor(private readonly concurrency: number) {}

  /** Returns whether the worker has stopped, holds no job, and can get no more. */
  get isDrained(): boolean {
    return this.stopping && this.#credit + this.#running.size + this.#unsent.length + this.#unconfirmed.size === 0;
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

  /** Returns whether the job is to run. A worker that stops releases it instead. */
  arrived(job: Job): boolean {
    this.#credit = Math.max(0, this.#credit - 1);
    if (this.stopping) this.#unsent.push(settlement(job, 'release'));
    else this.#running.add(job);
    return !this.stopping;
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
    // Credit follows the last result, so the stream never holds more jobs than may run.
    const credit = this.stopping || this.#unsent.length > 0 ? 0 : this.concurrency - this.#running.size - this.#credit;
    const cancelCredit = this.stopping && this.#credit > 0;
    if (settlements.length === 0 && credit === 0 && !cancelCredit) return undefined;
    this.#credit = cancelCredit ? 0 : this.#credit + credit;
    this.#unconfirmed.set(++this.#lastUpdateId, settlements);
    return { updateId: this.#lastUpdateId, settlements, credit, cancelCredit };
  }

  confirmed(updateId: number): void {
    for (const id of this.#unconfirmed.keys()) {
      if (id <= updateId) this.#unconfirmed.delete(id);
    }
  }

  streamEnded(): void {
    if (this.#credit > 0) {
      // A job that breaks each stream must use up its attempts, or it would block the worker for ever.
      if (this.#stalled) this.resumeToken = undefined;
      this.#stalled = true;
    }
    const results = [...this.#unconfirmed.values(), this.#unsent].flat()
      .filter(({ outcome }) => outcome !== 'JOB_OUTCOME_EXTEND');
    this.#unsent = [...results, ...[...this.#running].map((job) => settlement(job, 'extend'))];
    this.#unconfirmed.clear();
    this.#credit = 0;
  }
}
