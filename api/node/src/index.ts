/// <reference types="node" preserve="true" />
export { Client } from './client';
export { BuryJob, RetryJob } from './worker';
export { shutdownSignal } from './waiting';
export {
  AccessError, BufferFullError, ClosedError, ConnectionError, RecordTooLargeError, TimeoutError, TlsError, WeirlogError,
} from './errors';

export type { GroupDescription, Groups, TopicDescription, TopicOptions, Topics } from './admin';
export type { AppendOptions, FetchOptions, WriteOptions, Written } from './client';
export type { Metrics } from './metrics';
export type { ClientOptions, TlsContents, TlsOptions } from './options';
export type { Consumer } from './consumer';
export type { ConsumerOptions, RebalanceListener } from './consumer-options';
export type { Outcome, Reason } from './errors';
export type { Producer, ProducerOptions } from './producer';
export type { Acknowledgement } from './results';
export type { QueueOptions } from './queue-creation';
export type { Job, JobOutcome, JobPosition, QueueFigures, Queues, QueueStatus } from './queues';
export type { ConsumedRecord, Data, NewRecord, Position, TopicPartition } from './records';
export type { JobHandler, WorkOptions } from './worker';
