package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A client behind a link with a round trip of a second. The test counts the bytes on the link, not the time.
@Tag("slow")
@Timeout(240)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class DistantClientTest {
    private static final String HOST = "127.0.0.2";
    private static final int RECORDS = 300;
    private static final int TWO_FIRST_WINDOWS = 2 << 20;

    private final ScheduledExecutorService link = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong writtenPeak = new AtomicLong();
    private final AtomicLong readPeak = new AtomicLong();

    @Test
    void bothDirectionsOutgrowTheirFirstWindow(@TempDir Path folder) throws Exception {
        try (var node = NodeSetup.in(folder)
                        .with(NodeKeys.CLIENT_ADVERTISED_HOST, HOST)
                        .start();
                var listener = new ServerSocket(node.clientPort(), 1, InetAddress.getByName(HOST));
                var client = WeirlogClient.connect(HOST + ":" + listener.getLocalPort())) {
            node.createTopic("t", 12, Map.of());
            Thread.ofPlatform().daemon().start(() -> accept(listener));
            var producer = client.producer();
            var value = "v".repeat(100 << 10);
            IntStream.range(0, RECORDS)
                    .mapToObj(_ -> producer.send("t", value))
                    .toList()
                    .forEach(CompletableFuture::join);
            var consumer = client.consumer(ConsumerOptions.builder().topic("t").build());
            var read = new AtomicLong();
            await(() -> read.addAndGet(consumer.poll(Duration.ofSeconds(1)).size()) == RECORDS);
        } finally {
            link.shutdownNow();
        }
        var peaks = "bytes in flight: " + writtenPeak + " written, " + readPeak + " read";
        System.out.println(peaks);
        assertTrue(Math.min(writtenPeak.get(), readPeak.get()) > TWO_FIRST_WINDOWS, peaks);
    }

    private void accept(ServerSocket listener) {
        try {
            while (true) {
                var client = listener.accept();
                var broker = new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort());
                Thread.ofPlatform().daemon().start(() -> carry(client, broker, writtenPeak));
                Thread.ofPlatform().daemon().start(() -> carry(broker, client, readPeak));
            }
        } catch (IOException e) {
            // The test has closed the listener.
        }
    }

    private void carry(Socket from, Socket to, AtomicLong peak) {
        var inFlight = new AtomicLong();
        var buffer = new byte[256 << 10];
        try (to;
                var in = from.getInputStream()) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                var bytes = Arrays.copyOf(buffer, count);
                peak.accumulateAndGet(inFlight.addAndGet(count), Math::max);
                var _ = link.schedule(
                        () -> {
                            to.getOutputStream().write(bytes);
                            return inFlight.addAndGet(-bytes.length);
                        },
                        500,
                        TimeUnit.MILLISECONDS);
            }
        } catch (IOException e) {
            // The other direction has closed the connection.
        }
    }
}
