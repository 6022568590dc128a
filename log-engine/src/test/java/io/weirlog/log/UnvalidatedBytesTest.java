package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnvalidatedBytesTest {
    private final UnvalidatedBytes bytes = new UnvalidatedBytes();

    @Test
    void onlyLoadedBytesNeedAValidationAndOnlyOnce() {
        bytes.add(100, 300);
        assertFalse(bytes.overlaps(0, 100) || bytes.overlaps(300, 400));
        bytes.remove(150, 250);
        assertFalse(bytes.overlaps(150, 250));
        assertTrue(bytes.overlaps(149, 250) && bytes.overlaps(150, 251));
    }

    /// The page cache has the damaged bytes, as after a read by the former process.
    @Test
    void aLogValidatesTheBatchesThatItHasNotWritten(@TempDir Path folder) throws IOException {
        try (var log = TestLogs.openLeader(folder, LogConfig.defaults())) {
            TestLogs.append(log, 2, 100);
            try (var file = FileChannel.open(folder.resolve("00000000000000000000.log"), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(20), 100);
            }
            assertDoesNotThrow(() -> validate(log), "its own batches are sent unread");
        }
        try (var log = TestLogs.open(folder, LogConfig.defaults())) {
            assertThrows(CorruptLogException.class, () -> validate(log));
        }
    }

    private static void validate(PartitionLog log) throws IOException {
        try (var slice = TestLogs.slice(log, Offset.ZERO, 1 << 20, log.logEndOffset())) {
            slice.validateLoaded();
        }
    }

    @Test
    void scatteredReadsForgetValidationsInsteadOfLoads() {
        bytes.add(0, 10_000);
        for (int i = 0; i < UnvalidatedBytes.RANGES_MAX; i++) {
            assertFalse(i > 0 && bytes.overlaps(10, 20));
            bytes.remove(100L * i + 10, 100L * i + 20);
        }
        assertTrue(bytes.overlaps(10, 20) && bytes.overlaps(9_999, 10_000));
    }
}
