package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.Offset;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A producer that repeats a batch is recognised, whatever has happened to its records.
class ProducersAfterCrashTest {
    private static final LogConfig CONFIG = LogConfig.builder()
            .segmentBytes(1000)
            .indexIntervalBytes(100)
            .segmentIndexBytes(2000)
            .build();

    private static ByteBuffer batch(int sequence) {
        var builder = new RecordBatchBuilder(Compression.NONE, 256);
        builder.producer(7, (short) 0, sequence);
        builder.append(TestLogs.NOW, (byte[]) null, new byte[10], List.of());
        return builder.build();
    }

    /// A log that nobody syncs is scanned from the same place after each crash, and there its first records are
    /// gone.
    @Test
    void afterACrashRetentionAndACrash(@TempDir Path directory) throws Exception {
        var log = TestLogs.openLeader(directory, CONFIG);
        log.append(List.of(batch(0)), TestLogs.EPOCH, TestLogs.NOW);
        for (var i = 0; i < 12; i++) {
            log.append(List.of(TestLogs.batch(3, 50)), TestLogs.EPOCH, TestLogs.NOW);
        }
        // Not closed: the process dies, and the page cache has it all.
        log = TestLogs.openLeader(directory, CONFIG);
        log.deleteRecordsBefore(new Offset(10));
        log = TestLogs.openLeader(directory, CONFIG);
        assertEquals(1, log.producers().size());
        assertInstanceOf(SequenceCheckResult.Duplicate.class, log.admission().look(batch(0)));
        assertInstanceOf(SequenceCheckResult.Accepted.class, log.admission().look(batch(1)));
    }
}
