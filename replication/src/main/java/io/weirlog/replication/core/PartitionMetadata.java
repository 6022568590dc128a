package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.SkippedEpochs;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A snapshot of one partition's metadata.
///
/// @param partitionEpoch rises with every change; a proposal must name the current value (R9)
/// @param inSync the committed in-sync set
/// @param inSyncMin the number of in-sync replicas that acks=all requires; at least 1
/// @param brokers the registrations of its replicas, as far as they are registered
/// @param skipped the epochs that count as no election
public record PartitionMetadata(
        LeaderEpoch leaderEpoch,
        long partitionEpoch,
        List<BrokerId> replicas,
        List<BrokerId> inSync,
        int inSyncMin,
        Map<BrokerId, Standing> brokers,
        SkippedEpochs skipped) {
    /// The registration state of a replica's broker.
    ///
    /// @param epoch the epoch of its registration
    /// @param mayJoin whether the broker is neither fenced nor draining
    public record Standing(BrokerEpoch epoch, boolean mayJoin) {}

    public PartitionMetadata {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
        brokers = Map.copyOf(brokers);
        Invariant.check(replicas.containsAll(inSync), "R2: in-sync replicas %s of %s", inSync, replicas);
        Invariant.check(inSyncMin >= 1, "min.insync.replicas is %s", inSyncMin);
    }

    /// Creates the metadata of a partition whose epochs have never leapt.
    public PartitionMetadata(
            LeaderEpoch leaderEpoch,
            long partitionEpoch,
            List<BrokerId> replicas,
            List<BrokerId> inSync,
            int inSyncMin,
            Map<BrokerId, Standing> brokers) {
        this(leaderEpoch, partitionEpoch, replicas, inSync, inSyncMin, brokers, SkippedEpochs.NONE);
    }

    /// Returns the number of the epoch before the current one, or -1.
    public int previousEpoch() {
        return skipped.previous(leaderEpoch);
    }

    /// Returns the broker epoch of a replica; empty if its broker is not registered.
    public Optional<BrokerEpoch> epochOf(BrokerId broker) {
        return standing(broker).map(Standing::epoch);
    }

    public Optional<Standing> standing(BrokerId broker) {
        return Optional.ofNullable(brokers.get(broker));
    }
}
