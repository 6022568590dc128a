package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.appendRequest;
import static io.weirlog.server.fixture.SomeRequests.batchAppend;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static io.weirlog.server.fixture.SomeRequests.listOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordForm;
import io.weirlog.wire.Problems;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Batches and records that are damaged, too large, or not what their topic takes.
class BadBatchTest extends BadInput {
    @Test
    void wrongCrc() {
        var batch = TestNode.batch(Compression.NONE, "x", "y");
        flip(batch, batch.limit() - 1);
        assertBatchRefused(batch, ErrorReason.ERROR_REASON_BATCH_CORRUPT);
    }

    @Test
    void wrongLength() {
        var batch = TestNode.batch(Compression.NONE, "x", "y");
        assertBatchRefused(batch.duplicate().limit(batch.limit() - 1), ErrorReason.ERROR_REASON_BATCH_MALFORMED);
        assertBatchRefused(batch.duplicate().limit(5), ErrorReason.ERROR_REASON_BATCH_MALFORMED);
        var two = ByteBuffer.allocate(2 * batch.limit())
                .put(batch.duplicate())
                .put(batch.duplicate())
                .flip();
        assertBatchRefused(two, ErrorReason.ERROR_REASON_BATCH_MALFORMED);
    }

    @Test
    void batchTooLarge() {
        var batch = TestNode.batch(Compression.NONE, "x".repeat(3000), "y".repeat(3000));
        assertBatchRefused(batch, ErrorReason.ERROR_REASON_BATCH_TOO_LARGE);
        assertReason(
                refused(() -> node.append(TOPIC, 0, "x".repeat(3000), "y".repeat(3000))),
                Status.Code.INVALID_ARGUMENT,
                ErrorReason.ERROR_REASON_BATCH_TOO_LARGE,
                Integer.toString(MESSAGE_BYTES_MAX));
    }

    @Test
    void recordTooLarge() {
        assertReason(
                refused(() -> node.append(TOPIC, 0, "small", "x".repeat(MESSAGE_BYTES_MAX))),
                Status.Code.INVALID_ARGUMENT,
                ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                Integer.toString(MESSAGE_BYTES_MAX));
    }

    @Test
    void theSizeOfARecordCountsAfterCompression() {
        var limit = Integer.toString(MESSAGE_BYTES_MAX);
        node.createTopic("packed", 1, Map.of("max.message.bytes", limit, "compression.type", "zstd"));
        var large = "x".repeat(10 * MESSAGE_BYTES_MAX);

        node.append("packed", 0, large);
        node.producer().append(batchAppend("packed", 0, bytes(TestNode.batch(Compression.GZIP, large))));

        assertEquals(List.of(large, large), node.values("packed", 0));
    }

    @Test
    void nonMonotonicOffsets() {
        assertBatchRefused(
                mutated(batch -> batch.putInt(BatchFormat.LAST_OFFSET_DELTA_AT, 7)),
                ErrorReason.ERROR_REASON_BATCH_MALFORMED);
    }

    @Test
    void zeroRecords() {
        assertBatchRefused(
                mutated(batch -> {
                    batch.putInt(BatchFormat.RECORD_COUNT_AT, 0);
                    batch.putInt(BatchFormat.LAST_OFFSET_DELTA_AT, -1);
                }),
                ErrorReason.ERROR_REASON_BATCH_MALFORMED);
        assertReason(
                refused(() -> node.append(TOPIC, 0)),
                Status.Code.INVALID_ARGUMENT,
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                "no records");
    }

    @Test
    void unknownCompression() {
        assertBatchRefused(
                mutated(batch -> batch.putShort(BatchFormat.ATTRIBUTES_AT, (short) 7)),
                ErrorReason.ERROR_REASON_UNSUPPORTED_COMPRESSION);
    }

    @Test
    void unknownBatchVersion() {
        assertBatchRefused(
                mutated(batch -> batch.put(BatchFormat.MAGIC_AT, (byte) 3)),
                ErrorReason.ERROR_REASON_UNSUPPORTED_FORMAT);
    }

    @Test
    void controlBatch() {
        assertBatchRefused(
                mutated(batch -> batch.putShort(BatchFormat.ATTRIBUTES_AT, (short) 0x20)),
                ErrorReason.ERROR_REASON_BATCH_REFUSED);
    }

    @Test
    void recordsWithoutAKeyInACompactedTopic() {
        node.createTopic("latest", 1, Map.of("cleanup.policy", "compact"));
        var encoded = batchAppend("latest", 0, bytes(TestNode.batch(Compression.NONE, "a value")));
        var plain = appendRequest("latest", 0, TestNode.records("a value"));
        for (var request : List.of(encoded, plain)) {
            assertReason(
                    refused(() -> node.producer().append(request)),
                    Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_INVALID_RECORD,
                    "cleanup.policy");
        }
    }

    @Test
    void timesThatTheTopicDoesNotTake() {
        node.createTopic("punctual", 1, Map.of("message.timestamp.before.max.ms", "60000"));
        var batch = TestNode.batch(Compression.NONE, "from 1970");
        var encoded = batchAppend("punctual", 0, bytes(batch));
        var plain = appendRequest(
                "punctual",
                0,
                listOf(Record.newBuilder().setTimestamp(Timestamp.newBuilder().setSeconds(1))));
        for (var request : List.of(encoded, plain)) {
            assertReason(
                    refused(() -> node.producer().append(request)),
                    Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_INVALID_TIMESTAMP,
                    "");
        }
        node.append("punctual", 0, "now");
        assertEquals(List.of("now"), node.values("punctual", 0));
    }

    /// Some encoders state none, or are a little off: retention and lookups by time go by it.
    @Test
    void aLatestTimeThatIsNotThatOfTheRecordsIsCorrected() throws Exception {
        node.createTopic("corrected", 1, Map.of());
        for (var stated : new long[] {BatchFormat.NO_TIMESTAMP, 999, 1_001}) {
            var batch = mutated(one -> one.putLong(BatchFormat.MAX_TIMESTAMP_AT, stated));
            node.producer().append(batchAppend("corrected", 0, bytes(batch)));
        }
        var fetched = node.consumer()
                .fetch(fetchOf("corrected", 0, 0)
                        .setForm(RecordForm.RECORD_FORM_BATCHES)
                        .build());
        var stored = fetched.getPartitions(0).getBatches().asReadOnlyByteBuffer();
        var latest = new ArrayList<Long>();
        while (stored.hasRemaining()) {
            var batch = RecordBatch.parse(stored);
            assertTrue(batch.crcIsValid());
            latest.add(batch.maxTimestamp());
            stored.position(stored.position() + batch.sizeBytes());
        }
        assertEquals(List.of(1_000L, 1_000L, 1_000L), latest);
    }

    private void assertBatchRefused(ByteBuffer batch, ErrorReason reason) {
        var request = batchAppend(TOPIC, 0, bytes(batch));
        var problem = refused(() -> node.producer().append(request));
        assertReason(problem, Status.Code.INVALID_ARGUMENT, reason, "");
        assertEquals(
                AppendOutcome.APPEND_OUTCOME_NOT_APPENDED,
                Problems.outcome(problem).orElseThrow());
    }

    /// A batch changed in one place, with a CRC that matches again.
    private static ByteBuffer mutated(Consumer<ByteBuffer> mutation) {
        var batch = TestNode.batch(Compression.NONE, "x", "y");
        mutation.accept(batch);
        RecordBatch.stampCrc(batch, 0);
        return batch;
    }

    private static void flip(ByteBuffer batch, int position) {
        batch.put(position, (byte) (batch.get(position) ^ 1));
    }
}
