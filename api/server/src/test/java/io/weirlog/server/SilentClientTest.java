package io.weirlog.server;

import static io.weirlog.testing.Await.await;

import io.weirlog.client.GroupOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.testing.FreePorts;
import io.weirlog.testing.LossyProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(180)
class SilentClientTest {
    /// With the default timeout, the broker would close the connection later than this.
    private static final Duration BEFORE_THE_DEFAULT = Duration.ofSeconds(25);

    @Test
    void aFrozenMemberLeavesItsGroupAfterTheConfiguredSilence(@TempDir Path folder) throws Exception {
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
                await(
                        () -> "the group is empty",
                        BEFORE_THE_DEFAULT,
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
}
