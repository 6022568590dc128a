package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.PartitionImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The measurements of the brokers that have answered.
public record Survey(Map<BrokerId, Report> reports) {
    public static final Survey NONE = new Survey(Map.of());

    /// @param replicas and `traffic` are empty unless details were asked for
    /// @param recentMicros the 99th percentile of append latency in the last seconds; empty if there were too few
    /// @param usualMicros the median of that percentile over the last minute
    /// @param moveBytesPerSecond the configured rate of moves; empty means no limit
    /// @param damaged the replicas that wait for a repair
    public record Report(
            List<Disk> disks,
            Map<TopicPartition, Replica> replicas,
            Map<TopicPartition, Traffic> traffic,
            OptionalLong recentMicros,
            OptionalLong usualMicros,
            OptionalLong moveBytesPerSecond,
            Set<TopicPartition> damaged) {}

    /// A data directory.
    ///
    /// @param freeBytes the free space minus `disk.reserve`
    /// @param late whether it hangs, or has missed a deadline lately
    public record Disk(String path, long totalBytes, long freeBytes, boolean cordoned, boolean failed, boolean late) {
        /// A disk sheds replicas once it exceeds the planner's fill limit by this many percentage points.
        private static final int OVERFULL_PERCENT = 5;

        boolean isOpen() {
            return !cordoned && !failed;
        }

        /// Returns the bytes until the disk is `percent` full; negative if it is fuller.
        long roomBytes(int percent) {
            return freeBytes - totalBytes / 100 * Math.max(0, 100 - percent);
        }

        boolean isOverfull(int percent) {
            return isOpen() && roomBytes(percent + OVERFULL_PERCENT) < 0;
        }
    }

    /// @param disk the path of its data directory
    public record Replica(long sizeBytes, String disk) {}

    /// The bytes per second that clients write to and read from a partition.
    public record Traffic(long written, long read) {
        public static final Traffic NONE = new Traffic(0, 0);

        Traffic plus(Traffic that) {
            return new Traffic(written + that.written, read + that.read);
        }
    }

    public Optional<Report> of(BrokerId broker) {
        return Optional.ofNullable(reports.get(broker));
    }

    /// Whether no open disk of the broker is below `percent`.
    public boolean isFull(BrokerId broker, int percent) {
        return disks(broker).stream().noneMatch(disk -> disk.isOpen() && disk.roomBytes(percent) >= 0);
    }

    List<Disk> disks(BrokerId broker) {
        return of(broker).map(Report::disks).orElseGet(List::of);
    }

    Optional<Replica> replica(BrokerId broker, TopicPartition partition) {
        return of(broker).map(report -> report.replicas().get(partition));
    }

    /// Whether the broker has the replica's log open, on a disk that responds. The survey must have details.
    boolean isOnline(BrokerId broker, TopicPartition partition) {
        return replica(broker, partition)
                .filter(replica -> disks(broker).stream()
                        .noneMatch(disk -> disk.path().equals(replica.disk()) && (disk.failed() || disk.late())))
                .isPresent();
    }

    /// Whether a replica that a move has added may have the last good copy of a damaged batch (L3). A cancel or a new
    /// target would drop it. The move's completion is safe, because an added replica validates all that it copies.
    boolean needsAddedReplicas(TopicPartition id, PartitionImage partition) {
        var byDamage = partition.settledReplicas().stream()
                .filter(reports::containsKey)
                .collect(Collectors.partitioningBy(
                        broker -> of(broker).orElseThrow().damaged().contains(id)));
        return !byDamage.getOrDefault(true, List.of()).isEmpty()
                && Collections.disjoint(byDamage.getOrDefault(false, List.of()), partition.inSyncReplicas());
    }

    /// Returns the highest value of any broker.
    public OptionalLong highest(Function<Report, OptionalLong> value) {
        return reports.values().stream()
                .flatMapToLong(report -> value.apply(report).stream())
                .max();
    }
}
