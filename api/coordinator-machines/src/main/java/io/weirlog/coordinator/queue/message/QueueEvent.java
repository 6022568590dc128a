package io.weirlog.coordinator.queue.message;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.group.Topics;

/// The inputs of a `QueueMachine`.
public sealed interface QueueEvent {
    Moment now();

    /// All records of the log have been replayed, and this coordinator is its leader.
    record Loaded(Moment now) implements QueueEvent {}

    /// Delivers the cluster's topics. Metadata older than those in the machine's records are ignored.
    record TopicsChanged(Moment now, Topics topics) implements QueueEvent {}

    /// The time of `QueueMachine.nextTickMillis` has come.
    record Tick(Moment now) implements QueueEvent {}

    record Requested(Moment now, RequestNumber number, QueueRequest request) implements QueueEvent {}
}
