package io.weirlog.client;

/// The state of a transactional id.
public enum TransactionState {
    /// The id has had no transaction yet.
    EMPTY,
    OPEN,
    /// The outcome is decided, but some partitions have no transaction marker yet.
    COMMITTING,
    ABORTING,
    /// The last transaction was committed.
    COMMITTED,
    ABORTED,
    /// A state that this client does not know.
    UNKNOWN
}
