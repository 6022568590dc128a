package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.RebalanceState;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/// The state of a rebalance.
///
/// @param id increases with each rebalance
/// @param trigger why `balance.auto` has started it; empty if an operator has
/// @param left the remaining work, which includes the full size of the moves in flight
/// @param slowedBytesPerSecond each broker's reassignment throttle, while it is lowered to protect client latency
/// @param note why it waits, was planned again or has failed; may be empty
public record RebalanceStatus(
        long id,
        RebalanceState state,
        List<BrokerId> removed,
        String trigger,
        Instant startTime,
        RebalancePlan.Work done,
        RebalancePlan.Work left,
        OptionalLong slowedBytesPerSecond,
        String note,
        List<ReplicaMove> inFlight) {
    public RebalanceStatus {
        removed = List.copyOf(removed);
        inFlight = List.copyOf(inFlight);
    }

    /// Returns whether the rebalance is running or paused.
    public boolean isActive() {
        return state == RebalanceState.REBALANCE_STATE_RUNNING || state == RebalanceState.REBALANCE_STATE_PAUSED;
    }
}
