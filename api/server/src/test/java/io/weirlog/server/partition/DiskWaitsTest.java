package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.ColdReadException;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.replication.directory.ForwardingStorage;
import io.weirlog.server.fixture.LedPartition;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shows which work a client's read leaves to the disk's threads.
class DiskWaitsTest {
    private static final class ModelledCache extends ForwardingStorage {
        private volatile boolean cached;
        private int loads;

        ModelledCache() {
            super(new FileStorage());
        }

        @Override
        public ReadableFile openForRead(Path path) throws IOException {
            var file = super.openForRead(path);
            return (ReadableFile) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ReadableFile.class}, (_, method, arguments) -> {
                        if (method.getName().equals("tryLoad")) {
                            loads++;
                        }
                        return method.getName().equals("isCached") ? (Object) cached : method.invoke(file, arguments);
                    });
        }
    }

    private final ModelledCache cache = new ModelledCache();

    private LedPartition open(Path folder) throws Exception {
        var config = LogConfig.builder().segmentBytes(200).indexIntervalBytes(1).build();
        return new LedPartition(folder, List.of(LedPartition.SELF), config, new LeaderEpoch(1), cache);
    }

    private static int batchBytes(LedPartition led, long offset, int loadedBytesMax) {
        var read =
                new PartitionRead(LedPartition.ID, offset, Optional.empty(), 1, IsolationLevel.READ_UNCOMMITTED, false);
        var found = new PartitionReads(led.partitions).readNow(read.loadingAtMost(loadedBytesMax));
        try (var slice = assertInstanceOf(PartitionReadResult.Data.class, found.outcome())
                .slice()) {
            return slice.length();
        }
    }

    @Test
    void aBatchThatTheReaderWillDropIsNotLoaded(@TempDir Path folder) throws Exception {
        try (var led = open(folder)) {
            led.append();
            int bytes = batchBytes(led, 0, 1);
            assertEquals(0, cache.loads);
            assertEquals(bytes, batchBytes(led, 0, bytes));
            assertEquals(1, cache.loads);
        }
    }

    @Test
    void aSharedThreadDoesNotRebuildADamagedIndex(@TempDir Path folder) throws Exception {
        cache.cached = true;
        try (var led = open(folder)) {
            for (int i = 0; i < 3; i++) {
                led.append();
            }
            int bytes = batchBytes(led, 1, 0);
            var wrongEntry = ByteBuffer.allocate(8).putInt(1).putInt(0).array();
            Files.write(folder.resolve("orders-0/00000000000000000000.index"), wrongEntry, StandardOpenOption.WRITE);

            assertThrows(ColdReadException.class, () -> CachedReads.only(() -> batchBytes(led, 1, 0)));
            assertEquals(bytes, batchBytes(led, 1, 0));
            assertEquals(bytes, CachedReads.only(() -> batchBytes(led, 1, 0)));
        }
    }
}
