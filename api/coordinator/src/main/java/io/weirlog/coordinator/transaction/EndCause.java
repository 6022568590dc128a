package io.weirlog.coordinator.transaction;

/// Who or what ended a transaction.
public enum EndCause {
    /// Its own producer.
    PRODUCER,
    /// It was open for longer than its timeout.
    TIMEOUT,
    /// Another instance of the producer has taken over, or has sent the same request again.
    TAKEOVER,
    /// An operator aborted it.
    OPERATOR
}
