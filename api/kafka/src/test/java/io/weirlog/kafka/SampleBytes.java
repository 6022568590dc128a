package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// The batches and other bytes that a [Script] names.
final class SampleBytes {
    private static final long TIME_MILLIS = 1_700_000_000_000L;

    private SampleBytes() {}

    static byte[] of(String name, String topic, int generation) {
        var second = List.of(new TopicPartition(topic, 1));
        return switch (name) {
            case "subscription" ->
                Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of(topic))));
            case "assignment" ->
                Utils.toArray(
                        ConsumerProtocol.serializeAssignment(new Assignment(List.of(new TopicPartition(topic, 0)))));
            case "filled-subscription" ->
                Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(
                        List.of(topic),
                        UTF_8.encode("user data"),
                        generation > 0 ? second : List.of(),
                        generation,
                        Optional.of("rack-1"))));
            case "second-partition" -> Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(second)));
            default -> name.getBytes(UTF_8);
        };
    }

    static MemoryRecords records(String name, long producerId, short epoch, int sequence) {
        var two = new SimpleRecord[] {record(TIME_MILLIS + 10), record(TIME_MILLIS)};
        var plain = MemoryRecords.withRecords(Compression.NONE, two);
        var size = plain.sizeInBytes();
        return switch (name) {
            case "plain" -> plain;
            case "empty" -> MemoryRecords.EMPTY;
            case "gzip", "snappy", "lz4", "zstd" ->
                MemoryRecords.withRecords(Compression.of(name).build(), two);
            case "idempotent" ->
                MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, epoch, sequence, two);
            case "next-epoch" ->
                MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) (epoch + 1), sequence, two);
            case "transactional" ->
                MemoryRecords.withTransactionalRecords(Compression.NONE, producerId, epoch, sequence, two);
            case "marker" ->
                MemoryRecords.withEndTransactionMarker(
                        7, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0));
            case "magic-1" -> MemoryRecords.withRecords((byte) 1, Compression.NONE, two);
            case "offset-5" -> MemoryRecords.withRecords(5L, Compression.NONE, two);
            case "keyless" -> one(new SimpleRecord(TIME_MILLIS, new byte[1]));
            case "timeless" -> one(record(-1));
            case "future" -> one(record(Long.MAX_VALUE));
            case "large" -> one(new SimpleRecord(TIME_MILLIS, new byte[1], new byte[1 << 20]));
            case "corrupt" -> MemoryRecords.readableRecords(plain.buffer().put(size - 2, (byte) 0));
            case "cut" -> MemoryRecords.readableRecords(plain.buffer().limit(size - 1));
            case "two-batches" ->
                MemoryRecords.readableRecords(ByteBuffer.allocate(2 * size)
                        .put(plain.buffer())
                        .put(plain.buffer())
                        .flip());
            default -> throw new IllegalArgumentException("no batch is called " + name);
        };
    }

    private static MemoryRecords one(SimpleRecord record) {
        return MemoryRecords.withRecords(Compression.NONE, record);
    }

    private static SimpleRecord record(long timeMillis) {
        return new SimpleRecord(timeMillis, "key".getBytes(UTF_8), "value".getBytes(UTF_8));
    }
}
