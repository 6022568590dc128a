package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import java.util.Set;

/// Classifies a partition's replicas by the data that they may have lost in a restart or failure.
///
/// @param doubtful the replicas that stopped uncleanly and may have lost acknowledged records, unless the topic has
///     `durability=fsync`
/// @param incomplete the replicas whose log may have been on a lost disk
/// @param logless the replicas without a usable log, which never count as complete
/// @param renewed the replicas that must not keep leading in the same epoch. A restarted leader may have served records
///     that it no longer has (R1)
record Losses(Set<BrokerId> doubtful, Set<BrokerId> incomplete, Set<BrokerId> logless, Set<BrokerId> renewed) {
    static final Losses NONE = new Losses(Set.of(), Set.of(), Set.of(), Set.of());

    static Losses ofNewLife(BrokerId broker, PreviousShutdown end) {
        var one = Set.of(broker);
        return switch (end) {
            case CLEAN -> new Losses(Set.of(), Set.of(), Set.of(), one);
            case UNCLEAN -> new Losses(one, Set.of(), Set.of(), one);
            case PARTLY_WIPED -> new Losses(Set.of(), one, Set.of(), one);
            case WIPED -> new Losses(Set.of(), Set.of(), one, one);
        };
    }

    /// The broker's log of one partition has failed.
    static Losses ofFailedLog(BrokerId broker) {
        return new Losses(Set.of(), Set.of(), Set.of(broker), Set.of());
    }

    /// Ends the epoch of these leaders without loss of data. They may be elected again.
    static Losses ofLeadership(Set<BrokerId> leaders) {
        return new Losses(Set.of(), Set.of(), Set.of(), leaders);
    }
}
