package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.RebalanceImage.Move;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// The planner's result.
public sealed interface BalancePlan {
    record Refused(String message) implements BalancePlan {}

    /// @param moves at most one for each partition
    record Planned(List<Move> moves, List<DiskMove> diskMoves, List<Outcome> brokers) implements BalancePlan {
        /// Returns the largest relative deviation from the mean, among the brokers that accept replicas.
        public double spread(Function<Outcome, Share> when, ToLongFunction<Share> value) {
            var all = brokers.stream()
                    .filter(broker -> broker.role() == ClusterLoad.Role.OPEN)
                    .map(when)
                    .mapToLong(value)
                    .summaryStatistics();
            double mean = all.getAverage();
            return mean == 0 ? 0 : Math.max(all.getMax() - mean, mean - all.getMin()) / mean;
        }
    }

    /// A replica goes to another data directory of its broker.
    record DiskMove(BrokerId broker, TopicPartition partition, String from, String to, long sizeBytes) {}

    record Outcome(BrokerId broker, ClusterLoad.Role role, Share before, Share after) {}

    /// @param trafficBytesPerSecond the writes to the broker's replicas, plus what it sends to readers and followers
    record Share(int replicas, int leaders, long sizeBytes, long trafficBytesPerSecond) {
        static final Share NONE = new Share(0, 0, 0, 0);

        Share plus(ClusterLoad.Partition partition, boolean leads) {

            return new Share(
                    replicas + 1,
                    leaders + (leads ? 1 : 0),
                    sizeBytes + partition.sizeBytes(),
                    trafficBytesPerSecond
                            + partition.traffic().written()
                            + (leads ? partition.sentBytesPerSecond() : 0));
        }
    }
}
