// Translates the failures of brokers and of gRPC, and decides which of them are retried.
import { status, type StatusObject } from '@grpc/grpc-js';
import type { ErrorInfo, Problem, RetryInfo, Status } from './contract';
import { failure, type Outcome, type Reason, type WeirlogError } from './errors';
import { decode, toMillis } from './wire';

const TRANSIENT = new Set<Reason>([
  'UNREACHABLE', 'TIMED_OUT', 'NOT_LEADER', 'NO_LEADER', 'NOT_COORDINATOR', 'COORDINATOR_LOADING', 'STORAGE_FAILED',
  'LOGIN_EXPIRED', 'SHUTTING_DOWN', 'NOT_ENOUGH_REPLICAS', 'OVERLOADED', 'QUOTA_EXCEEDED', 'DISK_FULL',
  'METADATA_UNAVAILABLE', 'TRANSACTION_ABORTED',
]);

/** These errors usually end within a second. A doubling delay could make the caller wait twice as long as they last. */
const OF_LEADER_CHANGE = new Set<Reason>(['NO_LEADER', 'NOT_LEADER', 'NOT_COORDINATOR', 'COORDINATOR_LOADING']);

/** A broker that answers with one of these codes has rejected the request without carrying it out. */
const REJECTIONS = new Set([
  status.INVALID_ARGUMENT, status.NOT_FOUND, status.ALREADY_EXISTS, status.PERMISSION_DENIED, status.UNAUTHENTICATED,
  status.FAILED_PRECONDITION, status.OUT_OF_RANGE, status.UNIMPLEMENTED, status.RESOURCE_EXHAUSTED, status.ABORTED,
]);

export const isTransient = (error: WeirlogError) => TRANSIENT.has(error.reason) || error.retryAfterMs !== undefined;

/** Returns the delay after this many failures in a row: 20 ms to 1 s with jitter, or the broker's advice. */
export function backoffMs(failures: number, error: WeirlogError): number {
  const growth = OF_LEADER_CHANGE.has(error.reason) ? 1.25 : 2;
  return Math.max(error.retryAfterMs ?? 0, Math.min(1000, 20 * growth ** (failures - 1)) * (0.8 + 0.4 * Math.random()));
}

export function fromProblem(problem: Problem | null, outcome?: Outcome): WeirlogError {
  // The decoder leaves the reasons of newer brokers as numbers.
  const reason = typeof problem?.reason === 'string' ? problem.reason.replace('ERROR_REASON_', '') : 'UNSPECIFIED';
  return failure(reason as Reason, problem?.message ?? 'the broker gave no reason', {
    outcome,
    metadata: problem?.metadata,
    retryAfterMs: problem?.retryDelay ? toMillis(problem.retryDelay) : undefined,
  });
}

/** Throws the first problem among the parts of a response. */
export function checkParts(parts: { problem: Problem | null }[]): void {
  const failed = parts.find((part) => part.problem);
  if (failed) throw fromProblem(failed.problem);
}

export function fromStatus(end: StatusObject, address: string): WeirlogError {
  const info = detail<ErrorInfo>(end, 'google.rpc.ErrorInfo');
  if (!info) return unexplained(end, address);
  const retry = detail<RetryInfo>(end, 'google.rpc.RetryInfo');
  // One attempt of a Write is aborted when another overtakes it, and that one may commit.
  const rejected = REJECTIONS.has(end.code) && info.reason !== 'TRANSACTION_ABORTED';
  const certain = info.metadata.outcome ? info.metadata.outcome === 'NOT_APPENDED' : rejected;
  return failure(info.reason as Reason, end.details, {
    outcome: certain ? 'NOT_APPENDED' : 'UNKNOWN',
    metadata: info.metadata,
    retryAfterMs: retry && toMillis(retry.retryDelay),
  });
}

function detail<T>(end: StatusObject, type: string): T | undefined {
  const [bytes] = end.metadata.get('grpc-status-details-bin');
  if (!Buffer.isBuffer(bytes)) return undefined;
  try {
    const found = decode<Status>('google.rpc.Status', bytes).details.find(({ typeUrl }) => typeUrl.endsWith(type));
    return found && decode<T>(type, found.value);
  } catch {
    return undefined; // The status code still describes the failure.
  }
}

function unexplained({ code, details }: StatusObject, address: string): WeirlogError {
  const outcome = 'UNKNOWN';
  if (code === status.DEADLINE_EXCEEDED) {
    return failure('TIMED_OUT', `${address} did not answer in time: check that a healthy broker runs there`, { outcome });
  }
  if (code === status.UNIMPLEMENTED) {
    return failure('UNSUPPORTED', `${address} does not serve this call (${details}): check its port and its version`);
  }
  if (code === status.RESOURCE_EXHAUSTED && details.includes('exceeds maximum size')) {
    return failure('RECORD_TOO_LARGE', `${details}: send less, or raise max.request.bytes of the brokers`);
  }
  // gRPC reports an HTTP status only in this text.
  if (details.includes('HTTP status code 413')) {
    return failure('RECORD_TOO_LARGE', `a proxy at ${address} refused the request (HTTP 413): send less, or raise its limit`);
  }
  // A broker that requires TLS also causes PERMISSION_DENIED, by resetting the stream.
  if (code === status.UNAUTHENTICATED || (code === status.PERMISSION_DENIED && !details.includes('not secure enough'))) {
    const reason = code === status.UNAUTHENTICATED ? 'NOT_LOGGED_IN' : 'NOT_ALLOWED';
    // A proxy also answers so while its own source of logins is down.
    return failure(reason, `a proxy at ${address} refused the request (${details}): check its rules`, { retryAfterMs: 0 });
  }
  if (/certificate|SSL routines/i.test(details)) {
    return failure('TLS_FAILED', `TLS with ${address} failed (${details}): check the option tls`, { outcome });
  }
  const advice = 'check that a broker runs there, that this is its gRPC port, and whether it needs the option tls';
  return failure('UNREACHABLE', `the connection to ${address} failed (${details}): ${advice}`, { outcome });
}
