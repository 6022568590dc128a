package io.weirlog.log.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "it writes to /dev/full")
class DiskFullTest {
    /// Whatever language the system speaks.
    @Test
    void aFullDeviceIsKnownByWhatTheSystemSays() throws Exception {
        try (var full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
            var failure = assertThrows(IOException.class, () -> full.write(ByteBuffer.allocate(1)));
            assertTrue(DiskFull.isCauseOf(new IOException("cannot append", failure)), failure::toString);
        }
        assertFalse(DiskFull.isCauseOf(new IOException("Input/output error")));
    }
}
