package io.weirlog.replication.trash;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.DeletedLog;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.log.TrashReader;
import io.weirlog.log.TrashedSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists and reads the records that this broker can bring back. Each method may wait for the disks.
public final class Holdings {
    private static final Logger LOG = LoggerFactory.getLogger(Holdings.class);

    /// A time index has no entry for a segment's first batches, and a segment that stays may have later records.
    private static final int TIMED_BATCHES_MAX = 64;

    private final Trash trash;
    private final Function<TopicPartition, Optional<PartitionLog>> logs;

    /// @param ranges ascending and disjoint
    /// @param replica present if the broker had a replica when the topic was deleted
    public record Holding(TopicPartition id, List<Range> ranges, Optional<Replica> replica) {}

    /// @param sizeBytes an estimate, in which the records of a segment count as equally large
    /// @param oldestSegmentMillis the lowest of its segments' latest timestamps
    public record Range(
            long start,
            long end,
            long sizeBytes,
            long sinceMillis,
            long untilMillis,
            OptionalLong oldestSegmentMillis,
            boolean isRoutine) {}

    /// @param isFinal whether no replica can have had a higher watermark
    public record Replica(DeletedLog.Extent extent, long highWatermark, boolean isFinal) {}

    /// @param logs gives the open log of a partition
    public Holdings(Trash trash, Function<TopicPartition, Optional<PartitionLog>> logs) {
        this.trash = trash;
        this.logs = logs;
    }

    /// Returns the partitions of which the trash may hold something.
    public SortedSet<TopicPartition> partitions() {
        var ids = new TreeSet<TopicPartition>();
        trash.online().forEach(folder -> ids.addAll(folder.partitions()));
        return ids;
    }

    /// Returns empty if the trash holds nothing of the partition.
    public Optional<Holding> of(TopicPartition id) {
        var contents = new Contents(id);
        var ranges = contents.spans().stream().map(contents::measure).toList();
        return ranges.isEmpty() && contents.replica.isEmpty()
                ? Optional.empty()
                : Optional.of(new Holding(id, ranges, contents.replica));
    }

    /// See [TrashReader#read]. The read ends early where the held offsets do.
    ///
    /// @param committedEnd in a deleted topic, the end of the markers that count
    /// @throws TrashReader.NotHeldException if the trash lacks `from`, or the marker of a transaction
    public TrashReader.Batches read(TopicPartition id, long from, long end, int bytesMax, OptionalLong committedEnd)
            throws IOException {
        return read(id, from, end, bytesMax, committedEnd, Set.of());
    }

    /// @param committed the producers whose transaction has no marker before `committedEnd`, but is committed
    public TrashReader.Batches read(
            TopicPartition id, long from, long end, int bytesMax, OptionalLong committedEnd, Set<Long> committed)
            throws IOException {
        var contents = new Contents(id);
        var heldEnd = contents.spans().stream()
                .filter(span -> span.start() <= from && from < span.end())
                .findFirst()
                .orElseThrow(() -> new TrashReader.NotHeldException("the trash lacks offset " + from + " of " + id))
                .end();
        trash.reads().put(id, new Trash.Read(from, trash.clock().nanoTime()));
        return contents.reader(committedEnd).read(from, Math.min(end, heldEnd), bytesMax, committed);
    }

    /// See [DeletedLog#unendedAt].
    ///
    /// @throws TrashReader.NotHeldException if the trash lacks the deleted topic's log
    public List<ProducerTable.Entry> unended(TopicPartition id, long committedEnd) throws IOException {
        return trash.items(id)
                .log()
                .orElseThrow(() -> new TrashReader.NotHeldException("the trash lacks the log of " + id))
                .log()
                .unendedAt(committedEnd);
    }

    private record Span(long start, long end, long sinceMillis, long untilMillis, boolean isRoutine) {
        Span part(long from, long to) {
            return new Span(Math.max(start, from), Math.min(end, to), sinceMillis, untilMillis, isRoutine);
        }
    }

    /// One partition's items and open log at one moment.
    private final class Contents {
        private final TrashPolicy policy = trash.policy();
        private final long erasedEnd;
        private final Optional<ArchiveHead> archived;
        private final Optional<PartitionLog> live;
        private final PartitionItems items;
        private final Optional<Replica> replica;
        private final List<TrashedSegment> kept;
        /// The kept segments, and then the front of the live log.
        private final List<TrashedSegment> files = new ArrayList<>();

        Contents(TopicPartition id) {
            erasedEnd = policy.erasedEnd(id);
            archived = policy.archived(id);
            live = logs.apply(id);
            // The front comes first, because segments move from there into the trash.
            var front = live.map(TrashReader::frontOf).orElse(List.of());
            items = trash.items(id);
            replica = items.log().filter(_ -> erasedEnd < Long.MAX_VALUE).flatMap(Holdings::replicaOf);
            kept = items.segments().stream()
                    .filter(segment -> !segment.isInLog() || replica.isPresent())
                    .map(TrashItem.Segment::batches)
                    .toList();
            files.addAll(kept);
            files.addAll(front);
        }

        List<Span> spans() {
            var spans = new ArrayList<Span>();
            var extent = replica.map(Replica::extent);
            var rangesEnd = extent.map(known -> Math.min(known.start(), known.soundEnd()))
                    .orElse(Long.MAX_VALUE);
            if (policy.keepMillis() > 0 || policy.isHeld()) {
                for (var range : items.ranges()) {
                    var end = Math.min(range.end(), rangesEnd);
                    var untilMillis = range.expiresMillis(policy.keepMillis());
                    var span = new Span(
                            range.start(),
                            end,
                            range.sinceMillis(),
                            untilMillis,
                            range.cause().isRoutine());
                    archived.filter(head -> head.start().isBefore(head.end()))
                            .map(head -> List.of(
                                    span.part(0, head.start().value()),
                                    span.part(head.end().value(), end)))
                            .orElse(List.of(span))
                            .forEach(deleted -> add(spans, deleted));
                }
            }
            if (extent.isPresent()) {
                var sinceMillis = items.log().orElseThrow().sinceMillis();
                var untilMillis = TrashItem.later(sinceMillis, policy.keepMillis());
                add(spans, new Span(extent.get().start(), extent.get().soundEnd(), sinceMillis, untilMillis, false));
            }
            return spans;
        }

        private void add(List<Span> spans, Span wanted) {
            PartitionItems.covered(files, Math.max(erasedEnd, wanted.start()), wanted.end())
                    .forEach(part -> spans.add(wanted.part(part.start(), part.end())));
        }

        TrashReader reader(OptionalLong committedEnd) {
            var finalEnd = replica.isEmpty() || committedEnd.isPresent()
                    ? committedEnd
                    : OptionalLong.of(replica.get().extent().soundEnd());
            return new TrashReader(trash.storage(), kept, live, finalEnd);
        }

        Range measure(Span span) {
            var own = files.stream()
                    .filter(file -> file.baseOffset() < span.end() && span.start() < file.endOffset())
                    .sorted(Comparator.comparingLong(TrashedSegment::baseOffset))
                    .toList();
            var bytes = 0.0;
            var at = span.start();
            for (var file : own) {
                var end = Math.min(span.end(), file.endOffset());
                var fileEnd = file.fileEndOffset() == TrashedSegment.OPEN_END
                        ? Math.max(
                                end,
                                replica.map(known -> known.extent().soundEnd()).orElse(end))
                        : file.fileEndOffset();
                bytes += (double) file.sizeBytes() * Math.max(0, end - at) / (fileEnd - file.baseOffset());
                at = Math.max(at, end);
            }
            return new Range(
                    span.start(),
                    span.end(),
                    (long) Math.ceil(bytes),
                    span.sinceMillis(),
                    span.untilMillis(),
                    oldestSegmentMillis(span, own),
                    span.isRoutine());
        }

        private OptionalLong oldestSegmentMillis(Span span, List<TrashedSegment> own) {
            var first = own.getFirst();
            var sampled = OptionalLong.empty();
            try {
                sampled = reader(OptionalLong.empty())
                        .latestMillisOfFirst(
                                Math.max(span.start(), first.baseOffset()),
                                Math.min(span.end(), first.endOffset()),
                                TIMED_BATCHES_MAX);
            } catch (IOException e) {
                LOG.debug("{} has no known timestamps", first.file(), e);
            }
            var ofFirst = LongStream.concat(sampled.stream(), first.indexedMillis(trash.storage()).stream())
                    .max();
            return LongStream.concat(
                            ofFirst.stream(),
                            own.stream().skip(1).flatMapToLong(file -> file.indexedMillis(trash.storage()).stream()))
                    .min();
        }
    }

    private static Optional<Replica> replicaOf(TrashItem.Log log) {
        try {
            return Optional.of(new Replica(log.log().extent(), log.highWatermark(), log.isFinal()));
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", log.log().directory(), e.toString());
            return Optional.empty();
        }
    }
}
