package io.weirlog.server.grpc.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Payload;
import io.weirlog.wire.ReceivedPayload;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class PartitionReaderTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(PartitionReader.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @BeforeEach
    void listen() {
        logged.start();
        logger.addAppender(logged);
        logger.setAdditive(false);
    }

    @AfterEach
    void stopListening() {
        logger.setAdditive(true);
        logger.detachAppender(logged);
    }

    @Test
    void refusesEachReadOfADamagedBatchAndLogsOnlySome(@TempDir Path folder) throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF));
                var batch = damaged()) {
            var reader = LedReads.reader(led);
            var room = new BatchDecoder.Room(10, 1_000, false);
            var source = new BatchDecoder.Source(batch.buffer(), AbortedBatches.NONE, 0, 1);
            for (var i = 0; i < 3 * PartitionReader.FAILURES_LOGGED_PER_MINUTE_MAX; i++) {
                var decoded = reader.decode(LedPartition.ID, source, room, new RecordMessages());
                var failed = assertInstanceOf(PartitionReader.Decoded.Failed.class, decoded);
                assertEquals(
                        ErrorReason.ERROR_REASON_LOG_CORRUPT, failed.problem().getReason());
            }
            assertEquals(PartitionReader.FAILURES_LOGGED_PER_MINUTE_MAX, logged.list.size());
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
