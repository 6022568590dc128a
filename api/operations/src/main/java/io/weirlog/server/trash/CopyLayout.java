package io.weirlog.server.trash;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.FreeableSegment;
import io.weirlog.internal.v1.Holding;
import io.weirlog.metadata.image.BrokerImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/// Places the copy of a restore, and decides whether it fits without an eviction (ADR 105). Pure.
///
/// The copy goes to the source's brokers, because each can free the segments that its own copy has passed. To find the
/// most room that a disk ever needs, the check replays the copy: one partition after another, segment by segment.
///
/// @param positions gives the log end of each partition of the copy
public record CopyLayout(TrashedTopic source, int partitions, int replicationFactor, IntToLongFunction positions) {
    /// About the small files of a log.
    private static final long LOG_BYTES = 32 << 10;

    /// The indexes take less than a byte for this many bytes of batches.
    private static final int BYTES_PER_INDEX_BYTE = 100;

    /// @param replicas by partition, the preferred leader first; empty if no broker can take a replica
    /// @param shortage present if the copy does not fit
    public record Result(List<List<BrokerId>> replicas, Optional<Shortage> shortage) {}

    /// @param segmentBytes the largest segment that must be copied before the disk can free it, and its partition
    public record Shortage(BrokerId broker, long neededBytes, long roomBytes, long segmentBytes, int partition) {
        public String describe() {
            return "broker %s lacks the room for the copy: it needs %s bytes, and has %s beside the trash%s"
                    .formatted(
                            broker,
                            neededBytes,
                            Math.max(0, roomBytes),
                            segmentBytes > Math.max(0, roomBytes)
                                    ? ", while one segment of partition %s has %s bytes"
                                            .formatted(partition, segmentBytes)
                                    : "");
        }
    }

    /// Tries the source's brokers, and then replaces those without room. An unfinished copy stays where it is.
    ///
    /// @param frees whether the brokers may free the segments that the copy has passed
    public Result place(boolean frees) {
        var full = new HashSet<BrokerId>();
        var first = attempt(full, frees);
        var result = first;
        while (result.shortage().isPresent()
                && source.target().isEmpty()
                && full.add(result.shortage().get().broker())) {
            result = attempt(full, frees);
        }
        return result.shortage().isEmpty() ? result : first;
    }

    private Result attempt(Set<BrokerId> full, boolean frees) {
        var counts = new HashMap<BrokerId, Integer>();
        var replicas = new ArrayList<List<BrokerId>>();
        for (int number = 0; number < partitions; number++) {
            var target = source.target();
            var chosen = target.isPresent()
                    ? target.get().partitions().get(number).replicas()
                    : choose(source.topic().partitions().get(number).replicas(), full, counts);
            if (chosen.isEmpty()) {
                return new Result(List.of(), Optional.empty());
            }
            replicas.add(chosen);
        }
        return new Result(replicas, shortage(replicas, frees));
    }

    /// A broker that is away is chosen only if the others are too few, as for any new topic.
    private List<BrokerId> choose(List<BrokerId> former, Set<BrokerId> full, Map<BrokerId, Integer> counts) {
        var chosen = new ArrayList<BrokerImage>();
        var order = Comparator.comparing(
                        (BrokerImage one) -> !source.image().state().acceptsReplicas(one.id()))
                .thenComparing(one -> full.contains(one.id()))
                .thenComparing(one -> !source.holdings().rooms().containsKey(one.id()))
                .thenComparingInt(one -> former.contains(one.id()) ? former.indexOf(one.id()) : former.size())
                .thenComparing(
                        one -> chosen.stream().anyMatch(other -> other.rack().equals(one.rack())))
                .thenComparingInt(one -> counts.getOrDefault(one.id(), 0));
        for (int i = 0; i < replicationFactor; i++) {
            source.image().brokers().stream()
                    .filter(one -> !one.isCordoned() && !chosen.contains(one))
                    .min(order)
                    .ifPresent(chosen::add);
        }
        chosen.forEach(one -> counts.merge(one.id(), 1, Integer::sum));
        return chosen.stream().map(BrokerImage::id).toList();
    }

    /// Returns the first disk that is too small for the copy on these replicas.
    public Optional<Shortage> shortage(List<List<BrokerId>> replicas, boolean frees) {
        return source.holdings().rooms().entrySet().stream()
                .sorted(Comparator.comparingInt(room -> room.getKey().value()))
                .flatMap(room -> {
                    var broker = room.getKey();
                    var disks = new HashMap<Integer, Disk>();
                    IntStream.range(0, replicas.size())
                            .filter(number -> replicas.get(number).contains(broker))
                            .forEach(number -> {
                                var held = source.holdings()
                                        .of(new TopicPartition(source.topic().id(), number))
                                        .getOrDefault(broker, Holding.getDefaultInstance());
                                int disk = held.hasCopyDisk()
                                        ? held.getCopyDisk()
                                        : room.getValue().spareDisk();
                                disks.computeIfAbsent(
                                                disk,
                                                _ -> new Disk(room.getValue().bytesOn(disk)))
                                        .copy(number, frees ? held.getSegmentsList() : List.of());
                            });
                    return disks.values().stream().flatMap(disk -> disk.shortage(broker).stream());
                })
                .findFirst();
    }

    /// The bytes that the copy has taken from one disk, less those that it has freed there.
    private final class Disk {
        private final long roomBytes;
        /// The segments that an earlier attempt has copied can be freed at once.
        private long copiedBytes;

        private long takenBytes;
        private long peakBytes;
        private long segmentBytes;
        private int segmentPartition;

        Disk(long roomBytes) {
            this.roomBytes = roomBytes;
        }

        /// @param segments in the order of their ends
        void copy(int number, List<FreeableSegment> segments) {
            var partition = source.partitions().get(number);
            long position = positions.applyAsLong(number);
            long at = position;
            // A partition without records still gets a batch, which moves its offsets.
            take(at == 0 && partition.end() > 0 ? LOG_BYTES : 0);
            for (var segment : segments) {
                long start = segment.getStartOffset();
                long end = segment.getEndOffset();
                if (end <= position) {
                    copiedBytes += segment.getSizeBytes();
                } else if (end <= partition.end()) {
                    long from = Math.max(Math.max(at, start), partition.start());
                    long bytes = Math.round((double) segment.getSizeBytes() * Math.max(0, end - from) / (end - start));
                    take(partition.bytesBetween(at, start) + bytes);
                    takenBytes -= segment.getSizeBytes();
                    at = Math.max(at, end);
                    if (bytes > segmentBytes) {
                        segmentBytes = bytes;
                        segmentPartition = number;
                    }
                }
            }
            take(partition.bytesFrom(at));
        }

        private void take(long bytes) {
            takenBytes += bytes + bytes / BYTES_PER_INDEX_BYTE;
            peakBytes = Math.max(peakBytes, takenBytes);
        }

        Optional<Shortage> shortage(BrokerId broker) {
            return peakBytes == 0 || peakBytes - copiedBytes <= roomBytes
                    ? Optional.empty()
                    : Optional.of(
                            new Shortage(broker, peakBytes, roomBytes + copiedBytes, segmentBytes, segmentPartition));
        }
    }
}
