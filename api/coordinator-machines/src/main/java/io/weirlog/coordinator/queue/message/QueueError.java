package io.weirlog.coordinator.queue.message;

/// Why a request was refused. A refused request has changed nothing.
public enum QueueError {
    /// The coordinator cannot answer yet; the caller tries again.
    COORDINATOR_LOADING,
    /// Too many requests wait; the caller tries again later.
    BUSY,
    INVALID_REQUEST,
    QUEUE_NOT_FOUND,
    QUEUE_EXISTS,
    /// The user's share of the coordinator's memory is used up.
    MEMORY_EXHAUSTED,
    /// A receipt is no longer valid, so its transaction must abort.
    STALE_RECEIPT,
    /// Another transaction holds a receipt's record; the caller tries again when that has ended.
    RECEIPT_PENDING,
    TRANSACTION_ENDED
}
