package io.weirlog.cli.migrate;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.kafka.migrate.SourceTopic;
import io.weirlog.mirror.copy.RemotePartition;
import io.weirlog.record.Record;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Reads a copy and its original, and compares them record by record: offsets, times, keys, values and headers.
final class PartitionCheck {
    /// The interval for saving progress, which bounds the work that an interrupted run loses.
    private static final long NOTE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final KafkaSource source;
    private final WeirlogClient target;
    private final SourceTopic topic;
    private final PartitionRef partition;
    private final ComparedOffsets marks;
    private final ProgressListener listener;
    /// The original's log start offset, as Kafka last reported it.
    private long originalStart;

    PartitionCheck(
            KafkaSource source,
            WeirlogClient target,
            SourceTopic topic,
            PartitionRef partition,
            ComparedOffsets marks,
            ProgressListener listener) {
        this.source = source;
        this.target = target;
        this.topic = topic;
        this.partition = partition;
        this.marks = marks;
        this.listener = listener;
    }

    /// @param extent the copy's offset range
    /// @return how many records were compared
    long run(TopicPlan.Extent extent) throws MigrationFailed {
        var from = extent.compareFrom();
        var end = extent.end();
        if (from >= end) {
            return 0;
        }
        var compared = 0L;
        try (var originals = source.records(topic.name(), partition.partition(), from, end);
                var copies = RemotePartition.records(target, partition, from, end)) {
            var reached = from;
            var notedNanos = System.nanoTime();
            var original = originals.next();
            var copy = copies.next();
            while (original.isPresent() || copy.isPresent()) {
                if (listener.isStopped()) {
                    marks.compared(partition, reached, topic.id());
                    throw Migration.stopped();
                }
                if (original.isPresent() && isBehind(original, copy)) {
                    throw new MigrationFailed(partition + " lacks the record at offset "
                            + original.get().offset());
                }
                var next = copy.orElseThrow().offset() + 1;
                if (original.isPresent()
                        && original.get().offset() == copy.get().offset()) {
                    requireSame(original.get(), copy.get());
                    compared++;
                    original = originals.next();
                } else {
                    requireGone(copy.get().offset());
                }
                copy = copies.next();
                listener.advanced(next - reached);
                reached = next;
                if (System.nanoTime() - notedNanos > NOTE_NANOS) {
                    notedNanos = System.nanoTime();
                    marks.compared(partition, reached, topic.id());
                }
            }
            listener.advanced(end - reached);
        }
        marks.compared(partition, end, topic.id());
        return compared;
    }

    private static boolean isBehind(Optional<Record> original, Optional<Record> copy) {
        return copy.isEmpty() || original.orElseThrow().offset() < copy.get().offset();
    }

    private void requireSame(Record original, Record copy) throws MigrationFailed {
        if (!original.equals(copy)) {
            var what = original.timestampMillis() != copy.timestampMillis()
                    ? "time"
                    : !Arrays.equals(original.key(), copy.key())
                            ? "key"
                            : !Arrays.equals(original.value(), copy.value()) ? "value" : "headers";
            throw new MigrationFailed("the copy of the record at offset " + copy.offset() + " of " + partition
                    + " has a different " + what);
        }
    }

    /// A record may be missing in Kafka only because it was compacted or deleted there after it was copied.
    /// [MigratedKeys] validates the effect of compaction.
    private void requireGone(long offset) throws MigrationFailed {
        if (topic.isCompacted() || offset < originalStart) {
            return;
        }
        originalStart = Optional.ofNullable(source.ranges(topic).get(partition.partition()))
                .map(SourceRange::start)
                .orElse(0L);
        if (offset >= originalStart) {
            throw new MigrationFailed(partition + " has a record at offset " + offset + " that Kafka does not have");
        }
    }
}
