package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.Offset;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Slices that a log sends by itself.
@Timeout(60)
class SliceTransferTest {
    /// More than a socket takes at once.
    private static final int VALUE_BYTES = 8 << 20;

    @TempDir
    Path directory;

    private PartitionLog log;
    private LogSlice slice;

    @BeforeEach
    void open() throws IOException {
        var config = LogConfig.builder()
                .segmentBytes(64 << 20)
                .messageBytesMax(2 * VALUE_BYTES)
                .build();
        log = TestLogs.openLeader(directory, config);
        log.append(List.of(TestLogs.batch(3, 100), TestLogs.batch(1, VALUE_BYTES)), TestLogs.EPOCH, TestLogs.NOW);
        slice = TestLogs.slice(log, Offset.ZERO, Integer.MAX_VALUE, log.logEndOffset());
    }

    @AfterEach
    void close() throws IOException {
        slice.close();
        log.close();
    }

    /// From every place on, as a network does that takes one piece after the other.
    private static void sendAll(LogSlice slice, WritableByteChannel target) throws IOException {
        for (long sent = 0; sent < slice.length(); ) {
            sent += slice.transferTo((int) sent, slice.length() - (int) sent, target);
        }
    }

    @Test
    void sendsItselfToASocket() throws Exception {
        try (var listening =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var sender = SocketChannel.open(listening.getLocalAddress());
                var receiver = listening.accept()) {
            sender.configureBlocking(false);
            var received = CompletableFuture.supplyAsync(() -> read(receiver, slice.length()));
            sendAll(slice, sender);
            assertEquals(TestLogs.bytes(slice), received.get());
        }
    }

    /// The socket refers to the file's pages until the receiver has read them.
    @Test
    void truncationsDoNotChangeBytesThatWaitInASocket() throws Exception {
        slice.close();
        log.cuts().truncateTo(new Offset(3));
        log.append(List.of(TestLogs.batch(1, 500), TestLogs.batch(1, 500)), TestLogs.EPOCH, TestLogs.NOW);
        slice = TestLogs.slice(log, Offset.ZERO, Integer.MAX_VALUE, new Offset(4));
        var sent = TestLogs.bytes(slice);
        try (var listening =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var sender = SocketChannel.open(listening.getLocalAddress());
                var receiver = listening.accept()) {
            sendAll(slice, sender);
            slice.close();
            log.cuts().truncateTo(new Offset(4));
            log.cuts().truncateTo(new Offset(3));
            log.append(List.of(TestLogs.batch(2, 400)), TestLogs.EPOCH, TestLogs.NOW);
            assertEquals(sent, read(receiver, sent.remaining()));
        }
    }

    private static ByteBuffer read(SocketChannel receiver, int count) {
        var bytes = ByteBuffer.allocate(count);
        try {
            while (bytes.hasRemaining() && receiver.read(bytes) >= 0) {}
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return bytes.flip();
    }

    @Test
    void sendsItselfToAnythingElse() throws IOException {
        checkThatItSendsItself();
    }

    private void checkThatItSendsItself() throws IOException {
        var received = new ByteArrayOutputStream();
        sendAll(slice, Channels.newChannel(received));
        assertEquals(TestLogs.bytes(slice), ByteBuffer.wrap(received.toByteArray()));
    }

    @Test
    void aCopyIsSentAsTheFileIs() throws IOException {
        var copy = ByteBuffer.allocate(slice.length() + 7).position(7);
        slice.copyTo(copy);
        try (var copied = LogSlice.ofCopy(copy.position(7), slice.baseOffset(), slice.nextOffset())) {
            var received = new ByteArrayOutputStream();
            sendAll(copied, Channels.newChannel(received));
            assertEquals(TestLogs.bytes(slice), ByteBuffer.wrap(received.toByteArray()));
            assertEquals(TestLogs.bytes(slice), TestLogs.bytes(copied));
        }
    }

    /// The file, which others use, is open all the same.
    @Test
    void failsIfNobodyTakesIt() throws IOException {
        var closed = Channels.newChannel(new ByteArrayOutputStream());
        closed.close();
        assertThrows(IOException.class, () -> slice.transferTo(0, slice.length(), closed));
        checkThatItSendsItself();
    }
}
