package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Await;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.replication.link.FromLeader;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.tls.NodeTls;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A machine that vanishes closes no connection: sockets that take bytes and never answer stand for it.
class VanishedLeaderTest {
    private static final BrokerId LEADER = new BrokerId(2);
    private static final int WAIT_MILLIS_MAX = 10_000;

    private static final ReplicaTransport.Listener DEAF = new Deaf(new CompletableFuture<>());

    @AutoClose
    private final StreamThreads threads = new StreamThreads();

    record Deaf(CompletableFuture<String> end, CountDownLatch arrived) implements ReplicaTransport.Listener {
        Deaf(CompletableFuture<String> end) {
            this(end, new CountDownLatch(1));
        }

        @Override
        public void arriving() {
            arrived.countDown();
        }

        @Override
        public void received(FromLeader message) {
            message.release().run();
        }

        @Override
        public void heartbeat() {
            // Nobody waits for one.
        }

        @Override
        public void ended(String why) {
            end.complete(why);
        }
    }

    private static ServerSocket listening() throws Exception {
        var socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        socket.setSoTimeout(WAIT_MILLIS_MAX);
        return socket;
    }

    private static Optional<Endpoint> addressOf(ServerSocket socket) {
        return Optional.of(new Endpoint(socket.getInetAddress().getHostAddress(), socket.getLocalPort()));
    }

    private BrokerTransport transport(Supplier<Optional<Endpoint>> address) {
        return new BrokerTransport(
                new NodeIdentity("test-cluster", new BrokerId(1)),
                NodeTls.off(new SimpleMeterRegistry()),
                _ -> address.get(),
                threads,
                1 << 20);
    }

    @Test
    void theNextStreamConnectsAnewAndToTheNewAddress() throws Exception {
        try (var before = listening();
                var moved = listening()) {
            var address = new AtomicReference<>(addressOf(before));
            try (var transport = transport(address::get)) {
                var first = transport.connect(LEADER, DEAF);
                try (var connection = before.accept()) {
                    assertEquals(4, beginningOf(connection).length());
                    first.close("the leader was silent");
                    // Returns at the connection's end.
                    connection.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
                var second = transport.connect(LEADER, DEAF);
                before.accept().close();
                second.close("the leader was silent");
                address.set(addressOf(moved));
                transport.connect(LEADER, DEAF);
                try (var connection = moved.accept()) {
                    assertEquals(moved.getLocalPort(), connection.getLocalPort());
                }
            }
        }
    }

    private static String beginningOf(Socket connection) throws IOException {
        connection.setSoTimeout(WAIT_MILLIS_MAX);
        return new String(connection.getInputStream().readNBytes(4), StandardCharsets.ISO_8859_1);
    }

    @Test
    void thePartOfAFrameIsASignOfLife() throws Exception {
        var arrived = new CountDownLatch(1);
        try (var leader = listening();
                var transport = transport(() -> addressOf(leader))) {
            transport.connect(LEADER, new Deaf(new CompletableFuture<>(), arrived));
            try (var connection = leader.accept()) {
                connection.getOutputStream().write(new byte[] {0, 1, 0, 0, 0, 42});
                assertTrue(arrived.await(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS));
            }
        }
    }

    /// A disk may hold up the threads of one side for seconds.
    @Test
    void aBrokerFollowsWhileTheStreamsOfItsOwnFollowersWait() throws Exception {
        var waits = new CountDownLatch(1);
        threads.group()
                .forEach(thread -> thread.execute(() -> {
                    try {
                        waits.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }));
        try (var leader = listening();
                var transport = transport(() -> addressOf(leader))) {
            transport.connect(LEADER, DEAF);
            try (var connection = leader.accept()) {
                assertEquals(4, beginningOf(connection).length());
            }
        } finally {
            waits.countDown();
        }
    }

    @Test
    void aBrokerNoticesThatItsOwnReaderIsBlocked() throws Exception {
        var waits = new CountDownLatch(1);
        threads.following().execute(() -> Await.awaitQuietly(waits));
        try {
            Await.await("the reader is blocked", threads::isFollowingBlocked);
        } finally {
            waits.countDown();
        }
        Await.await("the reader is free", () -> !threads.isFollowingBlocked());
    }
}
