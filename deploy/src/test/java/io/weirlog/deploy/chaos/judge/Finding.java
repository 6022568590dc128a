package io.weirlog.deploy.chaos.judge;

/// A reason why a run does not pass.
///
/// @param subject a workload, or the cluster
public record Finding(Kind kind, String subject, String message) {
    public enum Kind {
        /// Two values at one offset.
        INCONSISTENT_OFFSET,
        /// One value at two offsets, or in two partitions.
        DUPLICATE,
        /// A value that nobody sent, or a damaged one.
        PHANTOM,
        /// A value whose send had certainly failed.
        FAILED_BUT_PRESENT,
        /// Acknowledged or read, but missing in the end.
        LOST,
        /// Retention deleted a record that it had to keep.
        EXPIRED_EARLY,
        /// Retention kept a record for minutes after its time.
        NOT_EXPIRED,
        /// One replica acknowledged alone.
        SINGLE_COPY,
        SKIPPED,
        WENT_BACK,
        REORDERED,
        /// A listed end is below a record that was acknowledged or read before the request.
        END_WENT_BACK,
        /// Too little happened for the absence of anomalies to mean anything.
        VACUOUS,
        GROUP_SKIPPED,
        COMMIT_LOST,
        TORN_TRANSACTION,
        UNCOMMITTED_READ,
        NOT_PROCESSED,
        PROCESSED_TWICE,
        STALE_VALUE,
        DELETED_KEY_RETURNED,
        JOB_EARLY,
        JOB_OUT_OF_ORDER,
        ID_REUSED,
        ID_UNKNOWN,
        REPLICAS_DIFFER,
        CLIENT_CRASHED,
        OPERATION_FAILED,
        /// A client waited through most of a fault that left a majority.
        STALLED,
        NOT_HEALED,
        FALSELY_HEALTHY,
        THREAD_LEAK,
        FILE_LEAK,
        HEAP_LEAK
    }

    @Override
    public String toString() {
        return kind + " in " + subject + ": " + message;
    }
}
