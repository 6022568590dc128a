package io.weirlog.server.coordinator;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.metadata.MetadataImage;

/// An input to a coordinator's state machine.
///
/// @param <Q> the request type
public sealed interface CoordinatorEvent<Q> {
    Moment now();

    /// All records of the log have been replayed: from now on the machine decides.
    record Loaded<Q>(Moment now) implements CoordinatorEvent<Q> {}

    /// Topics or their partition counts have changed. This event always follows `Loaded`, and is repeated while the
    /// machine needs newer metadata ([CoordinatorMachine#metadataIndexNeeded]).
    record TopicsChanged<Q>(Moment now, MetadataImage image) implements CoordinatorEvent<Q> {}

    /// The time of [CoordinatorMachine#nextTickMillis] has been reached.
    record Tick<Q>(Moment now) implements CoordinatorEvent<Q> {}

    record Requested<Q>(Moment now, RequestNumber number, Q request) implements CoordinatorEvent<Q> {}
}
