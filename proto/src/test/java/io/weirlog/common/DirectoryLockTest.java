package io.weirlog.common;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
    @Test
    void hasOneHolderUntilItIsClosed(@TempDir Path directory) throws IOException {
        var file = directory.resolve("lock");
        try (var second = new DirectoryLock(file)) {
            try (var first = new DirectoryLock(file)) {
                assertTrue(first.tryAcquire());
                assertFalse(second.tryAcquire());
            }
            assertTrue(second.tryAcquire());
        }
    }
}
