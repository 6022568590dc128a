package io.weirlog.metadata.command;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import java.util.List;

/// A leader's compare-and-set request to change a partition's in-sync set. Any replica whose log has failed, leader or
/// follower, also uses it to leave the set: it sends the current set without itself.
///
/// @param leaderEpoch the leader epoch of the partition
/// @param partitionEpoch the partition epoch that the sender knows
/// @param inSync the whole set wanted, the leader included unless it leaves
public record IsrChange(TopicPartition partition, LeaderEpoch leaderEpoch, long partitionEpoch, List<Member> inSync) {
    /// @param epoch the epoch of the registration that the replica gave with its acknowledgements: it must be the
    ///     current one, or the replica has restarted since and may have lost what it acknowledged (KIP-903)
    public record Member(BrokerId id, BrokerEpoch epoch) {}

    public IsrChange {
        inSync = List.copyOf(inSync);
    }
}
