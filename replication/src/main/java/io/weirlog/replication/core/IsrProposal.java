package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import java.util.List;

/// A leader's request to the controller for a new in-sync set, conditional on the leader and partition epochs.
///
/// @param number identifies the proposal within this leader. A retry has the same number, and must reach the controller
///     under the same request id so that all copies get the same answer (R9)
public record IsrProposal(long number, LeaderEpoch leaderEpoch, long partitionEpoch, List<Member> inSync) {
    /// @param epoch the broker epoch under which the replica has acknowledged
    public record Member(BrokerId id, BrokerEpoch epoch) {}

    public IsrProposal {
        inSync = List.copyOf(inSync);
    }

    List<BrokerId> ids() {
        return inSync.stream().map(Member::id).toList();
    }
}
