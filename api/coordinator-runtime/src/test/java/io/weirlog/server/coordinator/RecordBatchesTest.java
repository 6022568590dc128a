package io.weirlog.server.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.record.RecordBatch;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordBatchesTest {
    private static final int BATCH_HEADER_BYTES_MAX = 100;
    /// As many and as large as the offsets of the largest commit.
    private static final int RECORDS = 10_000;

    private static final int VALUE_BYTES = 4_096;

    private static KeyedRecord record(int number) {
        return new KeyedRecord(
                ByteString.copyFromUtf8("key-" + number),
                Optional.of(ByteString.copyFromUtf8("n".repeat(VALUE_BYTES))));
    }

    /// One larger than a message between brokers breaks their link again and again.
    @Test
    void aLargeDecisionGoesIntoBatchesThatBrokersTake() throws Exception {
        var parts = IntStream.range(0, RECORDS)
                .mapToObj(number -> List.of(record(number)))
                .toList();
        var records = 0;
        for (var encoded : RecordBatches.encode(parts, 1_000)) {
            assertTrue(encoded.batch().remaining() <= RecordBatches.BATCH_BYTES_MAX + BATCH_HEADER_BYTES_MAX);
            assertEquals(encoded.records(), RecordBatch.parse(encoded.batch()).recordCount());
            records += encoded.records();
        }
        assertEquals(parts.size(), records);
    }

    @Test
    void whatBelongsTogetherStaysInOneBatch() {
        var part = IntStream.range(0, 1_000).mapToObj(RecordBatchesTest::record).toList();
        var batches = RecordBatches.encode(List.of(List.of(record(0)), part, List.of(record(0))), 1_000);
        assertTrue(batches.stream().anyMatch(batch -> batch.records() >= part.size()));
        batches.forEach(batch -> assertTrue(batch.batch().remaining() <= RecordBatches.BATCH_BYTES_MAX));
    }
}
