package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;

/// What happens to the machine.
public sealed interface TransactionEvent {
    Moment now();

    /// All records of the log have been replayed, and this coordinator is its leader.
    record Loaded(Moment now) implements TransactionEvent {}

    /// The first topics, or other ones. Older ones than the records know of are passed over.
    record TopicsChanged(Moment now, KnownPartitions partitions) implements TransactionEvent {}

    /// Time has come to [TransactionMachine#nextTickMillis].
    record Tick(Moment now) implements TransactionEvent {}

    record Requested(Moment now, RequestNumber number, TransactionRequest request) implements TransactionEvent {}
}
