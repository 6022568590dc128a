package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.time.Duration;
import java.util.List;

/// The moves that a rebalance would make now.
///
/// @param moves the largest 1,000 moves between brokers
/// @param betweenBrokers the partitions that get other replicas or another leader
/// @param betweenDisks the replicas that go to another disk of their broker
/// @param minDuration the least time that `reassignment.bytes.per.second` allows
/// @param skippedPartitions the partitions that stay, because they are being moved already or lack a leader or an
///     in-sync replica
public record RebalancePlan(
        List<Broker> brokers,
        List<ReplicaMove> moves,
        Work betweenBrokers,
        Work betweenDisks,
        Duration minDuration,
        int skippedPartitions,
        Spread before,
        Spread after) {
    public RebalancePlan {
        brokers = List.copyOf(brokers);
        moves = List.copyOf(moves);
    }

    /// A number of moves, and the bytes that they copy.
    public record Work(long moves, long bytes) {}

    /// @param role `open` (takes replicas), `full` (open, but above `balance.disk.percent`),
    ///     `closed` (cordoned, or with a failed disk), `away` or `leaving`
    public record Broker(BrokerId id, String role, Share before, Share after) {}

    /// @param trafficBytesPerSecond the writes to the broker's replicas, plus what it sends to readers and followers
    public record Share(int replicas, int leaders, long sizeBytes, long trafficBytesPerSecond) {}

    /// The largest relative deviation from the mean, for each kind of load, among the brokers that accept replicas.
    public record Spread(double replicas, double leaders, double size, double traffic) {}

    public boolean isEmpty() {
        return betweenBrokers.moves() == 0 && betweenDisks.moves() == 0;
    }
}
