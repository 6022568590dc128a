package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// A consumer neither skips nor renumbers records, whichever bit of a message's batches is wrong.
class DamagedBatchesTest {
    private final List<ConsumerRecord> records = new ArrayList<>();

    /// Batches of two records, whose values are their offsets.
    private static ByteBuffer batches(long... baseOffsets) {
        var all = ByteBuffer.allocate(1_000);
        for (var base : baseOffsets) {
            var builder = new RecordBatchBuilder(Compression.NONE, 100);
            builder.append(0, null, new byte[] {(byte) base}, List.of());
            builder.append(0, null, new byte[] {(byte) (base + 1)}, List.of());
            var batch = builder.build();
            RecordBatch.stampBaseOffset(batch, 0, base);
            RecordBatch.stampLeaderEpoch(batch, 0, 3);
            all.put(batch);
        }
        return all.flip();
    }

    private static PartitionReading at(long position) {
        return new PartitionReading(new PartitionRef("t", 0), ByteString.EMPTY, 0, position);
    }

    private void read(PartitionReading reading, ByteBuffer batches, long nextOffset) throws MalformedBatchException {
        var message = ConsumeResponse.newBuilder()
                .setBatch(Batch.newBuilder().setBaseOffset(reading.position()).setNextOffset(nextOffset))
                .build();
        records.clear();
        try (var cursor = new BatchCursor(reading, Framed.of(message, Payload.of(batches)))) {
            assertTrue(cursor.readInto(records, 100));
        }
    }

    private List<Long> offsets() {
        records.forEach(record -> assertEquals(ByteBuffer.wrap(new byte[] {(byte) record.offset()}), value(record)));
        return records.stream().map(ConsumerRecord::offset).toList();
    }

    private static ByteBuffer value(ConsumerRecord record) {
        return ByteBuffer.wrap(Objects.requireNonNull(record.value()));
    }

    /// The first batch has no predecessor in the message: the broker validates its offset.
    @Test
    void theConsumerStopsAtTheDamagedBatch() {
        var batchBytes = batches(0).remaining();
        for (var bit = 8 * batchBytes; bit < 8 * 4 * batchBytes; bit++) {
            var inBatch = bit / 8 % batchBytes;
            if (inBatch >= BatchFormat.LEADER_EPOCH_AT && inBatch < BatchFormat.MAGIC_AT) {
                continue; // Only the broker knows which later epoch is the right one.
            }
            var batches = batches(20, 22, 24, 26);
            batches.put(bit / 8, (byte) (batches.get(bit / 8) ^ (1 << (bit % 8))));
            var reading = at(20);
            assertThrows(MalformedBatchException.class, () -> read(reading, batches, 28), "bit " + bit);
            var damaged = 20 + 2L * (bit / 8 / batchBytes);
            assertEquals(LongStream.range(20, damaged).boxed().toList(), offsets(), "bit " + bit);
            assertEquals(damaged, reading.position(), "bit " + bit);
        }
    }

    @Test
    void aWrongControlBitDoesNotHideRecords() {
        var batches = batches(0).putShort(BatchFormat.ATTRIBUTES_AT, (short) BatchFormat.CONTROL_BIT);
        assertThrows(MalformedBatchException.class, () -> read(at(0), batches, 2));
    }

    @Test
    void anEpochThatGoesBackIsRefused() {
        var batches = batches(0, 2);
        RecordBatch.stampLeaderEpoch(batches, batches.remaining() / 2, 2);
        assertThrows(MalformedBatchException.class, () -> read(at(0), batches, 4));
    }

    @Test
    void gapsOfCompactionAndABatchThatBeginsEarlierAreNoDamage() throws Exception {
        var reading = at(5);
        read(reading, batches(4, 10, 12, 30), 40);
        assertEquals(List.of(5L, 10L, 11L, 12L, 13L, 30L, 31L), offsets());
        read(reading, batches(50), 52);
        assertEquals(List.of(50L, 51L), offsets());
    }
}
