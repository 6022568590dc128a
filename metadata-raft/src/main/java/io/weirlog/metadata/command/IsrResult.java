package io.weirlog.metadata.command;

import io.weirlog.common.LeaderEpoch;

/// The result of one [IsrChange].
public sealed interface IsrResult {
    /// The in-sync set is the one wanted.
    ///
    /// @param leaderEpoch rises if a draining leader has handed over to a replica that joined
    record Altered(LeaderEpoch leaderEpoch, long partitionEpoch) implements IsrResult {}

    /// Nothing was changed. The leader must catch up with the metadata and decide again.
    record Refused(Reason reason) implements IsrResult {}

    /// Why an in-sync set was not changed.
    enum Reason {
        UNKNOWN_PARTITION,
        NOT_LEADER,
        STALE_LEADER_EPOCH,
        STALE_PARTITION_EPOCH,
        /// The set has a duplicate or a broker that is not a replica. Or the sender is leaving the set, and either
        /// removes other members too or leaves it empty.
        INVALID_IN_SYNC_SET,
        /// A member is fenced or has restarted, or a joining member is draining (R8).
        INELIGIBLE_REPLICA
    }
}
