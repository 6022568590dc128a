package io.weirlog.log.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.log.LogScrub;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UncachedReadTest {
    private final FileStorage storage = new FileStorage();

    @TempDir
    private Path folder;

    /// A hole that nobody has read is not in the page cache.
    @Test
    void leavesThePageCacheAlone() throws IOException {
        assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(folder).type()), "needs ext4 or XFS");
        var file = folder.resolve("sparse");
        var buffer = LogScrub.newBuffer();
        try (var channel = FileChannel.open(
                        file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
                var arena = Arena.ofConfined()) {
            channel.write(ByteBuffer.allocate(1), 16L * buffer.capacity());
            var pages = channel.map(FileChannel.MapMode.READ_ONLY, 0, buffer.capacity(), arena);
            storage.readUncached(file, 0, buffer);
            assertFalse(buffer.hasRemaining());
            assertFalse(pages.isLoaded());
            channel.read(buffer.clear(), 0);
            assertTrue(pages.isLoaded(), "an ordinary read fills the cache");
        }
    }

    @Test
    void fallsBackIfTheReadIsNotAligned() throws IOException {
        var file = Files.write(folder.resolve("small"), new byte[] {1, 2, 3});
        var target = ByteBuffer.allocate(7);
        storage.readUncached(file, 1, target);
        assertEquals(ByteBuffer.wrap(new byte[] {2, 3}), target.flip());
    }
}
