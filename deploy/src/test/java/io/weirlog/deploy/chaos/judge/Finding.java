package io.weirlog.deploy.chaos.judge;

/// A reason why a run does not pass.
///
/// @param subject a workload, or the cluster
public record Finding(Kind kind, String subject, String message) {
    /// The kinds up to `VACUOUS` are those of `Anomaly.Kind`.
    public enum Kind {
        INCONSISTENT_OFFSET,
        DUPLICATE,
        PHANTOM,
        FAILED_BUT_PRESENT,
        LOST,
        SKIPPED,
        WENT_BACK,
        REORDERED,
        END_WENT_BACK,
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
