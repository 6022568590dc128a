import { randomBytes } from 'node:crypto';
import { ignoring, Topics } from './admin';
import type { Cluster } from './cluster';
import { asFailure, failure } from './errors';
import { noOthers, whole } from './options';
import { isTransient } from './problems';
import { toStart } from './records';
import { fromMillis } from './wire';

const CRASH_LIMIT_LEVEL = 4;

export interface QueueOptions {
  /** The existing topics from which the queue takes jobs. Default: the topic with the queue's name. */
  topics?: readonly string[];
  /** Default: `earliest`. */
  from?: 'earliest' | 'latest' | Date;
  /** How long a job stays with a worker that has vanished. Default: 30 s. */
  leaseMs?: number;
  /** Default: 300, and 5 with `backoffMs` or below feature level 4. */
  maxAttempts?: number;
  /** A job is dead after so many expired leases in a row, at least 2. Default: 5 without `maxAttempts`. */
  maxCrashes?: number;
  /** The wait after the first failed attempt, which doubles with each further one. Default: 1 s. */
  backoffMs?: number;
  /** Runs the jobs of one key in order. */
  orderByKey?: boolean;
  /**
   * An existing topic for the jobs that were buried or have used all attempts. With `''` they are only counted.
   * Default: the queue's name with `.dead`, which is created if it is missing.
   */
  deadTopic?: string;
  /** Leaves an existing queue as it is, instead of throwing `QUEUE_EXISTS`. */
  ifNotExists?: boolean;
}

type Create = (deadTopic?: string) => Promise<void>;

/** @internal */
export async function createQueue(cluster: Cluster, queue: string, options: QueueOptions): Promise<void> {
  const { topics = [], from, leaseMs, maxAttempts, maxCrashes, backoffMs, orderByKey, deadTopic, ifNotExists, ...rest } = options;
  noOthers(rest);
  const settings = {
    start: from && toStart(from),
    lease: fromMillis(whole('leaseMs', leaseMs)),
    maxAttempts: whole('maxAttempts', maxAttempts),
    maxCrashes: whole('maxCrashes', maxCrashes),
    backoff: fromMillis(whole('backoffMs', backoffMs)),
    orderByKey,
  };
  // An older broker would ignore the setting.
  if (maxCrashes !== undefined && (await cluster.call('ClusterService/DescribeCluster', {})).featureLevel < CRASH_LIMIT_LEVEL) {
    throw failure('UNSUPPORTED', `maxCrashes needs feature level ${CRASH_LIMIT_LEVEL}`);
  }
  const request = { queue, topics: topics.map((topic) => ({ topic })), requestId: randomBytes(16) };
  const create: Create = async (dead) => {
    const { warnings } = await cluster.call('QueueService/CreateQueue', { ...request, settings: { ...settings, deadTopic: dead } });
    if (dead === '') return; // The program has chosen to keep no dead jobs.
    for (const warning of warnings) cluster.warn(`created queue ${queue}`, failure('UNSAFE_SETTING', warning));
  };
  await (deadTopic === undefined ? withDefaultDeadTopic(cluster, queue, create) : create(deadTopic))
    .catch(ignoring(ifNotExists && 'QUEUE_EXISTS'));
}

/** Version 0.3.0 set no dead topic, so its programs may lack the rights or the quota for one. They get a warning. */
async function withDefaultDeadTopic(cluster: Cluster, queue: string, create: Create): Promise<void> {
  const dead = `${queue}.dead`;
  try {
    await create(dead).catch(async (thrown: unknown) => {
      const { reason, metadata } = asFailure(thrown);
      if (reason !== 'UNKNOWN_TOPIC' || metadata.topic !== dead) throw thrown;
      // An existing queue would not use the new topic.
      if (await cluster.call('QueueService/DescribeQueue', { queue }).catch(() => undefined)) throw thrown;
      await new Topics(cluster).create(dead, { ifNotExists: true });
      await create(dead);
    });
  } catch (thrown) {
    if (isTransient(asFailure(thrown))) throw thrown;
    await create();
    cluster.warn(`queue ${queue} cannot use the dead topic ${dead}`, thrown);
  }
}
