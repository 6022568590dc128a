package io.weirlog.replication.directory;

import static io.weirlog.fixture.Proxies.proxy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.log.storage.FileStorage;
import io.weirlog.replication.FailingStorage;
import io.weirlog.replication.core.DiskHealth;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"openForRead", "read", "transferTo", "readUncached"})
    void aReadThatHangsMakesTheDiskLate(String call, @TempDir Path folder) throws IOException {
        var segment = Files.write(folder.resolve("segment"), new byte[1]);
        var waits = new ArrayList<Long>();
        Consumer<String> disk = name -> {
            if (name.equals(call)) {
                waits.add(millisUntilLate());
            }
        };
        var storage = new TimedStorage(new ObservedReads(disk), _ -> Optional.of(watch));

        try (var file = storage.openForRead(segment)) {
            file.read(0, ByteBuffer.allocate(1));
            file.transferTo(0, 1, Channels.newChannel(OutputStream.nullOutputStream()));
        }
        storage.readUncached(segment, 0, ByteBuffer.allocate(1));

        assertEquals(List.of(3_000L), waits);
        for (var tick = 0; tick < 100; tick++) {
            nowMillis += DiskWatch.TICK_MILLIS;
            watch.look(nowMillis, 0);
        }
        assertFalse(watch.verdict().isFailed(), "the read has ended");
    }

    /// Names each call to `disk` while it is in flight.
    private static final class ObservedReads extends ForwardingStorage {
        private final Consumer<String> disk;

        ObservedReads(Consumer<String> disk) {
            super(new FileStorage());
            this.disk = disk;
        }

        @Override
        public void readUncached(Path file, long position, ByteBuffer target) {
            disk.accept("readUncached");
        }

        @Override
        public ReadableFile openForRead(Path path) throws IOException {
            disk.accept("openForRead");
            var file = super.openForRead(path);
            return proxy(ReadableFile.class, (_, method, arguments) -> {
                disk.accept(method.getName());
                return method.invoke(file, arguments);
            });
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
