package io.weirlog.server.grpc.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import ch.qos.logback.classic.Level;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Payload;
import io.weirlog.wire.ReceivedPayload;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionReaderTest {
    @Test
    void refusesEachReadOfADamagedBatchAndLogsOnlySome(@TempDir Path folder) throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF));
                var batch = damaged();
                var logged = LogLines.collect(PartitionReader.class.getName(), Level.WARN)) {
            var reader = LedReads.reader(led);
            var room = new BatchDecoder.Room(10, 1_000, false);
            var source = new BatchDecoder.Source(LedPartition.ID, batch.buffer(), AbortedBatches.NONE, 0, 1);
            for (var i = 0; i < 3 * PartitionReader.FAILURES_LOGGED_PER_MINUTE_MAX; i++) {
                var decoded = reader.decode(source, room, new RecordMessages());
                var failed = assertInstanceOf(PartitionReader.Decoded.Failed.class, decoded);
                assertEquals(
                        ErrorReason.ERROR_REASON_LOG_CORRUPT, failed.problem().getReason());
            }
            assertEquals(
                    PartitionReader.FAILURES_LOGGED_PER_MINUTE_MAX,
                    logged.events().size());
        }
    }

    /// The last byte is the record's number of headers: it claims one that is not there.
    private static ReceivedPayload damaged() {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(0, null, new byte[10], List.of());
        var batch = builder.build();
        return Payload.of(batch.put(batch.limit() - 1, (byte) 2));
    }
}
