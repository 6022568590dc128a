package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;

/// An input of the transaction state machine.
public sealed interface TransactionEvent {
    Moment now();

    /// All records of the log have been replayed, and this coordinator is its leader.
    record Loaded(Moment now) implements TransactionEvent {}

    /// Delivers the initial or changed partitions. Metadata older than those in the records are ignored.
    record TopicsChanged(Moment now, KnownPartitions partitions) implements TransactionEvent {}

    /// The time returned by [TransactionMachine#nextTickMillis] has been reached.
    record Tick(Moment now) implements TransactionEvent {}

    record Requested(Moment now, RequestNumber number, TransactionRequest request) implements TransactionEvent {}
}
