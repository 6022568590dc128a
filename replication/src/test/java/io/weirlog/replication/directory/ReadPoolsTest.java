package io.weirlog.replication.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.execution.ReadPool;
import java.io.EOFException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ReadPoolsTest {
    private static final Path SLOW = Path.of("/slow");
    private static final Path OTHER = Path.of("/other");
    private static final long COLD = 0;
    private static final long CACHED = 1;

    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    private final Semaphore begun = new Semaphore(0);
    private final Set<Thread> waited = ConcurrentHashMap.newKeySet();
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final ReadPools pools = new ReadPools(
            new ForwardingStorage(new FileStorage()) {
                @Override
                public ReadableFile openForRead(Path file) {
                    return new ModelledFile(file.startsWith(SLOW));
                }
            },
            List.of(SLOW, OTHER));

    private final class ModelledFile implements Storage.ReadableFile {
        private final boolean slow;

        ModelledFile(boolean slow) {
            this.slow = slow;
        }

        @Override
        public boolean isCached(long position, long count) {
            return position == CACHED;
        }

        @Override
        public void read(long position, ByteBuffer target) {
            if (slow && position == COLD) {
                waited.add(Thread.currentThread());
                begun.release();
                diskAnswers.join();
            }
            target.put((byte) 7);
        }

        @Override
        public long sizeBytes() {
            return 2;
        }

        @Override
        public MemorySegment map(Arena arena, long sizeBytes) {
            return arena.allocate(sizeBytes);
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void stop() {
        diskAnswers.complete(null);
        clients.close();
        pools.close();
    }

    private Future<Integer> read(Path disk, long position) {
        return clients.submit(() -> {
            var target = ByteBuffer.allocate(1);
            pools.openForRead(disk.resolve("log")).read(position, target);
            return (int) target.get(0);
        });
    }

    @Test
    void aFullPoolDelaysOnlyTheColdRecordsOfItsDisk() throws Exception {
        var cold = new ArrayList<Future<Integer>>();
        for (int i = 0; i < 96; i++) {
            cold.add(read(SLOW, COLD));
        }
        begun.acquire(ReadPools.RECORD_THREADS);

        assertEquals(7, read(SLOW, CACHED).get());
        assertEquals(7, read(OTHER, COLD).get());
        assertFalse(clients.submit(() -> pools.readIndexes(SLOW, Thread::currentThread))
                .get()
                .isVirtual());

        diskAnswers.complete(null);
        for (var one : cold) {
            assertEquals(7, one.get());
        }
        assertEquals(ReadPools.RECORD_THREADS, waited.size());
        assertTrue(waited.stream().noneMatch(Thread::isVirtual));
    }

    @Test
    void theColdReadsOfThreadsThatMayWaitAreReportedToo() throws Exception {
        var reported = new ArrayList<Long>();
        try (var file = pools.openForRead(OTHER.resolve("log"))) {
            file.onColdRead(reported::add);
            for (long position : List.of(CACHED, COLD)) {
                file.read(position, ByteBuffer.allocate(1));
                var _ = file.tryLoad(position, 1);
            }
        }
        assertEquals(List.of(COLD, COLD), reported);
    }

    @Test
    void theDeadlineEndsOnlyReadsThatHaveNotBegun() throws Exception {
        try (var pool = new ReadPool(1, Duration.ZERO)) {
            var first = clients.submit(() -> pool.await(() -> {
                begun.release();
                diskAnswers.join();
                return 7;
            }));
            begun.acquire();
            assertThrows(SystemLimitException.class, () -> pool.await(() -> 8));
            diskAnswers.complete(null);
            assertEquals(7, first.get());
        }
    }

    @Test
    void theReaderGetsTheDisksOwnFailure() {
        try (var pool = new ReadPool(1, Duration.ofMinutes(1))) {
            assertThrows(
                    EOFException.class,
                    () -> pool.await(() -> {
                        throw new EOFException();
                    }));
        }
    }
}
