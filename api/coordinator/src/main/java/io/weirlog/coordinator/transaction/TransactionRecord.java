package io.weirlog.coordinator.transaction;

import java.util.UUID;

/// A change as it lies in the log. Each carries the whole new value of its key, and the latest per key makes the state,
/// so that a compacted log replays to the same.
public sealed interface TransactionRecord {
    record StateChanged(TransactionalId id, TransactionState state) implements TransactionRecord {}

    record IdRemoved(TransactionalId id) implements TransactionRecord {}

    record WriteCommitted(CommittedWrite write) implements TransactionRecord {}

    record WriteForgotten(UUID request) implements TransactionRecord {}
}
