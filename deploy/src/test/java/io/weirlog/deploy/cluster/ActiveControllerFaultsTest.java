package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A successor tells a paused active controller from a killed one. The session is so long that it never expires here;
/// `-Dweirlog.session.ms=3000` tries the default.
@Tag("long")
@Timeout(240)
class ActiveControllerFaultsTest {
    private static final int SESSION_MILLIS = Integer.getInteger("weirlog.session.ms", 120_000);
    private static final int NODES = 3;
    private static final String TOPIC = "orders";
    private static final Duration PAUSE = Duration.ofSeconds(2);

    @Test
    void aPauseMovesNoLeaderAndAKillNeedsNoSession(@TempDir Path folder) throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, NODES, "broker.session.timeout.ms=" + SESSION_MILLIS)) {
            servers.startAll();
            try (var client = servers.client()) {
                client.admin().createTopic(new NewTopic(TOPIC, NODES, NODES, Map.of()));
                var before = leaders(client);
                int paused = lastingActive(servers, client);

                servers.pause(paused);
                TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
                servers.resume(paused);

                int killed = lastingActive(servers, client);
                assertEquals(before, leaders(client), () -> "node " + paused + " was paused\n" + servers.output());

                try (var survivor = WeirlogClient.builder()
                        .bootstrap(servers.address(killed % NODES + 1))
                        .bootstrapOnly(true)
                        .build()) {
                    assertEquals(0, fenced(survivor));
                    long beginNanos = System.nanoTime();
                    servers.kill(killed);
                    await("the fencing of the killed controller", () -> fenced(survivor) == 1);
                    System.out.printf(
                            "node %d was paused; node %d was killed, and fenced after %d ms%n",
                            paused, killed, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
                }
            }
        }
    }

    /// Returns a controller that has been active for two seconds. The successor of a new one starts as after an outage.
    private static int lastingActive(ServerProcesses servers, WeirlogClient client) throws InterruptedException {
        while (true) {
            int active = servers.activeController();
            long term = term(client);
            TimeUnit.SECONDS.sleep(2);
            if (term == term(client) && active == servers.activeController()) {
                return active;
            }
        }
    }

    private static long term(WeirlogClient client) {
        return eventually(
                        () -> client.controllers().describe(),
                        found -> found.active().isPresent())
                .term();
    }

    private static List<String> leaders(WeirlogClient client) {
        return client.admin().describeTopic(TOPIC).partitions().stream()
                .map(partition -> String.valueOf(partition.leader()))
                .toList();
    }

    private static long fenced(WeirlogClient client) {
        return client.admin().describeCluster().brokers().stream()
                .filter(broker -> broker.fenced())
                .count();
    }
}
