package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.cluster.Restarts.BROKERS;
import static io.weirlog.deploy.cluster.Restarts.assertAllLed;
import static io.weirlog.deploy.cluster.Restarts.assertAllThere;
import static io.weirlog.deploy.cluster.Restarts.copy;
import static io.weirlog.deploy.cluster.Restarts.delete;
import static io.weirlog.deploy.cluster.Restarts.topics;
import static io.weirlog.deploy.cluster.Restarts.write;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes, each a controller and a broker, are killed at once. If two come back with their disks, they soon
/// lead all partitions and hold every acknowledged record. One alone must not serve, nor may two empty ones form a
/// new cluster.
@Tag("long")
@Timeout(300)
class VoterRestartsTest {
    private static final Map<String, List<String>> WRITTEN = new LinkedHashMap<>();

    @TempDir
    private static Path killed;

    @TempDir
    private Path folder;

    @BeforeAll
    static void writeAndKill() throws Exception {
        try (var servers = processes(killed)) {
            servers.startAll();
            try (var client = servers.client()) {
                topics().forEach(client.admin()::createTopic);
                write(client, WRITTEN, "record");
            }
            servers.killAll();
        }
    }

    @Test
    void twoLeadWhileTheThirdIsWiped() throws Exception {
        try (var servers = restored()) {
            delete(servers.dataDir(1));
            var wiped = servers.launch(1);
            assertServedBy(servers, 2, 3);
            wiped.line(line -> line.contains("weirlog controller remove 1"));
            assertNeverReady(wiped);
        }
    }

    @Test
    void twoLeadWhileTheThirdStaysAway() throws Exception {
        try (var servers = restored()) {
            assertServedBy(servers, 1, 2);
        }
    }

    @Test
    void nobodyLeadsIfTwoAreWiped() throws Exception {
        try (var servers = restored()) {
            delete(servers.dataDir(1));
            delete(servers.dataDir(3));
            var nodes = List.of(servers.launch(1), servers.launch(2), servers.launch(3));
            for (var node : nodes) {
                node.line(line -> line.contains("waiting for a majority of the controllers"));
            }
            try (var client = client(List.of(servers.address(2)))) {
                var refusal = assertThrows(WeirlogException.class, client.admin()::health);
                assertTrue(refusal.getMessage().contains("a majority of the controllers"), refusal::getMessage);
            }
            nodes.forEach(VoterRestartsTest::assertNeverReady);
        }
    }

    private static void assertServedBy(ServerProcesses servers, int one, int other) throws InterruptedException {
        var launched = System.nanoTime();
        servers.startEach(servers::launch, one, other);
        var started = System.nanoTime();
        try (var client = client(List.of(servers.address(one), servers.address(other)))) {
            assertAllLed(client, Set.of(one, other), started);
            var led = System.nanoTime();
            assertAllThere(client, WRITTEN, 2);
            System.out.printf(
                    "nodes %d and %d: ready after %d ms, all led after %d ms, all read after %d ms%n",
                    one,
                    other,
                    TimeUnit.NANOSECONDS.toMillis(started - launched),
                    TimeUnit.NANOSECONDS.toMillis(led - launched),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - launched));
        }
    }

    private static WeirlogClient client(List<String> addresses) {
        return WeirlogClient.builder()
                .bootstrap(addresses)
                .requestTimeout(Duration.ofSeconds(5))
                .build();
    }

    private static void assertNeverReady(Run node) {
        assertTrue(node.isAlive(), node::output);
        assertFalse(node.lines().stream().anyMatch(line -> line.startsWith("ready ")), node::output);
    }

    private ServerProcesses restored() throws InterruptedException {
        var disks = folder.resolve("disks");
        copy(killed, disks);
        return processes(disks);
    }

    private static ServerProcesses processes(Path disks) {
        var net = ProcessHandle.current().pid() % 250;
        return new ServerProcesses(
                disks, BROKERS, id -> "127.83." + net + "." + id, id -> List.of(), List.of("http.port=off"));
    }
}
