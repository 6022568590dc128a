package io.weirlog.replication.trash;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.DeletedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Relates the trash to this broker's replicas of the copies that restores fill (ADR 105). It decides on which disk a
/// copy lies, and which segments the copy has made needless. Thread-safe.
public final class Copies {
    private final Function<TopicPartition, PartitionItems> items;
    private final Supplier<List<TrashFolder>> online;
    private final Predicate<Path> cordoned;
    /// The room of each data directory when a restore last asked. A new replica is placed without asking a disk.
    private final Map<Path, Long> measured = new ConcurrentHashMap<>();

    private volatile Known known = new Known(Map.of(), Map.of());
    private volatile Function<TopicPartition, Optional<Replica>> replicas = _ -> Optional.empty();
    private volatile ToLongFunction<Path> roomBytes = _ -> Long.MAX_VALUE;

    /// What one version of the metadata says. Both maps have the source's id as their key.
    ///
    /// @param deletedCopies the unfinished copies that are in the trash themselves
    public record Known(Map<TopicId, Restore> restores, Map<TopicId, List<TopicId>> deletedCopies) {}

    /// @param replacesSource whether the copy lacks no record, so that its source may be freed
    public record Restore(TopicId copy, boolean replacesSource) {}

    /// An open log of this broker.
    ///
    /// @param folder its data directory
    public record Replica(Path folder, long highWatermark, long syncedOffset) {}

    /// A file that is needless once the copy has the offsets before `end`.
    record Freeable(TrashItem.Segment segment, long end) {}

    Copies(
            Function<TopicPartition, PartitionItems> items,
            Supplier<List<TrashFolder>> online,
            Predicate<Path> cordoned) {
        this.items = items;
        this.online = online;
        this.cordoned = cordoned;
    }

    /// Call it with each version of the metadata, before the partitions get that version.
    public void follow(Known next) {
        known = next;
    }

    /// @param open must not block
    public void useReplicas(Function<TopicPartition, Optional<Replica>> open) {
        replicas = open;
    }

    /// @param room returns the bytes that the disk of a data directory can take before its trash is evicted
    public void useRoom(ToLongFunction<Path> room) {
        roomBytes = room;
    }

    public boolean isRestoring() {
        return !known.restores().isEmpty();
    }

    /// Returns the data directory for a new replica, if that is a restore's copy. It does not wait for a disk.
    public Optional<Path> folderOfCopy(TopicPartition copy) {
        return known.restores().entrySet().stream()
                .filter(restore -> restore.getValue().copy().equals(copy.topicId()))
                .findFirst()
                .flatMap(restore -> folderFor(new TopicPartition(restore.getKey(), copy.partition()))
                        .or(this::roomiestFolder));
    }

    /// A copy gains room from its source only on the same disk.
    Optional<Path> folderFor(TopicPartition source) {
        return replicaOfCopy(source)
                .map(Replica::folder)
                .or(() -> items
                        .apply(source)
                        .only(TrashItem.Segment.class)
                        .collect(Collectors.groupingBy(TrashItem::folder, Collectors.summingLong(TrashFolder::bytesOf)))
                        .entrySet()
                        .stream()
                        .filter(held -> !cordoned.test(held.getKey()))
                        .max(Map.Entry.<Path, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                        .map(Map.Entry::getKey));
    }

    /// Returns the data directory for a copy of which this broker has no segment.
    Optional<Path> roomiestFolder() {
        return online.get().stream()
                .map(TrashFolder::root)
                .max(Comparator.comparing((Path root) -> !cordoned.test(root))
                        .thenComparingLong(root -> measured.getOrDefault(root, 0L)));
    }

    /// Waits for the disk.
    long roomBytes(Path root) {
        var bytes = roomBytes.applyAsLong(root);
        measured.put(root, bytes);
        return bytes;
    }

    Optional<Replica> replicaOfCopy(TopicPartition source) {
        return Optional.ofNullable(known.restores().get(source.topicId()))
                .flatMap(restore -> replicas.apply(new TopicPartition(restore.copy(), source.partition())));
    }

    /// Returns the segments in a data directory whose records this broker's copy has committed and synced.
    List<TrashItem.Segment> copiedIn(Path root) {
        var restores = known.restores();
        if (restores.isEmpty()) {
            return List.of();
        }
        return online.get().stream()
                .flatMap(folder -> folder.partitions().stream())
                .filter(id -> Optional.ofNullable(restores.get(id.topicId()))
                        .filter(Restore::replacesSource)
                        .isPresent())
                .distinct()
                .flatMap(id -> replicaOfCopy(id).stream()
                        .flatMap(copy -> freeable(id)
                                .filter(one -> one.end() <= Math.min(copy.highWatermark(), copy.syncedOffset()))))
                .map(Freeable::segment)
                .filter(segment -> segment.folder().equals(root))
                .toList();
    }

    /// Returns the segments of a partition, and those of its deleted copies. A deleted copy that begins before the
    /// source has records that have expired there. A new copy lacks those, so it does not replace the old one.
    Stream<Freeable> freeable(TopicPartition source) {
        var own = items.apply(source);
        var start = Stream.concat(
                        own.ranges().stream().map(TrashItem.Range::start),
                        extent(own).map(DeletedLog.Extent::start).stream())
                .min(Long::compare)
                .orElse(Long.MAX_VALUE);
        var copies = known.deletedCopies().getOrDefault(source.topicId(), List.of()).stream()
                .map(copy -> items.apply(new TopicPartition(copy, source.partition())))
                .filter(copy ->
                        extent(copy).filter(extent -> extent.start() >= start).isPresent());
        return Stream.concat(Stream.of(own), copies).flatMap(Copies::freeable);
    }

    private static Stream<Freeable> freeable(PartitionItems items) {
        var logEnd = extent(items).map(DeletedLog.Extent::soundEnd).orElse(Long.MAX_VALUE);
        return items.segments().stream()
                .filter(segment -> segment.batches().sizeBytes() > 0)
                .map(segment -> new Freeable(
                        segment, Math.min(segment.batches().endOffset(), segment.isInLog() ? logEnd : Long.MAX_VALUE)))
                .filter(one -> one.segment().batches().baseOffset() < one.end());
    }

    /// An unreadable log frees nothing. [Holdings] reports it.
    private static Optional<DeletedLog.Extent> extent(PartitionItems items) {
        try {
            var log = items.log();
            return log.isEmpty()
                    ? Optional.empty()
                    : Optional.of(log.get().log().extent());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
