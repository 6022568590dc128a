package io.weirlog.cli.migrate;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceTopic;
import io.weirlog.mirror.copy.KeyCheck;
import io.weirlog.mirror.copy.RecordCursor;
import io.weirlog.mirror.copy.RemotePartition;
import io.weirlog.record.Record;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/// Proves that no key lives in the copy of a compacted partition that is deleted in Kafka.
///
/// Clocks cannot rule this out, because `delete.retention.ms` may have been lower for a while. So all keys are
/// compared, unless compaction has removed nothing since the last proof.
record MigratedKeys(KafkaSource source, SourceTopic topic, PartitionRef partition) implements KeyCheck.Original {
    /// The heap for each key, so that the checks of eight partitions take about a third of it.
    private static final int HEAP_BYTES_PER_KEY = 2_500;

    /// @param proved the end of the last proof
    void check(WeirlogClient target, long proved, TopicPlan.Extent copy, ProgressListener listener)
            throws MigrationFailed, InterruptedException {
        try (var batches = source.batches(topic.name(), partition.partition())) {
            if (batches.isIntact(Math.max(proved, copy.start()), copy.end(), listener::isStopped)) {
                return;
            }
        }
        var check = new KeyCheck(this, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_KEY, () -> {
            if (listener.isStopped()) {
                throw new CancellationException();
            }
        });
        try (var copies = RemotePartition.records(target, partition, copy.start(), copy.end())) {
            var deleted = check.deletedKey(copies, copy.start(), copy.end());
            if (deleted.isPresent()) {
                throw new MigrationFailed("the key at offset " + deleted.getAsLong() + " of " + partition
                        + " was deleted in Kafka, and its tombstone was removed before it was copied: delete the copy,"
                        + " and start again with shorter pauses or a longer delete.retention.ms");
            }
        } catch (CancellationException e) {
            throw Migration.stopped();
        } catch (IOException e) {
            throw new MigrationFailed("the keys of " + partition + " " + e.getMessage());
        }
    }

    @Override
    public RecordCursor records(long from, long end) {
        var records = source.records(topic.name(), partition.partition(), from, end);
        return new RecordCursor() {
            @Override
            public Optional<Record> next() {
                return records.next();
            }

            @Override
            public void close() {
                records.close();
            }
        };
    }

    @Override
    public KeyCheck.Range range() {
        var range = Objects.requireNonNull(source.ranges(topic).get(partition.partition()));
        return new KeyCheck.Range(range.start(), range.stableEnd());
    }
}
