package io.weirlog.log.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems may report a hole as cached")
class CachedPagesTest {
    private static final int MIB = 1 << 20;
    private static final int FILE_MIB = 24;
    private static final int HOLE_MIB = 14;

    private static boolean isInHole(int mib) {
        return mib == HOLE_MIB || mib == HOLE_MIB + 1;
    }

    /// Nobody has read or written the pages of a hole, so the cache lacks them.
    @Test
    void aReaderThatLooksFarAheadFindsExactlyTheMissingPages(@TempDir Path folder) throws IOException {
        var path = folder.resolve("file");
        try (var channel = FileChannel.open(
                        path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
                var arena = Arena.ofConfined()) {
            for (int mib = 0; mib < FILE_MIB; mib++) {
                if (!isInHole(mib)) {
                    channel.write(ByteBuffer.allocate(MIB), (long) mib * MIB);
                }
            }
            var hole = channel.map(FileChannel.MapMode.READ_ONLY, (long) HOLE_MIB * MIB, MIB, arena);
            assumeFalse(hole.isLoaded(), "the file system reports holes as cached");
            try (var file = new FileStorage().openForRead(path)) {
                for (int mib = 0; mib < FILE_MIB; mib++) {
                    long position = (long) mib * MIB;
                    // A read looks at a later header first.
                    var _ = file.isCached(position + 3 * MIB, 61);
                    assertEquals(!isInHole(mib), file.isCached(position, MIB), "MiB " + mib);
                }
            }
        }
    }
}
