package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.balance.BalancePlan.DiskMove;
import io.weirlog.metadata.image.RebalanceImage.Move;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/// Spreads each broker's bytes over its open disks, in proportion to the space that each has for logs.
final class DiskPlanner {
    private static final double TOLERANCE = 0.05;
    private static final long TOLERANCE_BYTES_MIN = 64 * 1024;

    private record Log(TopicPartition partition, long sizeBytes) {}

    private static final class Directory {
        final String path;
        final List<Log> logs = new ArrayList<>();
        long sizeBytes;
        long roomBytes;
        long targetBytes;

        Directory(String path, long roomBytes) {
            this.path = path;
            this.roomBytes = roomBytes;
        }

        void add(long bytes) {
            sizeBytes += bytes;
            roomBytes -= bytes;
        }

        long capacityBytes() {
            return Math.max(0, sizeBytes + roomBytes);
        }

        long surplusBytes() {
            return sizeBytes - targetBytes;
        }

        boolean isEven() {
            return Math.abs(surplusBytes()) <= Math.max(TOLERANCE_BYTES_MIN, (long) (TOLERANCE * targetBytes));
        }
    }

    private DiskPlanner() {}

    /// @param moves the moves between brokers, which come first
    static List<DiskMove> plan(ClusterLoad load, List<Move> moves) {
        var fixed = load.partitions().stream()
                .filter(partition -> !partition.movable())
                .map(ClusterLoad.Partition::id)
                .collect(Collectors.toSet());
        var planned = new ArrayList<DiskMove>();
        for (var broker : load.brokers()) {
            if (broker.role() == ClusterLoad.Role.OPEN
                    && broker.disks().stream().filter(Survey.Disk::isOpen).count() > 1) {
                var directories = after(moves, broker, load.diskPercent());
                directories.forEach(directory -> directory.logs.removeIf(log -> fixed.contains(log.partition())));
                level(broker.id(), directories, planned);
            }
        }
        return planned;
    }

    /// Returns the broker's disks after the moves. A new replica goes to the disk with most room, as in [MoveQueue].
    private static List<Directory> after(List<Move> moves, ClusterLoad.Broker broker, int diskPercent) {
        var directories = new LinkedHashMap<String, Directory>();
        broker.disks().stream()
                .filter(Survey.Disk::isOpen)
                .forEach(disk -> directories.put(disk.path(), new Directory(disk.path(), disk.roomBytes(diskPercent))));
        var leaving = new HashSet<TopicPartition>();
        for (var move : moves) {
            boolean has = move.from().contains(broker.id());
            boolean gets = move.to().contains(broker.id());
            if (has && !gets) {
                leaving.add(move.partition());
            } else if (gets && !has) {
                Collections.max(directories.values(), Comparator.comparingLong(one -> one.roomBytes))
                        .add(move.sizeBytes());
            }
        }
        broker.replicas().forEach((id, replica) -> {
            var directory = directories.get(replica.disk());
            if (directory != null && leaving.contains(id)) {
                directory.roomBytes += replica.sizeBytes();
            } else if (directory != null) {
                directory.sizeBytes += replica.sizeBytes();
                directory.logs.add(new Log(id, replica.sizeBytes()));
            }
        });
        return List.copyOf(directories.values());
    }

    private static void level(BrokerId broker, List<Directory> directories, List<DiskMove> planned) {
        double fill = (double)
                        directories.stream().mapToLong(one -> one.sizeBytes).sum()
                / Math.max(
                        1,
                        directories.stream().mapToLong(Directory::capacityBytes).sum());
        directories.forEach(one -> one.targetBytes = (long) (fill * one.capacityBytes()));
        var bySurplus = Comparator.comparingLong(Directory::surplusBytes);
        for (var from : directories.stream().sorted(bySurplus.reversed()).toList()) {
            from.logs.sort(Comparator.comparingLong(Log::sizeBytes).reversed().thenComparing(Log::partition));
            for (var log : from.logs) {
                var to = Collections.min(directories, bySurplus);
                long bytes = log.sizeBytes();
                // A move must bring both disks clearly nearer to their target sizes.
                boolean helps = bytes > 0 && bytes <= Math.min(from.surplusBytes(), -to.surplusBytes()) / 2 * 3;
                if (helps && bytes <= to.roomBytes && !(from.isEven() && to.isEven())) {
                    from.add(-bytes);
                    to.add(bytes);
                    planned.add(new DiskMove(broker, log.partition(), from.path, to.path, bytes));
                }
            }
        }
    }
}
