package io.weirlog.simulation;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Tells the brokers how much space their disks have, and makes them small for a restore from the trash.
///
/// On a small disk only the restore's copies take room, and only files that leave the trash give room back. So no other
/// writer is to blame for an eviction.
final class SimSmallDisks {
    static final long LARGE_BYTES = 1L << 40;

    /// The blocks of a log's directory and small files.
    private static final long LOG_BYTES = 32 << 10;

    private final ClusterSim cluster;
    /// The segments that each trash has had since the disks became small, with their sizes.
    private final Map<Folder, Map<Path, Long>> everTrashed = new HashMap<>();

    private final Map<Integer, LongSupplier> reported = new HashMap<>();
    private Optional<Space> space = Optional.empty();

    private record Folder(int node, Path path) {}

    private interface Space {
        /// Returns the bytes that can be written before the broker evicts.
        long room(SimLife life, Path folder, Map<Path, Long> trashed, Map<Path, Long> gone);
    }

    SimSmallDisks(ClusterSim cluster) {
        this.cluster = cluster;
    }

    /// Leaves each disk the room for one log, and for this many bytes of the copies' batches.
    void shrink(long roomBytes, Supplier<List<TopicImage>> copies) {
        space = Optional.of(
                (life, folder, _, gone) -> LOG_BYTES + roomBytes + sum(gone) - bytesOf(copies.get(), life, folder));
    }

    /// Lets each disk lack room until it has evicted a segment of the topic, unless that is its only one.
    void evictFirstSegment(TopicId topic) {
        space = Optional.of((_, _, trashed, gone) -> count(gone, topic) == 0 && count(trashed, topic) > 1 ? -1 : 0);
    }

    void enlarge() {
        space = Optional.empty();
        everTrashed.clear();
    }

    /// Lets a test decide how many bytes a node's disk has free.
    void report(int node, LongSupplier bytes) {
        reported.put(node, bytes);
    }

    long usableBytes(SimLife life, Path folder) {
        if (space.isEmpty()) {
            return reported.getOrDefault(life.number(), () -> LARGE_BYTES).getAsLong();
        }
        var trashed = segments(life.disk(), folder.resolve("trash"));
        var ever = everTrashed.computeIfAbsent(new Folder(life.number(), folder), _ -> new TreeMap<>());
        ever.putAll(trashed);
        var gone = new TreeMap<>(ever);
        gone.keySet().removeAll(trashed.keySet());
        // The broker evicts while less than twice its reserve is free.
        var reserveBytes = SimConfigs.of(life.number(), cluster.plan).logs().diskReserveBytes();
        return 2 * reserveBytes + space.get().room(life, folder, trashed, gone);
    }

    private static long count(Map<Path, Long> segments, TopicId topic) {
        return segments.keySet().stream()
                .filter(file -> file.toString().contains(topic.value().toString()))
                .count();
    }

    private static long bytesOf(List<TopicImage> topics, SimLife life, Path folder) {
        return topics.stream()
                .flatMap(topic -> life.view(new TopicPartition(topic.id(), 0)).flatMap(PartitionView::openLog).stream())
                .filter(log -> log.directory().startsWith(folder))
                .mapToLong(log -> LOG_BYTES + sum(segments(life.disk(), log.directory())))
                .sum();
    }

    private static long sum(Map<Path, Long> sizes) {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    /// Returns the files with batches below a directory, and their sizes.
    private static Map<Path, Long> segments(FaultyStorage disk, Path directory) {
        var sizes = disk.sizesBelow(directory);
        sizes.entrySet()
                .removeIf(file ->
                        file.getValue() == 0 || !hasBatches(file.getKey().toString()));
        return sizes;
    }

    private static boolean hasBatches(String file) {
        return file.endsWith(".log") || file.endsWith(".segment");
    }
}
