package io.weirlog.kafka.migrate;

import io.weirlog.record.Record;
import io.weirlog.record.RecordHeader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Reads the committed records of one partition with Kafka's own consumer, so that the verification of a copy is
/// independent of the code that made it. Not thread-safe.
public final class SourceRecords implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final TopicPartition partition;
    private final Consumer<byte[], byte[]> consumer;
    private final long end;
    private final ArrayDeque<Record> records = new ArrayDeque<>();

    SourceRecords(TopicPartition partition, Consumer<byte[], byte[]> consumer, long from, long end) {
        this.partition = partition;
        this.consumer = consumer;
        this.end = end;
        consumer.assign(List.of(partition));
        consumer.seek(partition, from);
    }

    /// The next record before the end that was asked for; empty if there is none.
    ///
    /// @throws SourceException if the partition cannot be read
    public Optional<Record> next() {
        var quietNanos = System.nanoTime();
        try {
            while (records.isEmpty() && consumer.position(partition) < end) {
                var before = consumer.position(partition);
                consumer.poll(POLL).records(partition).stream()
                        .filter(record -> record.offset() < end)
                        .forEach(record -> records.add(record(record)));
                if (consumer.position(partition) > before) {
                    quietNanos = System.nanoTime();
                } else if (System.nanoTime() - quietNanos > PATIENCE_NANOS) {
                    throw new SourceException("Kafka: nothing more of " + partition + " came after offset " + before
                            + ", and it should go up to " + end);
                }
            }
        } catch (OffsetOutOfRangeException gone) {
            skipDeleted(gone.offsetOutOfRangePartitions().getOrDefault(partition, end));
            return next();
        } catch (KafkaException e) {
            throw SourceException.of("cannot read " + partition, e);
        }
        return Optional.ofNullable(records.poll());
    }

    /// Seeks to the log start if retention has moved it past `missing`. Otherwise fails, because the log was truncated.
    private void skipDeleted(long missing) {
        try {
            consumer.seekToBeginning(List.of(partition));
            if (consumer.position(partition) <= missing) {
                throw new SourceException("Kafka: " + partition + " was truncated before offset " + missing
                        + ", and it should go up to " + end);
            }
        } catch (KafkaException e) {
            throw SourceException.of("cannot read " + partition, e);
        }
    }

    private static Record record(ConsumerRecord<byte[], byte[]> record) {
        var headers = Arrays.stream(record.headers().toArray())
                .map(header -> new RecordHeader(header.key(), header.value()))
                .toList();
        return new Record(record.offset(), record.timestamp(), record.key(), record.value(), headers);
    }

    @Override
    public void close() {
        consumer.close();
    }
}
