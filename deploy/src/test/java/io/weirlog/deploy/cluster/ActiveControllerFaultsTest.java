package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.WeirlogClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A successor tells a paused active controller from a killed one. The session is so long that it never expires here.
@Tag("long")
@Timeout(240)
class ActiveControllerFaultsTest {
    private static final int NODES = 3;
    /// This exceeds the grace period, and the time after which brokers know an active controller.
    private static final Duration SETTLE = Duration.ofSeconds(2);

    @Test
    void aPausedControllerKeepsItsSessionAndAKilledOneLosesIt(@TempDir Path folder) throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, NODES, "broker.session.timeout.ms=600000")) {
            servers.startAll();
            int paused = lastingActive(servers);
            try (var other = clientBeside(servers, paused)) {
                assertEquals(0, fenced(other));
                servers.pause(paused);
                var _ = eventually(
                        () -> other.controllers().describe().active(),
                        active -> active.filter(id -> id.value() != paused).isPresent());
                TimeUnit.MILLISECONDS.sleep(SETTLE.toMillis());
                assertEquals(0, fenced(other), servers::output);
                servers.resume(paused);
            }

            int killed = lastingActive(servers);
            try (var other = clientBeside(servers, killed)) {
                assertEquals(0, fenced(other));
                long beginNanos = System.nanoTime();
                servers.kill(killed);
                var _ = eventually(() -> fenced(other), count -> count == 1);
                System.out.printf(
                        "the killed controller was fenced after %d ms%n",
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
            }
        }
    }

    /// Returns a controller that has been active for a while. The successor of a new one starts as after an outage.
    private static int lastingActive(ServerProcesses servers) throws InterruptedException {
        while (true) {
            int active = servers.activeController();
            TimeUnit.MILLISECONDS.sleep(SETTLE.toMillis());
            if (active == servers.activeController()) {
                return active;
            }
        }
    }

    private static WeirlogClient clientBeside(ServerProcesses servers, int node) {
        return WeirlogClient.builder()
                .bootstrap(servers.address(node % NODES + 1))
                .bootstrapOnly(true)
                .requestTimeout(Duration.ofSeconds(10))
                .build();
    }

    private static long fenced(WeirlogClient client) {
        return client.admin().describeCluster().brokers().stream()
                .filter(broker -> broker.fenced())
                .count();
    }
}
