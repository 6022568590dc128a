package io.weirlog.coordinator.transaction;

/// The reason why the transaction coordinator refused a request.
public enum TransactionError {
    /// Nothing is known of the transactional id: it was never initialised, or not used for long.
    UNKNOWN_ID,
    /// Another instance has taken over.
    FENCED,
    /// The producer has no transaction open in the partition.
    NOT_OPEN,
    /// The transaction was aborted, and not by its producer.
    ABORTED,
    /// The request aborts a committed transaction, or commits an aborted one.
    ENDED_OTHERWISE,
    /// The markers of the previous transaction are not all written yet.
    ENDING,
    /// A different Write has already used the same request id.
    OTHER_REQUEST,
    INVALID_ID,
    INVALID_TIMEOUT,
    INVALID_REQUEST,
    /// The coordinator has not heard of the partition, or it is gone.
    UNKNOWN_PARTITION,
    /// The request would exceed a limit of [TransactionConfig].
    LIMIT_REACHED,
    /// The user's share of the memory is used up, and nothing is safe to forget yet.
    SHARE_FULL,
    /// The id cannot be deleted, because its transaction is open or ending.
    IN_PROGRESS,
    /// No producer id is currently available.
    NO_PRODUCER_ID,
    /// The coordinator has not yet loaded its log or received the metadata.
    COORDINATOR_LOADING,
    /// The coordinator has too much to do at the moment.
    BUSY
}
