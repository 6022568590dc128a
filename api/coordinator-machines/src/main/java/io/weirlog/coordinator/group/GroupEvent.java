package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;

/// An input of the group state machine.
public sealed interface GroupEvent {
    Moment now();

    /// All records of the log have been replayed, and this coordinator is its leader.
    record Loaded(Moment now) implements GroupEvent {}

    /// Delivers the initial or changed topics. Metadata older than those in the records are ignored.
    record TopicsChanged(Moment now, Topics topics) implements GroupEvent {}

    /// The time returned by [GroupMachine#nextTickMillis] has been reached.
    record Tick(Moment now) implements GroupEvent {}

    record Requested(Moment now, RequestNumber requestNumber, GroupRequest request) implements GroupEvent {}
}
