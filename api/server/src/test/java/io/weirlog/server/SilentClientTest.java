package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(180)
class SilentClientTest {
    private static final Path MANUAL = Path.of("../../docs/guides/languages.md");
    private static final Duration LATE_MAX = Duration.ofSeconds(2);
    /// The preface of HTTP/2, and an empty SETTINGS frame.
    private static final String GREETING = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    @Test
    void aFrozenMemberLeavesItsGroupAfterTheDocumentedTime(@TempDir Path folder) throws Exception {
        var loopback = InetAddress.getLoopbackAddress();
        var port = FreePorts.next();
        try (var node = NodeSetup.in(folder)
                        .with(RequestKeys.CLIENT_SILENCE_TIMEOUT, "3s")
                        .start();
                var proxy = new LossyProxy(
                        new InetSocketAddress(loopback, port), new InetSocketAddress(loopback, node.clientPort()))) {
            node.create("orders", 1);
            var client = WeirlogClient.builder()
                    .bootstrap("127.0.0.1:" + port)
                    .bootstrapOnly(true)
                    .build();
            try {
                var member = client.groupConsumer(
                        GroupOptions.builder("billing").topic("orders").build());
                await("the member has its partition", () -> {
                    var _ = member.poll(Duration.ofMillis(10));
                    return !member.assignment().isEmpty();
                });
                proxy.freeze();
                var documented = documentedFor("3s");
                var measured = timeUntilClosed(node.clientPort());
                assertTrue(
                        measured.compareTo(documented) >= 0 && measured.compareTo(documented.plus(LATE_MAX)) < 0,
                        measured::toString);
                await(
                        () -> "the group is empty",
                        LATE_MAX.multipliedBy(2),
                        () -> node.client()
                                .groups()
                                .describe("billing")
                                .members()
                                .isEmpty());
            } finally {
                client.close(Duration.ZERO);
            }
        }
    }

    private static Duration documentedFor(String setting) throws IOException {
        var row = Pattern.compile("(?m)^\\| `" + setting + "` \\| (\\d+) s \\|").matcher(Files.readString(MANUAL));
        assertTrue(row.find(), "the manual has no time for " + setting);
        return Duration.ofSeconds(Long.parseLong(row.group(1)));
    }

    private static Duration timeUntilClosed(int port) throws IOException {
        long beganNanos = System.nanoTime();
        try (var silent = new Socket(InetAddress.getLoopbackAddress(), port)) {
            silent.setSoTimeout(60_000);
            silent.getOutputStream().write(GREETING.getBytes(StandardCharsets.US_ASCII));
            silent.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }
}
