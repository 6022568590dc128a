package io.weirlog.coordinator.transaction;

import java.util.UUID;

/// A change as stored in the log. Each record carries the whole new value of its key, so a compacted log replays to the
/// same state.
public sealed interface TransactionRecord {
    record StateChanged(TransactionalId id, TransactionState state) implements TransactionRecord {}

    record IdRemoved(TransactionalId id) implements TransactionRecord {}

    record WriteCommitted(CommittedWrite write) implements TransactionRecord {}

    record WriteForgotten(UUID request) implements TransactionRecord {}
}
