package io.weirlog.cli.migrate;

import io.weirlog.client.DeletionOutcome;
import io.weirlog.client.PartitionImport;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceBatches;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.kafka.migrate.SourceTopic;
import io.weirlog.log.ContiguousBatches;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Copies the records of a partition that Weirlog does not have yet, at the same offsets.
final class PartitionCopy {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final KafkaSource source;
    private final WeirlogClient target;
    private final SourceTopic topic;
    private final PartitionRef partition;
    private final ProgressListener listener;
    private final UploadBacklog backlog;

    PartitionCopy(
            KafkaSource source,
            WeirlogClient target,
            SourceTopic topic,
            PartitionRef partition,
            ProgressListener listener,
            UploadBacklog backlog) {
        this.backlog = backlog;
        this.source = source;
        this.target = target;
        this.topic = topic;
        this.partition = partition;
        this.listener = listener;
    }

    /// @param range the offset range in Kafka
    /// @param before the offset range in Weirlog
    /// @return the offset range in Weirlog after copying
    TopicPlan.Extent run(SourceRange range, TopicPlan.Extent before) throws MigrationFailed, InterruptedException {
        requireNoShorter(partition, range, before);
        var extent = before;
        try (var copy = target.importTo(partition, before.end());
                var batches = source.batches(topic.name(), partition.partition())) {
            if (before.start() < range.start()) {
                extent = beginAt(range.start(), copy, extent);
            }
            var heardNanos = System.nanoTime();
            while (copy.position() < range.stableEnd()) {
                if (listener.isStopped()) {
                    copy.flush();
                    throw Migration.stopped();
                }
                var position = copy.position();
                switch (batches.read(position)) {
                    case SourceBatches.Found.Batches(var found) -> {
                        if (backlog.isDue(
                                topic.name(),
                                found.stream().mapToLong(ByteBuffer::remaining).sum())) {
                            copy.flush();
                            backlog.await(listener);
                        }
                        found.forEach(copy::append);
                        listener.advanced(copy.position() - position);
                    }
                    // Kafka has deleted these records since.
                    case SourceBatches.Found.OutOfRange() -> extent = beginAt(startAfter(position), copy, extent);
                }
                if (copy.position() > position) {
                    heardNanos = System.nanoTime();
                } else if (System.nanoTime() - heardNanos > PATIENCE_NANOS) {
                    throw new MigrationFailed("no more records of " + partition + " arrived from Kafka at offset "
                            + position + ", but it should end at " + range.stableEnd());
                }
            }
            copy.flush();
            return extent.endingAt(copy.position());
        }
    }

    static void requireNoShorter(PartitionRef partition, SourceRange range, TopicPlan.Extent copy)
            throws MigrationFailed {
        if (range.end() < copy.end()) {
            throw new MigrationFailed(partition + " ends at " + range.end() + " in Kafka, and its copy at " + copy.end()
                    + ": if it was deleted and recreated, delete the copy and start again");
        }
    }

    private long startAfter(long offset) throws MigrationFailed {
        return Optional.ofNullable(source.ranges(topic).get(partition.partition()))
                .map(SourceRange::start)
                .filter(start -> start > offset)
                .orElseThrow(() -> new MigrationFailed(partition + " has no offset " + offset + " in Kafka any more"));
    }

    /// Advances the copy's log start offset to the original's.
    private TopicPlan.Extent beginAt(long start, PartitionImport copy, TopicPlan.Extent extent) throws MigrationFailed {
        do {
            new ContiguousBatches(copy.position(), copy::append).approach(start);
            copy.flush();
            var before = Math.min(start, copy.position());
            var outcome =
                    target.admin().deleteRecords(Map.of(partition, before)).get(partition);
            if (outcome instanceof DeletionOutcome.Refused(var why)) {
                throw new MigrationFailed(partition + " cannot begin at " + before + ": " + why.getMessage());
            }
        } while (copy.position() < start);
        return extent.beginningAt(start);
    }
}
