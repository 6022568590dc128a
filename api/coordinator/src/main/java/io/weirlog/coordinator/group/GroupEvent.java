package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;

/// What happens to the machine.
public sealed interface GroupEvent {
    Moment now();

    /// All records of the log have been replayed, and this coordinator is its leader. All members count as heard of
    /// now.
    record Loaded(Moment now) implements GroupEvent {}

    /// The first topics, or other ones. Older ones than the records know of are passed over.
    record TopicsChanged(Moment now, Topics topics) implements GroupEvent {}

    /// Time has come to [GroupMachine#nextTickMillis].
    record Tick(Moment now) implements GroupEvent {}

    record Requested(Moment now, RequestNumber requestNumber, GroupRequest request) implements GroupEvent {}
}
