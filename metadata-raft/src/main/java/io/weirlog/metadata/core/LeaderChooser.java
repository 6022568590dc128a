package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.BrokerLists;
import java.util.List;
import java.util.Optional;

/// Chooses a partition's leader among candidate replicas.
final class LeaderChooser {
    private LeaderChooser() {}

    /// Returns the first live candidate that is not draining, or else the first live one. Empty if none is live.
    ///
    /// @param candidates in the order of preference
    static Optional<BrokerId> choose(MetadataState state, List<BrokerId> candidates) {
        return BrokerLists.first(candidates, state::isServing).or(() -> BrokerLists.first(candidates, state::isLive));
    }

    /// Chooses the leader among the live in-sync replicas, which are certain to hold all acknowledged records (R2). The
    /// current leader stays, unless it is draining and another can take over.
    ///
    /// @param candidates the live in-sync replicas, at least one, in the order of preference
    /// @param current the current leader, if it may stay
    static Optional<BrokerId> chooseInSync(MetadataState state, List<BrokerId> candidates, Optional<BrokerId> current) {
        return current.filter(state::isServing)
                .or(() -> BrokerLists.first(candidates, state::isServing))
                .or(() -> current)
                .or(() -> choose(state, candidates));
    }
}
