import { randomBytes } from 'node:crypto';
import { pages } from './admin';
import type { Cluster } from './cluster';
import type * as contract from './contract';
import { demand, long, noOthers, whole } from './options';
import { checkParts } from './problems';
import { createQueue, type QueueOptions } from './queue-creation';
import { type ConsumedRecord, decodeRecord, type NewRecord, toMessage, type TopicPartition } from './records';
import type { Tickets } from './tickets';
import { fromMillis } from './wire';

const REASON_CHARACTERS_MAX = 500;
const OUTCOMES = {
  done: 'JOB_OUTCOME_DONE',
  retry: 'JOB_OUTCOME_RETRY',
  bury: 'JOB_OUTCOME_BURY',
  release: 'JOB_OUTCOME_RELEASE',
  extend: 'JOB_OUTCOME_EXTEND',
} as const;

export type JobOutcome = keyof typeof OUTCOMES;

/** A leased record. */
export interface Job extends ConsumedRecord {
  readonly queue: string;
  /** 1 for the first delivery. */
  readonly attempt: number;
  /** The job may have crashed a worker. A caller of `take` should run it alone. */
  readonly suspect?: boolean;
  readonly receipt: Buffer;
}

/** The number of jobs in each state. */
export type QueueFigures = Pick<contract.QueueFigures, 'ready' | 'leased' | 'waiting' | 'delayed' | 'done' | 'dead'>;

/** Accounts for all jobs: put + repeated + kicked = ready + leased + waiting + dying + done + dead + gone. */
export interface QueueStatus
  extends QueueFigures, Pick<contract.QueueFigures, 'put' | 'repeated' | 'kicked' | 'dying' | 'deadLetters' | 'gone'> {
  paused: boolean;
  /** Whether retention keeps the unfinished jobs. */
  holds?: boolean;
  /** The gone jobs whose reason is known, such as `{ retention: 3 }`. */
  goneBy: Record<string, number>;
  /** Dead letters that expired or were deleted before a kick. Absent if there are none. */
  deletedLetters?: number;
}

/** Names a job. A {@link Job} is one too. */
export type JobPosition = TopicPartition & { offset: number };

function toPosition({ topic, partition, offset }: JobPosition): contract.QueuePosition {
  // The broker would take a missing number for 0, which names another job.
  demand(partition !== undefined && offset !== undefined, 'a job is named by topic, partition and offset');
  return { topic, partition: whole('partition', partition), offset: long('offset', offset) };
}

export function toJob(queue: string, job: contract.Job): Job {
  return Object.assign(decodeRecord(job, job.record), { queue, attempt: job.attempt, suspect: job.suspect, receipt: job.receipt });
}

export function settlement({ receipt }: Job, outcome: JobOutcome, reason = '', delayMs?: number): contract.Settlement {
  demand(Object.hasOwn(OUTCOMES, outcome), `outcome must be one of ${Object.keys(OUTCOMES).join(', ')}`);
  return {
    receipt,
    outcome: OUTCOMES[outcome],
    // The round trip replaces half a surrogate pair, for which the broker would reject the whole message.
    reason: Buffer.from(reason.slice(0, REASON_CHARACTERS_MAX)).toString(),
    duration: fromMillis(whole('delayMs', delayMs)) ?? null,
    crashed: false,
  };
}

/** Manages work queues, and handles jobs without a worker. */
export class Queues {
  readonly #cluster: Cluster;
  readonly #tickets: Tickets;

  /** @internal */
  constructor(cluster: Cluster, tickets: Tickets) {
    this.#cluster = cluster;
    this.#tickets = tickets;
  }

  async create(queue: string, options: QueueOptions = {}): Promise<void> {
    await createQueue(this.#cluster, queue, options);
  }

  async list(): Promise<string[]> {
    const all = await this.#cluster.retry((broker, limits) =>
      pages((pageToken) => broker.call('QueueService/ListQueues', { pageToken }, limits)));
    return all.flatMap((page) => page.queues.map(({ queue }) => queue));
  }

  async describe(queue: string): Promise<QueueFigures> {
    const { ready, leased, waiting, delayed, done, dead } = await this.status(queue);
    return { ready, leased, waiting, delayed, done, dead };
  }

  /** Like {@link describe}, but also says whether the queue is paused, and accounts for all its jobs. */
  async status(queue: string): Promise<QueueStatus> {
    const { paused, holds, figures } = (await this.#cluster.call('QueueService/DescribeQueue', { queue })).summary!;
    const { put, repeated, kicked, delayed, ready, leased, waiting, dying, done, dead, deadLetters, gone } = figures!;
    const goneBy = Object.fromEntries(Object.entries<number>(figures!.goneBy ?? {}).filter(([, jobs]) => jobs > 0));
    const { deletedLetters } = figures!;
    return {
      paused, holds,
      put, repeated, kicked, delayed, ready, leased, waiting, dying, done, dead, deadLetters, gone, goneBy,
      ...(deletedLetters > 0 && { deletedLetters }),
    };
  }

  /** Stops handing out jobs until {@link resume}. Puts and settlements go on. */
  async pause(queue: string): Promise<void> {
    await this.#control({ queue, pause: {} });
  }

  async resume(queue: string): Promise<void> {
    await this.#control({ queue, resume: {} });
  }

  /** Removes a job, which then counts as gone. Returns false if it was finished. */
  async drop(queue: string, job: JobPosition): Promise<boolean> {
    return await this.#control({ queue, dropJob: toPosition(job) }) > 0;
  }

  /** Ends a job's wait for its retry. Returns false if it was not waiting for one. */
  async retry(queue: string, job: JobPosition): Promise<boolean> {
    return await this.#control({ queue, retryJob: toPosition(job) }) > 0;
  }

  /** Ends the waits of all jobs for their retries, and returns their number. */
  retryAll(queue: string): Promise<number> {
    return this.#control({ queue, retryAll: {} });
  }

  /** Hands out dead jobs again, and returns their number. `redrive` appends them to their original topics. */
  async kick(queue: string, options: { maxJobs?: number; redrive?: boolean } = {}): Promise<number> {
    const { maxJobs, redrive, ...rest } = options;
    noOthers(rest);
    const limit = { maxJobs: whole('maxJobs', maxJobs, 1) ?? 0 };
    if (redrive) return this.#control({ queue, redrive: limit });
    return (await this.#cluster.call('QueueService/KickQueue', { queue, ...limit, requestId: randomBytes(16) })).kicked;
  }

  async #control(request: Partial<contract.ControlQueueRequest>): Promise<number> {
    return (await this.#cluster.call('QueueService/ControlQueue', { ...request, requestId: randomBytes(16) })).jobs;
  }

  /** Deletes the queue's state. Its topics stay. */
  async delete(queue: string): Promise<void> {
    await this.#cluster.call('QueueService/DeleteQueue', { queue });
  }

  /** Writes jobs to a topic, all or none, now or after a delay. A producer writes many jobs faster. */
  async put(topic: string, records: NewRecord | readonly NewRecord[], options: { delayMs?: number } = {}): Promise<void> {
    const { delayMs, ...rest } = options;
    noOthers(rest);
    const request = {
      topic,
      records: [records].flat().map(toMessage),
      delay: fromMillis(long('delayMs', delayMs)),
      requestId: randomBytes(16),
    };
    await this.#cluster.writing([request], () => (request.delay
      ? this.#cluster.call('QueueService/Put', request, { writes: true })
      : this.#tickets.call('QueueService/Put', topic, request)));
  }

  /** Leases jobs, or returns none after `waitMs`. Nothing extends these leases automatically. */
  async take(queue: string, { maxJobs = 1, waitMs = 20_000 } = {}): Promise<Job[]> {
    const maxWait = fromMillis(whole('waitMs', waitMs, 0, 60_000));
    const request = { queue, maxJobs: whole('maxJobs', maxJobs, 1), maxWait, requestId: randomBytes(16) };
    const { jobs } = await this.#cluster.call('QueueService/Take', request, { waitMs });
    this.#cluster.counters.recordsReceived += jobs.length;
    return jobs.map((job) => toJob(queue, job));
  }

  /** Settles a job from {@link take}. Throws `STALE_RECEIPT` if it has gone to another worker. */
  async settle(job: Job, outcome: JobOutcome, options: { reason?: string; delayMs?: number } = {}): Promise<void> {
    const settlements = [settlement(job, outcome, options.reason, options.delayMs)];
    checkParts((await this.#cluster.call('QueueService/Settle', { queue: job.queue, settlements })).refused);
  }
}
