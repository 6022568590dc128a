package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.common.Backoff;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.util.Set;

/// Decides whether and when to retry a failed request. Pure: time and randomness are arguments.
///
/// | The failure | A write | A read |
/// |---|---|---|
/// | unknown outcome | fails as `UNKNOWN` to avoid duplicates; retried if idempotent | – |
/// | transient, and nothing was appended | retried with backoff | retried |
/// | wrong broker or stale metadata | retried after a refresh, at once with a leader hint | retried |
/// | permanent | fails | fails |
record RetryPolicy(Backoff backoff) {
    static final RetryPolicy DEFAULT = new RetryPolicy(new Backoff(20, 1_000));

    private static final double JITTER_SPREAD = 0.4;
    /// These errors usually end within a second, and do not mean that the broker is busy.
    private static final Set<ErrorReason> LEADER_CHANGES = Set.of(
            ErrorReason.ERROR_REASON_NO_LEADER,
            ErrorReason.ERROR_REASON_NOT_LEADER,
            ErrorReason.ERROR_REASON_NOT_COORDINATOR,
            ErrorReason.ERROR_REASON_COORDINATOR_LOADING);

    private static final Set<ErrorReason> LOCAL_REASONS = Set.of(
            ErrorReason.ERROR_REASON_NO_LEADER,
            ErrorReason.ERROR_REASON_NOT_LEADER,
            ErrorReason.ERROR_REASON_NOT_COORDINATOR,
            ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE);

    /// The action to take after a failure.
    sealed interface Decision {}

    /// Try again after `delayMillis`, with fresh metadata if `refreshMetadata`.
    record Retry(long delayMillis, boolean refreshMetadata) implements Decision {}

    /// Give up; for reads the outcome is always `NOT_APPENDED`.
    record Fail(AppendOutcome outcome) implements Decision {}

    private enum RetryAction {
        WAIT,
        REFRESH,
        NONE
    }

    /// @param attempts how often these records were sent already, at least once
    /// @param remainingMillis until the delivery timeout
    /// @param jitter a random value in [0, 1) that spreads the retries of many clients
    Decision append(Problem problem, AppendOutcome outcome, int attempts, long remainingMillis, double jitter) {
        if (outcome != AppendOutcome.APPEND_OUTCOME_NOT_APPENDED) {
            return new Fail(AppendOutcome.APPEND_OUTCOME_UNKNOWN);
        }
        return again(problem, attempts, remainingMillis, jitter);
    }

    /// Returns the retry for an idempotent write with an unknown outcome. The delivery timeout is enforced elsewhere.
    Retry unknown(Problem problem, int attempts, double jitter) {
        return again(problem, attempts, Long.MAX_VALUE, jitter) instanceof Retry retry
                ? retry
                : new Retry(delayMillis(attempts, jitter), true);
    }

    /// Decides on a request that is safe to repeat regardless of its outcome.
    Decision repeatable(Problem problem, int attempts, long remainingMillis, double jitter) {
        return again(problem, attempts, remainingMillis, jitter);
    }

    private Decision again(Problem problem, int attempts, long remainingMillis, double jitter) {
        var action = action(problem);
        if (action == RetryAction.NONE) {
            return new Fail(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED);
        }
        var leaderIsNamed = problem.getMetadataMap().containsKey("leader_address");
        var backoffMillis = LEADER_CHANGES.contains(problem.getReason())
                ? jittered(backoff.gradualMillis(attempts - 1), jitter)
                : delayMillis(attempts, jitter);
        var delayMillis = leaderIsNamed && attempts == 1 ? 0 : backoffMillis;
        if (problem.hasRetryDelay()) {
            var advised = problem.getRetryDelay();
            delayMillis = Math.max(delayMillis, advised.getSeconds() * 1_000 + advised.getNanos() / 1_000_000);
        }
        return delayMillis >= remainingMillis
                ? new Fail(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED)
                : new Retry(delayMillis, action == RetryAction.REFRESH);
    }

    /// Whether the same request may succeed another time.
    boolean isRetriable(Problem problem) {
        return action(problem) != RetryAction.NONE;
    }

    /// Returns the exponential backoff, with jitter, before retry number `attempts`.
    long delayMillis(int attempts, double jitter) {
        return jittered(backoff.millis(attempts - 1), jitter);
    }

    private static long jittered(long millis, double jitter) {
        return Math.round(millis * (1 - JITTER_SPREAD / 2 + JITTER_SPREAD * jitter));
    }

    /// Whether no broker was reached, or the connection to it broke, so that the failure has no reason from a broker.
    static boolean isConnectionLoss(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED
                && problem.getCode() == Status.Code.UNAVAILABLE.value();
    }

    /// Whether the broker serves nobody, because it is stopping or starting.
    static boolean isOutOfService(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_SHUTTING_DOWN;
    }

    /// Whether other brokers may not share the refusal. A broker that is cut off from the controllers keeps its last
    /// metadata.
    static boolean mayBeLocal(Problem problem) {
        return LOCAL_REASONS.contains(problem.getReason());
    }

    private static RetryAction action(Problem problem) {
        return switch (problem.getReason()) {
            case ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_NO_LEADER,
                    ERROR_REASON_NOT_COORDINATOR,
                    ERROR_REASON_COORDINATOR_LOADING,
                    ERROR_REASON_UNKNOWN_TOPIC,
                    ERROR_REASON_UNKNOWN_PARTITION,
                    ERROR_REASON_STORAGE_FAILED,
                    ERROR_REASON_LOGIN_EXPIRED,
                    ERROR_REASON_SHUTTING_DOWN -> RetryAction.REFRESH;
            case ERROR_REASON_NOT_ENOUGH_REPLICAS,
                    ERROR_REASON_OVERLOADED,
                    ERROR_REASON_QUOTA_EXCEEDED,
                    ERROR_REASON_DISK_FULL,
                    ERROR_REASON_METADATA_UNAVAILABLE,
                    ERROR_REASON_TIMED_OUT -> RetryAction.WAIT;
            case ERROR_REASON_UNSPECIFIED, UNRECOGNIZED ->
                isConnectionLoss(problem) ? RetryAction.REFRESH : ifAdvised(problem);
            case ERROR_REASON_TOPIC_ID_MISMATCH,
                    ERROR_REASON_NOT_LOGGED_IN,
                    ERROR_REASON_LOGIN_REFUSED,
                    ERROR_REASON_NOT_ALLOWED,
                    ERROR_REASON_INVALID_TOPIC,
                    ERROR_REASON_TOPIC_EXISTS,
                    ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    ERROR_REASON_BATCH_TOO_LARGE,
                    ERROR_REASON_RECORD_TOO_LARGE,
                    ERROR_REASON_BATCH_CORRUPT,
                    ERROR_REASON_BATCH_MALFORMED,
                    ERROR_REASON_UNSUPPORTED_COMPRESSION,
                    ERROR_REASON_UNSUPPORTED_FORMAT,
                    ERROR_REASON_INVALID_REQUEST,
                    ERROR_REASON_INITIAL_EXPECTED,
                    ERROR_REASON_INVALID_CONFIG,
                    ERROR_REASON_INVALID_REPLICATION_FACTOR,
                    ERROR_REASON_INVALID_PARTITION_COUNT,
                    ERROR_REASON_UNEXPECTED_OFFSET,
                    ERROR_REASON_LOG_CORRUPT,
                    ERROR_REASON_PRODUCER_FENCED,
                    ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
                    ERROR_REASON_UNKNOWN_PRODUCER,
                    ERROR_REASON_STALE_MEMBER_EPOCH,
                    ERROR_REASON_UNKNOWN_MEMBER,
                    ERROR_REASON_FENCED_MEMBER,
                    ERROR_REASON_GROUP_NOT_EMPTY,
                    ERROR_REASON_UNKNOWN_GROUP,
                    ERROR_REASON_INVALID_GROUP,
                    ERROR_REASON_INVALID_SUBSCRIPTION,
                    ERROR_REASON_PARTITION_NOT_OWNED,
                    ERROR_REASON_TRANSACTION_NOT_OPEN,
                    ERROR_REASON_TRANSACTION_UNCONFIRMED,
                    ERROR_REASON_OFFSETS_PENDING,
                    ERROR_REASON_UNSUPPORTED,
                    ERROR_REASON_CREDIT_EXCEEDED,
                    ERROR_REASON_TRUNCATED,
                    ERROR_REASON_INTERNAL,
                    ERROR_REASON_CLUSTER_MISMATCH,
                    ERROR_REASON_QUORUM_CHANGE_REFUSED,
                    ERROR_REASON_BATCH_REFUSED,
                    ERROR_REASON_NODE_MISMATCH,
                    ERROR_REASON_UNKNOWN_BROKER,
                    ERROR_REASON_INVALID_REPLICAS,
                    ERROR_REASON_REASSIGNMENT_IN_PROGRESS,
                    ERROR_REASON_NO_REASSIGNMENT,
                    ERROR_REASON_WOULD_LOSE_RECORDS,
                    ERROR_REASON_POLICY_VIOLATION,
                    ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID,
                    ERROR_REASON_INVALID_TRANSACTIONAL_ID,
                    ERROR_REASON_TRANSACTION_ABORTED,
                    ERROR_REASON_TRANSACTION_ENDED,
                    ERROR_REASON_TRANSACTION_IN_PROGRESS,
                    ERROR_REASON_REQUEST_ID_REUSED,
                    ERROR_REASON_UNKNOWN_USER,
                    ERROR_REASON_USER_EXISTS,
                    ERROR_REASON_INVALID_CREDENTIALS,
                    ERROR_REASON_UNKNOWN_TOKEN,
                    ERROR_REASON_UNKNOWN_ROLE,
                    ERROR_REASON_ROLE_EXISTS,
                    ERROR_REASON_UNKNOWN_QUEUE,
                    ERROR_REASON_QUEUE_EXISTS,
                    ERROR_REASON_INVALID_QUEUE,
                    ERROR_REASON_STALE_RECEIPT,
                    ERROR_REASON_INVALID_RECEIPT,
                    ERROR_REASON_UNKNOWN_SCHEMA,
                    ERROR_REASON_SCHEMA_REFUSED,
                    ERROR_REASON_INVALID_RULE,
                    ERROR_REASON_INVALID_QUOTA,
                    ERROR_REASON_QUOTA_FULL,
                    ERROR_REASON_WOULD_LOCK_OUT,
                    ERROR_REASON_INVALID_TIMESTAMP,
                    ERROR_REASON_INVALID_RECORD -> ifAdvised(problem);
        };
    }

    private static RetryAction ifAdvised(Problem problem) {
        return problem.hasRetryDelay() || ClientLogin.isMissing(problem) ? RetryAction.WAIT : RetryAction.NONE;
    }
}
