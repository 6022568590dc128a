package io.weirlog.coordinator.transaction;

public enum EndCause {
    /// The transaction's own producer ended it.
    PRODUCER,
    /// The transaction was open for longer than its timeout.
    TIMEOUT,
    /// Another instance of the producer has taken over, or has sent the same request again.
    TAKEOVER,
    /// An operator aborted the transaction.
    OPERATOR
}
