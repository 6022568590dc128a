package io.weirlog.replication.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// A broker's process is killed again and again while its machine goes on.
class FailedSyncsTest {
    private static final UUID BOOT = new UUID(1, 2);
    private static final List<DataDirectory> FOLDERS =
            List.of(DataDirectory.of(Path.of("/a")), DataDirectory.of(Path.of("/b")));

    private FaultyStorage disk = new FaultyStorage(1);
    private FailedSyncs failures = start();

    private FailedSyncs start() {
        return FailedSyncs.read(disk, DataDirectories.scan(disk, FOLDERS, AbsentDirectories.NONE));
    }

    private void killAndStart() {
        disk = disk.recoverAs(LossMode.ALL_KEPT, 1);
        failures = start();
    }

    /// Writes what the kernel then drops.
    private void failSync() throws IOException {
        try (var file = new WatchedSyncs(disk, failures).openForWrite(Path.of("/a/log"))) {
            file.write(0, ByteBuffer.wrap(new byte[10]));
            disk.faults().failNth(Operation.SYNC, 1);
            assertThrows(IOException.class, file::syncData);
        }
    }

    @Test
    void aKilledBrokerNamesTheSamePageCacheUntilASyncFails() throws IOException {
        assertEquals(BOOT, failures.pageCacheId(BOOT));
        killAndStart();
        assertEquals(BOOT, failures.pageCacheId(BOOT));
        failSync();
        assertEquals(BOOT, failures.pageCacheId(BOOT));
        killAndStart();
        var afterFailure = failures.pageCacheId(BOOT);
        assertNotEquals(BOOT, afterFailure);
        killAndStart();
        assertEquals(afterFailure, failures.pageCacheId(BOOT));
        failSync();
        failSync();
        killAndStart();
        assertNotEquals(afterFailure, failures.pageCacheId(BOOT));
        assertNotEquals(BOOT, failures.pageCacheId(BOOT));
        assertEquals(List.of("failed-syncs.2", "log"), disk.list(Path.of("/a")));
        assertEquals(List.of("failed-syncs.2"), disk.list(Path.of("/b")));
    }

    @Test
    void aFailureIsNotedOnAFullDisk() throws IOException {
        try (var file = new WatchedSyncs(disk, failures).openForWrite(Path.of("/a/log"))) {
            file.write(0, ByteBuffer.wrap(new byte[10]));
            disk.faults().limitGrowth(0);
            disk.faults().failNth(Operation.SYNC, 1);
            assertThrows(IOException.class, file::syncData);
        }
        killAndStart();
        assertNotEquals(BOOT, failures.pageCacheId(BOOT));
    }

    @Test
    void aFailedSyncOfTheFileSystemCounts() throws IOException {
        Storage watched = new WatchedSyncs(disk, failures);
        try (var all = watched.fileSystemSync(Path.of("/a")).orElseThrow()) {
            disk.faults().failNth(Operation.SYNC_FILE_SYSTEM, 1);
            assertThrows(IOException.class, all::sync);
        }
        killAndStart();
        assertNotEquals(BOOT, failures.pageCacheId(BOOT));
    }

    @Test
    void oneDirectoryThatTakesTheNoteIsEnough() throws IOException {
        disk.faults().failNth(Operation.CREATE, 1);
        failures.note(new IOException("Input/output error"));
        assertEquals(List.of(), disk.list(Path.of("/a")));
        killAndStart();
        assertNotEquals(BOOT, failures.pageCacheId(BOOT));
    }
}
