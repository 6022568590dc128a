package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.deploy.cluster.Restarts.delete;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What becomes of a running cluster when `controllers.…` of the chart change, as docs/guides/kubernetes.md says: its
/// nodes are restarted from the last one down, each with the new list of controllers.
@Timeout(900)
@Tag("side-by-side")
@Tag("long")
class ControllerValuesTest {
    private static final int BROKERS = 5;
    /// A node that only the changed values know.
    private static final int SEPARATE = 6;

    private static final String TOPIC = "orders";

    @TempDir
    private Path folder;

    @Test
    void aClusterGrowsAndNeverBecomesTwo() throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, BROKERS)) {
            servers.startEach(id -> servers.launchAmong(id, 1), 1, 2, 3);
            try (var client = WeirlogClient.connect(servers.address(1))) {
                client.admin().createTopic(new NewTopic(TOPIC, 3, 3, Map.of()));
            }
            produce(servers, 1);
            separateControllersGetNobody(servers);
            try (var stream = new TopicStream(servers.addresses())) {
                restart(servers, 3, 1, 2, 3);
                assertEquals(List.of(1, 2, 3), servers.voters());
                stream.awaitMore();

                // New pods start together, and those that run are restarted after them.
                servers.startEach(id -> servers.launchAmong(id, 1, 2, 3, 4, 5), 5, 4);
                restart(servers, 3, 1, 2, 3, 4, 5);
                assertEquals(List.of(1, 2, 3, 4, 5), servers.voters());
                stream.awaitMore();

                volumeIsLost(servers, 5);
                assertEquals(List.of(1, 2, 3, 4, 5), servers.voters());
                System.out.println(stream.finish() + ", while the controllers became 5");
                servers.addresses().forEach(stream::assertShownBy);
            }
            produce(servers, 2);
            var consume = Command.run(
                    "consume",
                    TOPIC,
                    "--from",
                    "earliest",
                    "--max-records",
                    "2",
                    "--timeout",
                    "60s",
                    "-b",
                    servers.address(5));
            assertTrue(consume.success().containsAll(List.of("record 1", "record 2")), consume::output);
            servers.stopAll();
        }
    }

    private static void produce(ServerProcesses servers, int number) {
        Command.runWithInput("record " + number + "\n", "produce", TOPIC, "-b", servers.address(number))
                .success();
    }

    /// As with `controllers.separate=true` where nothing refuses it: a new quorum begins, which knows nothing.
    private void separateControllersGetNobody(ServerProcesses servers) throws Exception {
        try (var separate = servers.launchAmong(SEPARATE, SEPARATE)) {
            servers.awaitReady(SEPARATE);
            servers.run(3).stop();
            var refused = servers.launchAmong(3, SEPARATE);
            assertNotEquals(0, refused.exitCode(), refused::output);
            assertTrue(refused.output().contains("the metadata has no broker 3"), refused::output);
            servers.run(1).stop();
            var controller = servers.launchBroker(1, SEPARATE);
            assertNotEquals(0, controller.exitCode(), controller::output);
            assertTrue(controller.output().contains("this node is a controller"), controller::output);
            separate.kill();
        }
        servers.startEach(id -> servers.launchAmong(id, 1), 1, 3);
        try (var files = Files.walk(folder)) {
            assertTrue(files.noneMatch(file -> file.toString().contains(".stray")));
        }
    }

    /// From the last one down, each once the cluster can do without it.
    private static void restart(ServerProcesses servers, int last, int... controllers) throws InterruptedException {
        for (int id = last; id >= 1; id--) {
            int node = id;
            eventually("a stop of node " + node + " to be safe", () -> canStop(servers, node));
            servers.run(id).stop();
            servers.launchAmong(id, controllers);
            servers.awaitReady(id);
        }
    }

    /// As far as the controllers go: the stream's topics have a single replica each.
    private static boolean canStop(ServerProcesses servers, int node) {
        try (var client = WeirlogClient.builder()
                .bootstrap(servers.address(node))
                .requestTimeout(Duration.ofSeconds(5))
                .build()) {
            var controllers = client.controllers().describe();
            return controllers.active().isPresent()
                    && controllers.controllers().stream()
                            .allMatch(one -> one.progress()
                                    .filter(progress -> progress.lagEntries() < 100)
                                    .isPresent());
        }
    }

    /// The pod comes back with an empty volume, waits until its old self was removed, and joins.
    private static void volumeIsLost(ServerProcesses servers, int id) throws Exception {
        servers.run(id).kill();
        delete(servers.dataDir(id));
        var waiting = servers.launchAmong(id, IntStream.rangeClosed(1, BROKERS).toArray());
        waiting.line(line -> line.contains("weirlog controller remove " + id));
        var said = new ArrayList<String>();
        await(() -> "the removal: " + said, () -> {
            var removal = Command.run("controller", "remove", Integer.toString(id), "-b", servers.address(1));
            said.add(removal.output());
            return removal.exitCode() == 0;
        });
        servers.awaitReady(id);
    }
}
