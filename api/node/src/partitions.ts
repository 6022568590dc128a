// Calls whose responses report failures for each partition.
import type { Cluster, RetryOptions } from './cluster';
import type { Connection, Limits } from './connection';
import type { AppendResult, Duration } from './contract';
import { checkParts, fromProblem } from './problems';
import { type Position, type TopicPartition, toStart } from './records';
import { fromMillis, isolation } from './wire';

type Appending = (broker: Connection, timeout: Duration | undefined, limits: Limits) => Promise<AppendResult>;

/** Repeats an append to one partition, and returns once all in-sync replicas have the records. */
export function append(cluster: Cluster, attempt: Appending, options: RetryOptions) {
  return cluster.retry(async (broker, limits) => {
    // The broker gives up first, because it may know the outcome.
    const timeout = fromMillis(Math.max(1, 0.9 * (limits.deadline - performance.now())));
    const { appended, failure, leader } = await attempt(broker, timeout, limits);
    if (appended) return { offset: appended.baseOffset, repeated: appended.repeated, leader: leader?.address };
    const certain = failure?.outcome === 'APPEND_OUTCOME_NOT_APPENDED';
    throw fromProblem(failure?.problem ?? null, certain ? 'NOT_APPENDED' : 'UNKNOWN');
  }, { ...options, writes: true });
}

type LookupOptions = RetryOptions & { committedOnly?: boolean };

/** Returns an offset for each partition, or `undefined` if it has no record at or after the time. */
export function listOffsets(cluster: Cluster, places: TopicPartition[], at: Position, options: LookupOptions = {}) {
  const partitions = places.map((place) => ({ ...place, position: toStart(at) }));
  const request = { partitions, isolation: isolation(options.committedOnly) } as const;
  return cluster.retry(async (broker, limits) => {
    const { offsets } = await broker.call('ConsumerService/ListOffsets', request, limits);
    checkParts(offsets);
    return offsets.map(({ offset }) => offset);
  }, options);
}

/** Returns the offsets at which reading begins. A time after the last record means the end. */
export async function locate(cluster: Cluster, places: TopicPartition[], at: Position, options: LookupOptions) {
  if (typeof at === 'number') return places.map(() => at);
  // The ends come first, so that a record that arrives between the two lookups is not skipped.
  const ends = at instanceof Date ? await listOffsets(cluster, places, 'latest', options) : [];
  return (await listOffsets(cluster, places, at, options)).map((offset, index) => offset ?? ends[index] ?? 0);
}
