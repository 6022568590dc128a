package io.weirlog.server.coordinator;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.metadata.MetadataImage;

/// What happens to a machine.
///
/// @param <Q> what the machine can be asked
public sealed interface CoordinatorEvent<Q> {
    Moment now();

    /// All records of the log have been replayed: from now on the machine decides.
    record Loaded<Q>(Moment now) implements CoordinatorEvent<Q> {}

    /// Topics or their partition counts have changed. Comes once after `Loaded` in any case, and again and again while
    /// the machine needs newer metadata ([CoordinatorMachine#metadataIndexNeeded]).
    record TopicsChanged<Q>(Moment now, MetadataImage image) implements CoordinatorEvent<Q> {}

    /// Time has come to [CoordinatorMachine#nextTickMillis].
    record Tick<Q>(Moment now) implements CoordinatorEvent<Q> {}

    record Requested<Q>(Moment now, RequestNumber number, Q request) implements CoordinatorEvent<Q> {}
}
