package io.weirlog.client;

/// A consumer's isolation level for transactions.
public enum Isolation {
    /// Reads all replicated records, including those of open and aborted transactions.
    READ_UNCOMMITTED(io.weirlog.v1.Isolation.ISOLATION_READ_UNCOMMITTED),
    /// Reads only up to the first open transaction (the last stable offset), and skips aborted records.
    READ_COMMITTED(io.weirlog.v1.Isolation.ISOLATION_READ_COMMITTED);

    private final io.weirlog.v1.Isolation proto;

    Isolation(io.weirlog.v1.Isolation proto) {
        this.proto = proto;
    }

    io.weirlog.v1.Isolation toProto() {
        return proto;
    }
}
