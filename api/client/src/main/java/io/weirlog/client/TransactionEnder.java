package io.weirlog.client;

/// The cause that ended a transaction.
public enum TransactionEnder {
    PRODUCER,
    /// The transaction was open for longer than its timeout.
    TIMEOUT,
    /// Another instance of the producer has taken over.
    TAKEOVER,
    /// [Transactions#abort], or a tool of Kafka's.
    OPERATOR,
    /// A value that this client version does not know.
    UNKNOWN
}
