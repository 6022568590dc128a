import { inspect, types } from 'node:util';
import type { Cluster } from './cluster';
import type { Connection } from './connection';
import type { Settlement, WorkResponse } from './contract';
import { asFailure, closed, failure, type WeirlogError } from './errors';
import { demand, noOthers, whole } from './options';
import { backoffMs, fromProblem, isTransient } from './problems';
import { type Job, settlement, toJob } from './queues';
import type { Stream } from './stream';
import { lifetime, onAbort, pause } from './waiting';
import { fromMillis } from './wire';
import { WorkLedger } from './work-ledger';

const HOUR_MS = 3_600_000;
/** While jobs wait, results gather for this time, because each message costs the broker a commit. */
const GATHER_MS = 4;

/** The job is done when the handler returns, and retried if it throws. */
export type JobHandler = (job: Job) => unknown;

export interface WorkOptions {
  /** How many jobs run at the same time. Default: 1. */
  concurrency?: number;
  /** Stops the worker: it takes no more jobs, and settles the running ones. */
  signal?: AbortSignal;
  /** How long a stopping worker waits for its running jobs. Default: 30 s. */
  stopTimeoutMs?: number;
  /** How long the broker extends the lease of one job. Default: 1 h. */
  maxHoldMs?: number;
}

/** A handler throws this for a job that cannot succeed. The job is dead at once. */
export class BuryJob extends Error {}

/** A handler throws this to choose the wait before the next attempt, up to 7 days. */
export class RetryJob extends Error {
  readonly delayMs?: number;

  constructor(reason: string, { delayMs }: { delayMs?: number } = {}) {
    super(reason);
    this.delayMs = whole('delayMs', delayMs, 0, 7 * 24 * HOUR_MS);
  }
}

/** @internal Connects a handler and its ledger to one `Work` stream after another. */
export class Worker {
  readonly ended: Promise<void>;
  readonly #ledger: WorkLedger;
  readonly #life = lifetime();
  readonly #stopTimeoutMs: number;
  readonly #maxHoldMs: number | undefined;
  #stream?: Stream<'QueueService/Work', Connection>;
  #stopTimer?: NodeJS.Timeout;
  #flushing?: NodeJS.Immediate;
  #gathering?: NodeJS.Timeout;
  #turnEndMs = 0;
  #connected = false;
  #losses = 0;
  #hasSucceeded = false;
  #unfit?: WeirlogError;

  constructor(
    private readonly cluster: Cluster,
    private readonly queue: string,
    private readonly handler: JobHandler,
    { concurrency = 1, signal, stopTimeoutMs = 30_000, maxHoldMs, ...rest }: WorkOptions,
  ) {
    noOthers(rest);
    demand(typeof handler === 'function', 'work takes the name of a queue, and a function');
    demand(!types.isGeneratorFunction(handler), 'a generator cannot be a handler: its jobs would be done without running');
    this.#maxHoldMs = whole('maxHoldMs', maxHoldMs, 1, 12 * HOUR_MS);
    this.#ledger = new WorkLedger(whole('concurrency', concurrency, 1, 10_000));
    this.#stopTimeoutMs = whole('stopTimeoutMs', stopTimeoutMs);
    const forget = onAbort(signal, () => this.#stop());
    this.ended = this.#run().finally(() => {
      forget();
      clearTimeout(this.#stopTimer);
      this.#ledger.stopping = true;
    });
    this.ended.catch(() => cluster.counters.failures++);
  }

  async close(): Promise<void> {
    this.#stop();
    await this.ended.catch(() => {}); // The caller of work() gets the failure.
  }

  /** Stops waiting for the running jobs and their results. */
  abandon(): void {
    this.#life.abort(closed('worker'));
  }

  #stop(): void {
    this.#ledger.stopping = true;
    this.#stopTimer ??= setTimeout(() => this.abandon(), this.#stopTimeoutMs).unref();
    this.#flushSoon();
  }

  async #run(): Promise<void> {
    const { signal } = this.#life;
    while (!signal.aborted) {
      const error = await this.#serve().catch(asFailure);
      if (signal.aborted) break;
      // A wrong address must fail, but an outage must not end a worker.
      if (!this.#connected || !isTransient(error)) throw error;
      if (++this.#losses > 1) this.cluster.warn(`the worker of queue ${this.queue} keeps trying`, error);
      this.#ledger.streamEnded();
      if (this.cluster.interrupted && this.#losses > 1 && this.#ledger.isIdle) break;
      this.cluster.counters.retries++;
      this.#flushSoon();
      await pause(backoffMs(this.#losses, error), signal);
    }
    if (this.#unfit) throw this.#unfit;
    if (!this.#ledger.isDrained) {
      throw failure('TIMED_OUT', 'the worker stopped with unsettled jobs: they run again when their leases end');
    }
  }

  /** Returns the cause of the stream's end. */
  async #serve() {
    const { signal } = this.#life;
    const { resumeToken } = this.#ledger;
    const maxHold = fromMillis(this.#maxHoldMs);
    const initial = { queue: this.queue, clientId: this.cluster.clientId, maxHold, resumeToken, leaseAhead: true };
    const [stream, first] =
      await this.cluster.retry((broker, limits) => broker.open('QueueService/Work', { initial }, limits), { signal });
    this.#connected = true;
    this.#stream = stream;
    this.#ledger.received(first);
    stream.listen((message) => this.#receive(message));
    this.#flushSoon();
    const error = await stream.ended.finally(onAbort(signal, () => stream.cancel(closed('worker'))));
    this.#stream = undefined;
    this.cluster.failed(stream.connection, error);
    return error;
  }

  #receive(message: WorkResponse): void {
    const { jobs, settled, draining } = message;
    this.#ledger.received(message);
    for (const leased of jobs?.jobs ?? []) {
      this.#ledger.arrived(toJob(this.queue, leased), performance.now());
      this.#begin();
    }
    if (settled) {
      this.#losses = 0;
      this.#ledger.confirmed(settled.updateId);
      for (const { problem } of settled.refused) {
        // The handler's own write may still hold its job.
        if (problem?.reason === 'ERROR_REASON_TRANSACTION_IN_PROGRESS') continue;
        this.cluster.warn(`a job of queue ${this.queue} may run again`, fromProblem(problem));
      }
    }
    if (draining) this.#stream?.cancel();
    this.#flushSoon();
  }

  #begin(): void {
    for (let job; (job = this.#ledger.begin(performance.now()));) void this.#handle(job);
  }

  async #handle(job: Job): Promise<void> {
    const { counters, tracing } = this.cluster;
    counters.recordsReceived++;
    const overdue = setTimeout(() => this.#warnOfHang(job), this.#maxHoldMs ?? HOUR_MS).unref();
    try {
      const result = await (tracing ? tracing.handle(job, this.queue, () => this.handler(job)) : this.handler(job));
      if (types.isGeneratorObject(result)) throw this.#notRun();
      this.#hasSucceeded = true;
      this.#ledger.finished(job, settlement(job, 'done'));
    } catch (thrown) {
      this.#ledger.finished(job, this.#failed(job, thrown));
    }
    clearTimeout(overdue);
    // Handlers that never wait for I/O must leave turns to the event loop, or no result would be sent.
    if (this.#ledger.hasWaiting && performance.now() < this.#turnEndMs) this.#begin();
    else this.#flushSoon();
  }

  #warnOfHang(job: Job): void {
    const cause = failure('TIMED_OUT', `its handler still occupies a place of the worker of queue ${this.queue}`);
    this.cluster.warn(`job ${job.topic}-${job.partition}@${job.offset} has exceeded maxHoldMs and may run again`, cause);
  }

  /** A handler that has never done a job ends the worker, or it would use up the attempts of all jobs. */
  #notRun(): WeirlogError {
    const error = failure('INVALID_REQUEST', 'the handler has returned a generator, whose body has not run');
    if (!this.#hasSucceeded) {
      this.#unfit = error;
      this.#stop();
    }
    return error;
  }

  #failed(job: Job, cause: unknown): Settlement {
    if (cause instanceof BuryJob) return settlement(job, 'bury', cause.message);
    if (cause instanceof RetryJob) return settlement(job, 'retry', cause.message, cause.delayMs);
    const context = `attempt ${job.attempt} of job ${job.topic}-${job.partition}@${job.offset} failed`;
    this.cluster.warn(context, failure('HANDLER_FAILED', inspect(cause), { cause }));
    return settlement(job, 'retry', cause instanceof Error ? String(cause) : inspect(cause));
  }

  /** The results of one turn of the event loop share a message. */
  #flushSoon(): void {
    if (this.#flushing) return;
    this.#flushing = setImmediate(() => {
      this.#flushing = undefined;
      this.#turnEndMs = performance.now() + GATHER_MS;
      this.#begin();
      clearTimeout(this.#gathering);
      if (this.#ledger.hasWaiting) this.#gathering = setTimeout(() => this.#flushSoon(), GATHER_MS);
      for (let update; this.#stream && (update = this.#ledger.nextUpdate());) this.#stream.send({ update });
      if (this.#ledger.isDrained) this.#life.abort(closed('worker'));
    });
  }
}
