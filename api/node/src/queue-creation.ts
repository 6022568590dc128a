import { randomBytes } from 'node:crypto';
import { ignoring } from './admin';
import type { Cluster } from './cluster';
import { noOthers, whole } from './options';
import { toStart } from './records';
import { fromMillis } from './wire';

export interface QueueOptions {
  /** The existing topics from which the queue takes jobs. Default: the topic with the queue's name, created if missing. */
  topics?: readonly string[];
  /** Default: `earliest`. */
  from?: 'earliest' | 'latest' | Date;
  /** How long a job stays with a worker that has vanished. Default: 30 s. */
  leaseMs?: number;
  /** Default: 300. */
  maxAttempts?: number;
  /** A job is dead after this many expired leases in a row, at least 2. Default: 5. */
  maxCrashes?: number;
  /** The wait after the first failed attempt, which doubles with each further one. Default: 1 s. */
  backoffMs?: number;
  /** Runs the jobs of one key in order. */
  orderByKey?: boolean;
  /**
   * Receives the jobs that were buried or have used all attempts, and is created if it is missing. Default:
   * `NAME.dead`. With `''` they are only counted.
   */
  deadTopic?: string;
  /** Whether retention keeps the unfinished jobs. Default: true, which needs the right to alter or create topics. */
  hold?: boolean;
  /** Leaves an existing queue as it is, instead of throwing `QUEUE_EXISTS`. */
  ifNotExists?: boolean;
}

/** @internal */
export async function createQueue(cluster: Cluster, queue: string, options: QueueOptions): Promise<void> {
  const { topics = [], from, leaseMs, maxAttempts, maxCrashes, backoffMs, orderByKey, deadTopic, hold, ifNotExists, ...rest } = options;
  noOthers(rest);
  const settings = {
    start: from && toStart(from),
    lease: fromMillis(whole('leaseMs', leaseMs)),
    maxAttempts: whole('maxAttempts', maxAttempts),
    maxCrashes: whole('maxCrashes', maxCrashes),
    backoff: fromMillis(whole('backoffMs', backoffMs)),
    orderByKey,
    deadTopic,
    hold,
  };
  const request = { queue, topics: topics.map((topic) => ({ topic })), settings, requestId: randomBytes(16) };
  await cluster.call('QueueService/CreateQueue', request).then(({ warnings }) => {
    if (deadTopic === '') return; // The program has chosen to keep no dead jobs.
    // `onWarning` is for failures, and a program may end on each of them.
    for (const warning of warnings) process.emitWarning(warning, 'WeirlogWarning');
  }, ignoring(ifNotExists && 'QUEUE_EXISTS'));
}
