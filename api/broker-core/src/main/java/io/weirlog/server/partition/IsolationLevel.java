package io.weirlog.server.partition;

import io.weirlog.v1.Isolation;

/// A consumer's isolation level for transactions.
public enum IsolationLevel {
    /// Everything below the high watermark.
    READ_UNCOMMITTED,
    /// Everything below the last stable offset, with a list of aborted transactions for the reader to filter out.
    READ_COMMITTED;

    public static IsolationLevel of(Isolation isolation) {
        return switch (isolation) {
            case ISOLATION_UNSPECIFIED, ISOLATION_READ_UNCOMMITTED, UNRECOGNIZED -> READ_UNCOMMITTED;
            case ISOLATION_READ_COMMITTED -> READ_COMMITTED;
        };
    }

    public Isolation message() {
        return switch (this) {
            case READ_UNCOMMITTED -> Isolation.ISOLATION_READ_UNCOMMITTED;
            case READ_COMMITTED -> Isolation.ISOLATION_READ_COMMITTED;
        };
    }
}
