package io.weirlog.cli.migrate;

import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Record;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The records of a copy, read back from Weirlog.
final class CopiedRecords implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(500);
    /// The buffer is small, because several partitions are compared concurrently.
    private static final int BUFFER_BYTES = 2 << 20;

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final PartitionRef partition;
    private final Consumer consumer;
    private final long end;
    private final ArrayDeque<Record> records = new ArrayDeque<>();

    CopiedRecords(WeirlogClient target, PartitionRef partition, long from, long end) {
        this.partition = partition;
        this.end = end;
        this.consumer = target.consumer(ConsumerOptions.builder()
                .partition(partition.topic(), partition.partition(), StartAt.offset(from))
                .bufferBytes(BUFFER_BYTES)
                .build());
    }

    /// The next record before the end that was asked for; empty if there is none.
    Optional<Record> next() throws MigrationFailed {
        var begunNanos = System.nanoTime();
        while (records.isEmpty() && !isAtEnd()) {
            for (var record : consumer.poll(POLL)) {
                if (record.offset() < end) {
                    records.add(record(record));
                }
            }
            if (records.isEmpty() && System.nanoTime() - begunNanos > PATIENCE_NANOS) {
                throw new MigrationFailed("the copy of " + partition + " cannot be read back up to " + end);
            }
        }
        return Optional.ofNullable(records.poll());
    }

    /// Also checks `caughtUp`, because trailing offsets without records may not move the consumer's position.
    private boolean isAtEnd() {
        return consumer.position(partition).orElse(0) >= end || consumer.caughtUp(partition);
    }

    private static Record record(ConsumerRecord record) {
        return new Record(
                record.offset(),
                record.timestampMillis().orElse(BatchFormat.NO_TIMESTAMP),
                record.key(),
                record.value(),
                record.headers());
    }

    @Override
    public void close() {
        consumer.close();
    }
}
