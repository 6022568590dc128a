import { randomBytes } from 'node:crypto';
import { ignoring, pages } from './admin';
import type { Cluster } from './cluster';
import type * as contract from './contract';
import { demand, long, noOthers, whole } from './options';
import { checkParts } from './problems';
import { type ConsumedRecord, decodeRecord, type NewRecord, toMessage, toStart } from './records';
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
  readonly receipt: Buffer;
}

export interface QueueOptions {
  /** The existing topics from which the queue takes jobs. Default: the topic with the queue's name. */
  topics?: readonly string[];
  /** Default: `earliest`. */
  from?: 'earliest' | 'latest' | Date;
  /** How long a job stays with a worker that has vanished. Default: 30 s. */
  leaseMs?: number;
  /** Default: 5. */
  maxAttempts?: number;
  /** The wait after the first failed attempt, which doubles with each further one. Default: 1 s. */
  backoffMs?: number;
  /** Runs the jobs of one key in order. */
  orderByKey?: boolean;
  /** Receives the jobs that were buried or have used all attempts. */
  deadTopic?: string;
  /** Leaves an existing queue as it is, instead of throwing `QUEUE_EXISTS`. */
  ifNotExists?: boolean;
}

/** The number of jobs in each state. */
export type QueueFigures = Pick<contract.QueueFigures, 'ready' | 'leased' | 'waiting' | 'delayed' | 'done' | 'dead'>;

export function toJob(queue: string, job: contract.Job): Job {
  return Object.assign(decodeRecord(job, job.record), { queue, attempt: job.attempt, receipt: job.receipt });
}

export function settlement({ receipt }: Job, outcome: JobOutcome, reason = '', delayMs?: number): contract.Settlement {
  demand(Object.hasOwn(OUTCOMES, outcome), `outcome must be one of ${Object.keys(OUTCOMES).join(', ')}`);
  return {
    receipt,
    outcome: OUTCOMES[outcome],
    // The round trip replaces half a surrogate pair, for which the broker would reject the whole message.
    reason: Buffer.from(reason.slice(0, REASON_CHARACTERS_MAX)).toString(),
    duration: fromMillis(whole('delayMs', delayMs)) ?? null,
  };
}

/** Manages work queues, and handles jobs without a worker. */
export class Queues {
  readonly #cluster: Cluster;

  /** @internal */
  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async create(queue: string, options: QueueOptions = {}): Promise<void> {
    const { topics = [], from, leaseMs, maxAttempts, backoffMs, orderByKey, deadTopic, ifNotExists, ...rest } = options;
    noOthers(rest);
    const settings = {
      start: from && toStart(from),
      lease: fromMillis(whole('leaseMs', leaseMs)),
      maxAttempts: whole('maxAttempts', maxAttempts),
      backoff: fromMillis(whole('backoffMs', backoffMs)),
      orderByKey,
      deadTopic,
    };
    const request = { queue, topics: topics.map((topic) => ({ topic })), settings, requestId: randomBytes(16) };
    await this.#cluster.call('QueueService/CreateQueue', request).catch(ignoring(ifNotExists && 'QUEUE_EXISTS'));
  }

  async list(): Promise<string[]> {
    const all = await this.#cluster.retry((broker, limits) =>
      pages((pageToken) => broker.call('QueueService/ListQueues', { pageToken }, limits)));
    return all.flatMap((page) => page.queues.map(({ queue }) => queue));
  }

  async describe(queue: string): Promise<QueueFigures> {
    const { summary } = await this.#cluster.call('QueueService/DescribeQueue', { queue });
    const { ready = 0, leased = 0, waiting = 0, delayed, done = 0, dead = 0 } = summary?.figures ?? {};
    return { ready, leased, waiting, delayed, done, dead };
  }

  /** Deletes the queue's state. Its topics stay. */
  async delete(queue: string): Promise<void> {
    await this.#cluster.call('QueueService/DeleteQueue', { queue });
  }

  /** Writes jobs to a topic, all or none, now or after a delay. A producer writes many jobs faster. */
  async put(topic: string, records: NewRecord | readonly NewRecord[], options: { delayMs?: number } = {}): Promise<void> {
    const { delayMs, ...rest } = options;
    noOthers(rest);
    await this.#cluster.call('QueueService/Put', {
      topic,
      records: [records].flat().map(toMessage),
      delay: fromMillis(long('delayMs', delayMs)),
      requestId: randomBytes(16),
    });
  }

  /** Leases jobs, or returns none after `waitMs`. Nothing extends these leases automatically. */
  async take(queue: string, { maxJobs = 1, waitMs = 20_000 } = {}): Promise<Job[]> {
    const maxWait = fromMillis(whole('waitMs', waitMs, 0, 60_000));
    const request = { queue, maxJobs: whole('maxJobs', maxJobs, 1), maxWait, requestId: randomBytes(16) };
    const { jobs } = await this.#cluster.call('QueueService/Take', request, { waitMs });
    return jobs.map((job) => toJob(queue, job));
  }

  /** Settles a job from {@link take}. Throws `STALE_RECEIPT` if it has gone to another worker. */
  async settle(job: Job, outcome: JobOutcome, options: { reason?: string; delayMs?: number } = {}): Promise<void> {
    const settlements = [settlement(job, outcome, options.reason, options.delayMs)];
    checkParts((await this.#cluster.call('QueueService/Settle', { queue: job.queue, settlements })).refused);
  }
}
