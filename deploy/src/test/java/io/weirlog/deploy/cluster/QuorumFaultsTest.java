package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Controllers;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three processes on three hosts keep the metadata, which change all the time through each of them, while one
/// controller is cut off, stands still, or finds the end of its log torn. At the end all that was acknowledged is true
/// on each node, and all have the same metadata.
@Tag("long")
@Timeout(240)
@Needs(Tool.NETWORK_NAMESPACES)
class QuorumFaultsTest {
    private static final int NODES = 3;
    private static final String WATCHED = "watched";
    private static final Duration SESSION = Duration.ofSeconds(2);
    private static final Pattern FENCED = Pattern.compile("BrokerLife\\[id=(\\d+)");
    private static final int ACKS_MIN = 5;

    private final Map<Integer, Integer> fencingsExpected = new TreeMap<>();

    @TempDir
    private Path folder;

    @FunctionalInterface
    private interface Step {
        void run(int node) throws InterruptedException;
    }

    @Test
    void whatWasAcknowledgedIsTrueOnEachNode() throws Exception {
        var settings = List.of("broker.session.timeout.ms=" + SESSION.toMillis(), "http.port=off");
        try (var hosts = Namespaces.create(NODES);
                var servers = new ServerProcesses(folder, NODES, hosts::address, hosts::prefix, settings);
                var workload = new MetadataWorkload(WATCHED, servers.addresses())) {
            servers.startAll();
            try (var client = WeirlogClient.connect(servers.address(1))) {
                client.admin().createTopic(new NewTopic(WATCHED, 6, NODES, Map.of()));
            }
            workload.start();
            int follower = servers.activeController() % NODES + 1;
            var cut = SESSION.plusSeconds(2);
            struck(servers, workload, follower, cut, hosts::unplug, hosts::plug);
            struck(servers, workload, servers.activeController(), cut, hosts::unplug, hosts::plug);
            var still = SESSION.multipliedBy(3);
            struck(servers, workload, servers.activeController(), still, servers::pause, servers::resume);
            tornEnd(servers, servers.activeController() % NODES + 1);
            workload.finish();
            for (var address : servers.addresses()) {
                await(
                        () -> workload.anomaliesAt(address).toString(),
                        () -> workload.anomaliesAt(address).isEmpty());
            }
            compareMetadata(servers);
            servers.stopAll();
        }
    }

    /// A fault hits one node for a while. The others go on, and take that node out of service but no other one.
    private void struck(
            ServerProcesses servers, MetadataWorkload workload, int node, Duration lasts, Step begin, Step end)
            throws InterruptedException {
        awaitAllInService(servers);
        var acknowledgedBefore = workload.acknowledged();
        begin.run(node);
        TimeUnit.NANOSECONDS.sleep(lasts.toNanos());
        await(
                "the others go on without node " + node,
                () -> others(node).stream()
                        .allMatch(other ->
                                count(workload.acknowledged(), other) >= count(acknowledgedBefore, other) + ACKS_MIN));
        // After a slow election the others go on before the former leader's session has ended.
        await("the fencing of node " + node, () -> isFenced(servers, node));
        end.run(node);
        awaitAllInService(servers);
        fencingsExpected.merge(node, 1, Integer::sum);
        assertEquals(fencingsExpected, fencings(servers, node));
    }

    private static boolean isFenced(ServerProcesses servers, int node) {
        try (var client = client(servers.address(others(node).getFirst()))) {
            return client.admin().describeCluster().brokers().stream()
                    .anyMatch(broker -> broker.fenced() && broker.id().value() == node);
        } catch (WeirlogException _) {
            return false;
        }
    }

    private static int count(Map<Integer, Integer> counts, int node) {
        return counts.getOrDefault(node, 0);
    }

    /// By the log: how often each broker was taken out of service so far.
    private static Map<Integer, Integer> fencings(ServerProcesses servers, int node) throws InterruptedException {
        var counts = new TreeMap<Integer, Integer>();
        var log = servers.dataDir(others(node).getFirst()).toString();
        try (var dump = Run.weirlog("metadata", "dump", log)) {
            for (var line : dump.success()) {
                if (line.contains("command=FenceBrokers ")) {
                    FENCED.matcher(line)
                            .results()
                            .forEach(broker -> counts.merge(Integer.valueOf(broker.group(1)), 1, Integer::sum));
                }
            }
        }
        return counts;
    }

    /// The node was killed while it wrote its log. It cuts that write, and replaces itself if it had acknowledged it.
    private static void tornEnd(ServerProcesses servers, int node) throws Exception {
        servers.run(node).kill();
        tearLastEntry(servers.dataDir(node));
        servers.launch(node).line(line -> line.contains("had not finished"));
        servers.awaitReady(node);
        awaitAllInService(servers);
    }

    /// What was written last reaches the disk in part: its end is still zeros.
    private static void tearLastEntry(Path dataDir) throws IOException {
        Path log;
        try (var files = Files.walk(dataDir.resolve("metadata"))) {
            log = files.filter(file -> String.valueOf(file.getFileName()).startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        Arrays.fill(bytes, end - 6, end, (byte) 0);
        Files.write(log, bytes);
    }

    private static List<Integer> others(int node) {
        return IntStream.rangeClosed(1, NODES)
                .filter(other -> other != node)
                .boxed()
                .toList();
    }

    private static WeirlogClient client(String address) {
        return WeirlogClient.builder()
                .bootstrap(address)
                .requestTimeout(Duration.ofSeconds(2))
                .build();
    }

    /// Each node says so of all.
    private static void awaitAllInService(ServerProcesses servers) throws InterruptedException {
        for (int node = 1; node <= NODES; node++) {
            var address = servers.address(node);
            var said = new AtomicReference<>("nothing");
            await(
                    () -> "all brokers are in service, says " + address + "; it said: " + said + "\n"
                            + servers.output(),
                    () -> {
                        try (var client = client(address)) {
                            var cluster = client.admin().describeCluster();
                            said.set(cluster.toString());
                            return cluster.brokers().size() == NODES
                                    && cluster.brokers().stream().noneMatch(broker -> broker.fenced());
                        } catch (WeirlogException e) {
                            said.set(e.toString());
                            return false;
                        }
                    });
        }
    }

    private static Controllers.MetadataHash hashAt(String address) {
        try (var client = client(address)) {
            return client.controllers().hash();
        }
    }

    /// The same index, the same hash: by what the nodes say, and by what is on their disks.
    private static void compareMetadata(ServerProcesses servers) throws InterruptedException {
        var hashes = eventually(
                () -> servers.addresses().stream().map(QuorumFaultsTest::hashAt).toList(),
                found -> found.stream()
                        .allMatch(hash -> hash.index() == found.getFirst().index()));
        var expected = hashes.getFirst().index() + " " + hashes.getFirst().hash();
        for (var hash : hashes) {
            assertEquals(expected, hash.index() + " " + hash.hash());
        }
        for (var node = 1; node <= NODES; node++) {
            var at = Long.toString(hashes.getFirst().index());
            var directory = servers.dataDir(node).toString();
            try (var offline = Run.weirlog("metadata", "hash", directory, "--at", at)) {
                assertEquals(List.of(expected), offline.success());
            }
        }
    }
}
