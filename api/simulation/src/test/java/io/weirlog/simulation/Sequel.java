package io.weirlog.simulation;

import java.util.function.Consumer;

/// The events around the restore that follows a [SimDisaster]. A run has one of them.
@SuppressWarnings("ImmutableEnumChecker") // The stories have no state.
enum Sequel {
    OLD_CLUSTER_RETURNS(OwnerSequels::oldClusterReturns),
    OLDER_COPY(OwnerSequels::olderCopy),
    DECAYED_BACKUP(DecaySequels::decayedBackup),
    DECAYING_ARCHIVE(DecaySequels::decayingArchive),
    REPEATED_RESTORE(RestoreSequels::repeatedRestore),
    LOWERED_RETENTION(RestoreSequels::loweredRetention),
    LAGGING_RESULTS(RestoreSequels::laggingResults),
    SWITCH_OFF(RestoreSequels::switchOff),
    /// The runs with a queue have this one, and no others do.
    QUEUE(scene -> new QueueSequel(scene).play());

    final Consumer<Aftermath> story;

    Sequel(Consumer<Aftermath> story) {
        this.story = story;
    }
}
