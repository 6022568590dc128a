import type { ErrorReason } from './contract';

type Unprefixed<T> = T extends `ERROR_REASON_${infer Name}` ? Name : never;

/** A reason from the contract, or one of the client's own. Newer brokers may send others. */
export type Reason = Unprefixed<ErrorReason> | 'UNREACHABLE' | 'TLS_FAILED' | 'BUFFER_FULL' | 'CLOSED' | 'HANDLER_FAILED';

/** `NOT_APPENDED`: the records are not in the log and never will be. `UNKNOWN`: they may be there. */
export type Outcome = 'NOT_APPENDED' | 'UNKNOWN';

type Details = Partial<Pick<WeirlogError, 'outcome' | 'metadata' | 'retryAfterMs' | 'cause'>>;

/** The base class of all errors of this library. */
export class WeirlogError extends Error {
  /** Says whether the records of a failed write may be stored. It has no meaning for other calls. */
  readonly outcome: Outcome;
  /** Machine-readable details, such as `log_start_offset`. The contract lists them for each reason. */
  readonly metadata: Readonly<Record<string, string>>;
  /** The retry delay that the broker recommends, if a retry may help. */
  readonly retryAfterMs?: number;

  constructor(readonly reason: Reason, message: string, details: Details = {}) {
    super(message, details.cause === undefined ? {} : { cause: details.cause });
    this.name = new.target.name;
    this.outcome = details.outcome ?? 'NOT_APPENDED';
    this.metadata = details.metadata ?? {};
    this.retryAfterMs = details.retryAfterMs;
  }
}

/** No broker was reached, or the connection broke. */
export class ConnectionError extends WeirlogError {}
/** A certificate or key was not accepted. */
export class TlsError extends ConnectionError {}
/** The login failed, or the user lacks a right. */
export class AccessError extends WeirlogError {}
/** No answer came in time. */
export class TimeoutError extends WeirlogError {}
/** A record or request exceeds a limit of the topic, the broker or the producer. */
export class RecordTooLargeError extends WeirlogError {}
/** The producer already holds `bufferBytes` of unacknowledged records. */
export class BufferFullError extends WeirlogError {}
/** The client, producer or consumer was closed. */
export class ClosedError extends WeirlogError {}

const CLASSES: Partial<Record<Reason, typeof WeirlogError>> = {
  UNREACHABLE: ConnectionError,
  TLS_FAILED: TlsError,
  NOT_LOGGED_IN: AccessError,
  LOGIN_REFUSED: AccessError,
  LOGIN_EXPIRED: AccessError,
  NOT_ALLOWED: AccessError,
  TIMED_OUT: TimeoutError,
  RECORD_TOO_LARGE: RecordTooLargeError,
  BATCH_TOO_LARGE: RecordTooLargeError,
  BUFFER_FULL: BufferFullError,
  CLOSED: ClosedError,
};

export function failure(reason: Reason, message: string, details?: Details): WeirlogError {
  return new (CLASSES[reason] ?? WeirlogError)(reason, message, details);
}

export const closed = (what: string) => failure('CLOSED', `the ${what} is closed: create a new one`);

export function asFailure(cause: unknown): WeirlogError {
  return cause instanceof WeirlogError ? cause : failure('INTERNAL', String(cause), { cause, outcome: 'UNKNOWN' });
}

/** Returns a copy with other details. The original may be shared by calls with different outcomes. */
export function amended(thrown: unknown, details: Details): WeirlogError {
  const error = asFailure(thrown);
  return failure(error.reason, error.message, { ...error, cause: error.cause, ...details });
}
