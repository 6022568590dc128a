package io.weirlog.replication.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.replication.FailingStorage;
import io.weirlog.replication.core.DiskHealth;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
    private final DiskWatch watch = new DiskWatch(3_000, 0);
    private long nowMillis;

    /// Returns 60,000 if the disk is not late by then.
    private long millisUntilLate() {
        var begunMillis = nowMillis;
        do {
            nowMillis += DiskWatch.TICK_MILLIS;
        } while (watch.look(nowMillis, 0).state() != DiskHealth.State.LATE && nowMillis - begunMillis < 60_000);
        return nowMillis - begunMillis;
    }

    @Test
    void anOperationThatHasEndedDoesNotCount() {
        watch.begin(0).close();
        assertEquals(60_000, millisUntilLate());
    }

    @Test
    void aPauseOfTheProcessIsNotChargedToTheDisk() {
        try (var _ = watch.begin(0)) {
            nowMillis += 100_000;
            assertEquals(DiskHealth.Result.PROMPT, watch.look(nowMillis, 0));
            assertEquals(2_800, millisUntilLate());
        }
    }

    @Test
    void aSyncOfTheStorageGetsTimeForItsBytes(@TempDir Path folder) throws Exception {
        var disks = new FailingStorage();
        var storage = new TimedStorage(disks.storage(), _ -> Optional.of(watch));
        try (var file = storage.openForWrite(folder.resolve("segment"))) {
            file.write(0, ByteBuffer.allocate(100 * (16 << 10)));
            disks.hold("segment");
            var synced = CompletableFuture.runAsync(
                    () -> {
                        try {
                            file.syncData();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    Thread::startVirtualThread);
            try {
                disks.awaitHeld();
                assertEquals(3_100, millisUntilLate());
            } finally {
                disks.letGo();
            }
            synced.get(20, TimeUnit.SECONDS);
        }
    }
}
