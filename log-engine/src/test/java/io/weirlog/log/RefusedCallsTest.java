package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The system calls that only make a log faster may be refused.
class RefusedCallsTest {
    private static final int RECORDS = 2_000;
    private static final int READS = 200;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"mincore", "sendfile", "copy_file_range", "mincore madvise sendfile copy_file_range"})
    void aLogSendsItsRecords(String calls) throws Throwable {
        assertSends(calls, RefusedCalls.EPERM);
    }

    @Test
    void aFilterMayClaimThatTheCallsDoNotExist() throws Throwable {
        assertSends("mincore sendfile copy_file_range", RefusedCalls.ENOSYS);
    }

    private void assertSends(String calls, int error) throws Throwable {
        try (var log = filled(new UnsyncedStorage());
                var port = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var sender = SocketChannel.open(port.getLocalAddress());
                var receiver = port.accept()) {
            sender.configureBlocking(false);
            receiver.configureBlocking(false);
            RefusedCalls.run(List.of(calls.split(" ")), error, () -> {
                try (var slice = readFrom(log, 1)) {
                    slice.load();
                    var records = TestLogs.records(send(slice, sender, receiver));
                    assertEquals(RECORDS - 1, records.size());
                    assertEquals(RECORDS - 1, records.getLast().offset());
                }
            });
        }
    }

    @Test
    void anIndexIsNotLoadedForEachRead() throws Throwable {
        var files = new UnsyncedStorage();
        var loads = new AtomicInteger();
        var counting = (Storage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Storage.class}, (_, method, arguments) -> {
                    loads.addAndGet(method.getName().equals("readIndexes") ? 1 : 0);
                    return method.invoke(files, arguments);
                });
        try (var log = filled(counting)) {
            loads.set(0);
            long beganNanos = System.nanoTime();
            RefusedCalls.run(List.of("mincore"), () -> {
                for (int offset = 1; offset <= READS; offset++) {
                    readFrom(log, offset).close();
                }
            });
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
            assertTrue(loads.get() >= 1 && loads.get() <= 1 + seconds, loads + " loads in " + seconds + " s");
        }
    }

    @Test
    void filesAreSyncedSeparatelyWithoutSyncfs() throws Throwable {
        RefusedCalls.run(
                List.of("syncfs"),
                () -> assertTrue(new FileStorage().fileSystemSync(folder).isEmpty()));
    }

    private PartitionLog filled(Storage storage) throws IOException {
        var log = PartitionLog.open(storage, folder, TestLogs.IDENTITY, LogConfig.defaults());
        log.beginEpoch(TestLogs.EPOCH);
        TestLogs.append(log, RECORDS, 100);
        return log;
    }

    /// Reads as a thread that serves many clients, which asks whether the index is cached.
    private static LogSlice readFrom(PartitionLog log, long offset) {
        return CachedReads.only(
                () -> assertDoesNotThrow(() -> TestLogs.slice(log, new Offset(offset), 1 << 20, log.logEndOffset())));
    }

    private static ByteBuffer send(LogSlice slice, SocketChannel sender, SocketChannel receiver) throws IOException {
        var received = ByteBuffer.allocate(slice.length());
        int sent = 0;
        while (received.hasRemaining()) {
            if (sent < slice.length()) {
                sent += (int) slice.transferTo(sent, slice.length() - sent, sender);
            }
            receiver.read(received);
        }
        return received.flip();
    }
}
