package io.weirlog.cli.migrate;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceTopic;
import java.io.IOException;
import java.util.Objects;

/// Proves that no key lives in the copy of a compacted partition that is deleted in Kafka. That happens if Kafka
/// removes a tombstone before it is copied.
///
/// Clocks cannot rule this out, because `delete.retention.ms` may have been lower for a while. So all keys are
/// compared, unless compaction has removed nothing since the last proof.
final class KeyCheck {
    /// The heap for each key, so that the checks of eight partitions take about a third of it.
    private static final int HEAP_BYTES_PER_KEY = 2_500;

    /// Compaction may replace a record again while the newest ones are read.
    private static final int TAIL_READS_MAX = 5;

    private final KafkaSource source;
    private final WeirlogClient target;
    private final SourceTopic topic;
    private final PartitionRef partition;
    private final ProgressListener listener;

    KeyCheck(
            KafkaSource source,
            WeirlogClient target,
            SourceTopic topic,
            PartitionRef partition,
            ProgressListener listener) {
        this.source = source;
        this.target = target;
        this.topic = topic;
        this.partition = partition;
        this.listener = listener;
    }

    /// @param proved the end of the last proof
    void run(long proved, TopicPlan.Extent copy) throws MigrationFailed, InterruptedException {
        try (var batches = source.batches(topic.name(), partition.partition())) {
            if (batches.isIntact(Math.max(proved, copy.start()), copy.end(), listener::isStopped)) {
                return;
            }
        }
        try (var keys = new SurplusKeys(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_KEY)) {
            compare(keys, copy);
            excuseReplaced(keys, copy.end());
        } catch (IOException e) {
            throw new MigrationFailed("the keys of " + partition + " need temporary files (" + e
                    + "): name another folder with WEIRLOG_JAVA_OPTS=-Djava.io.tmpdir=FOLDER");
        }
    }

    private void compare(SurplusKeys keys, TopicPlan.Extent extent) throws MigrationFailed, IOException {
        try (var originals = source.records(topic.name(), partition.partition(), extent.start(), extent.end());
                var copies = new CopiedRecords(target, partition, extent.start(), extent.end())) {
            var original = originals.next();
            for (var copy = copies.next(); copy.isPresent(); copy = copies.next()) {
                requireRunning();
                var record = copy.get();
                while (original.isPresent() && original.get().offset() < record.offset()) {
                    original = originals.next();
                }
                if (record.value() == null
                        || (original.isPresent() && original.get().offset() == record.offset())) {
                    keys.remove(record.key());
                } else {
                    keys.put(record.key(), record.offset());
                }
            }
        }
    }

    /// Fails unless each surplus key has expired, or has a newer record in Kafka that a later run copies.
    private void excuseReplaced(SurplusKeys keys, long copyEnd) throws MigrationFailed, IOException {
        long from = copyEnd;
        int reads = 0;
        for (var last = keys.lastOffset(); last.isPresent(); last = keys.lastOffset(), reads++) {
            long offset = last.getAsLong();
            var range = Objects.requireNonNull(source.ranges(topic).get(partition.partition()));
            if (offset < range.start()) {
                return;
            }
            if (range.stableEnd() <= from || reads == TAIL_READS_MAX) {
                throw new MigrationFailed(
                        "the key at offset " + offset + " of " + partition + " was deleted in Kafka, and its tombstone"
                                + " was removed before it was copied: delete the copy, and start again with shorter pauses or"
                                + " a longer delete.retention.ms");
            }
            try (var newer = source.records(topic.name(), partition.partition(), from, range.stableEnd())) {
                for (var record = newer.next(); record.isPresent(); record = newer.next()) {
                    requireRunning();
                    keys.remove(record.get().key());
                }
            }
            from = range.stableEnd();
        }
    }

    private void requireRunning() throws MigrationFailed {
        if (listener.isStopped()) {
            throw Migration.stopped();
        }
    }
}
