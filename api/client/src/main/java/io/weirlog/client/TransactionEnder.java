package io.weirlog.client;

/// The cause that ended a transaction.
public enum TransactionEnder {
    PRODUCER,
    /// The transaction was open for longer than its timeout.
    TIMEOUT,
    /// Another instance of the producer has taken over.
    TAKEOVER,
    /// An operator aborted the transaction, with [Transactions#abort] or one of Kafka's tools.
    OPERATOR,
    /// A value that this client version does not know.
    UNKNOWN
}
