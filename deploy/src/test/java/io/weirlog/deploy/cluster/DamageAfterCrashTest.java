package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.cluster.LoadedCluster.NODES;
import static io.weirlog.deploy.cluster.LoadedCluster.TOPIC;
import static io.weirlog.deploy.cluster.Restarts.copy;
import static io.weirlog.deploy.cluster.Restarts.delete;
import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.InternalTopics.OFFSETS;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.BitFlip.Victims;
import io.weirlog.deploy.cluster.DiskFaults.Harm;
import io.weirlog.deploy.cluster.StoredLog.Age;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes under load are killed at once, and come back with damaged, shortened, missing and older logs. Each
/// partition has a fault of its own. Nobody runs a command.
@Tag("long")
@Timeout(600)
@Needs(Tool.MOUNTS)
class DamageAfterCrashTest {
    @TempDir
    private Path folder;

    @TempDir
    private Path copies;

    @AutoClose
    private LoadedCluster cluster;

    private DiskFaults faults;

    private record Loss(String name, Age age, Harm harm) {}

    @BeforeEach
    void create() {
        // The replay of a journal would undo the damage to recent batches, and leave the replicas nothing to repair.
        cluster = new LoadedCluster(folder, "scrub.interval=10s", "log.sync.journal.enable=false");
        faults = new DiskFaults(cluster);
    }

    @Test
    void noRecordIsLostAndReplicasRepairEachOther() throws Throwable {
        cluster.start();
        cluster.step("old segments", faults::fillOldSegments);
        cluster.step("copies", this::copyRunningNodes);
        cluster.step("damaged logs", this::crashAndDamageLogs);
        cluster.step("an older data directory", this::crashAndRestoreADataDirectory);
        cluster.step("the end", cluster::finish);
        System.out.printf(
                "2 crashes of all nodes: %d damaged logs repaired (flipped bits, %s), and an older data directory; %s%n",
                faults.repaired(),
                losses().stream().map(Loss::name).collect(Collectors.joining(", ")),
                cluster.summary());
    }

    /// A node is paused meanwhile, so its copy is like a snapshot.
    private void copyRunningNodes() throws InterruptedException {
        for (var node : NODES) {
            cluster.servers.pause(node);
            copy(cluster.partitionsFolder(node), copyOf(cluster.partitionsFolder(node)));
            cluster.servers.resume(node);
        }
    }

    private void crashAndDamageLogs() throws Exception {
        cluster.awaitHealthy();
        var flips = BitFlip.at(Victims.LEADER, Victims.ALL);
        faults.planFlips(TOPIC, flips, 2);
        faults.planFlips(OFFSETS, flips, 2);
        var partitions = cluster.partitions(TOPIC).listIterator(flips.size());
        for (var loss : losses()) {
            for (var victims : List.of(Victims.LEADER, Victims.FOLLOWER)) {
                faults.plan(loss.name(), TOPIC, partitions.next(), victims, loss.age(), loss.harm());
            }
        }
        crash();
        faults.strike();
        cluster.servers.startAll();
        assertHeals();
    }

    private List<Loss> losses() {
        return List.of(
                new Loss("a missing folder", Age.ACTIVE, (log, _) -> delete(log.directory())),
                new Loss("an older copy", Age.ACTIVE, (log, _) -> restore(log.directory())),
                new Loss("a shortened old segment", Age.OLD, (_, batch) -> batch.cut(0)),
                new Loss("a shortened active segment", Age.ACTIVE, (_, batch) -> batch.cut(100)));
    }

    /// The node that leads most gets its copy back, and returns among the first two. A controller's own log must never
    /// be restored, so the copy has only the partitions, with their watermarks and the directory's generation.
    private void crashAndRestoreADataDirectory() throws Exception {
        var led = new HashMap<Integer, Integer>();
        cluster.partitions(TOPIC)
                .forEach(one -> led.merge(one.leader().orElseThrow().broker().value(), 1, Integer::sum));
        var nodes = NODES.stream()
                .sorted((one, other) -> led.getOrDefault(other, 0) - led.getOrDefault(one, 0))
                .toList();
        cluster.commitMore();
        crash();
        restore(cluster.partitionsFolder(nodes.getFirst()));
        var older = cluster.servers.launch(nodes.getFirst());
        cluster.servers.start(nodes.get(1));
        older.line(line -> line.contains("is an older copy"));
        cluster.servers.awaitReady(nodes.getFirst());
        cluster.servers.start(nodes.getLast());
        assertHeals();
    }

    private void assertHeals() throws Exception {
        cluster.readOverGrpc();
        cluster.readOverHttp();
        cluster.assertCommits();
        faults.awaitRepaired();
        cluster.readOverKafka();
    }

    /// A start notices only losses below the saved watermarks, so these must have passed what the copies have.
    private void crash() throws Exception {
        for (var topic : List.of(TOPIC, OFFSETS)) {
            var id = cluster.client.admin().describeTopic(topic).id().toString();
            var ends = cluster.ends(topic);
            // A copy may have one record that is not committed yet. The load adds more.
            var beyond = topic.equals(TOPIC) ? 2 : 0;
            for (var node : NODES) {
                await("node " + node + " saves the watermarks of " + topic, () -> hasSaved(node, id, ends, beyond));
            }
        }
        cluster.awaitHealthy();
        cluster.servers.killAll();
    }

    private boolean hasSaved(int node, String topicId, long[] ends, int beyond) throws IOException {
        return ends.length
                == Files.readAllLines(cluster.partitionsFolder(node).resolve("high-watermark-checkpoint")).stream()
                        .map(line -> line.split(" "))
                        .filter(words -> words[0].equals(topicId))
                        .filter(words -> Long.parseLong(words[2]) >= ends[Integer.parseInt(words[1])] + beyond)
                        .count();
    }

    private Path copyOf(Path directory) {
        var node = NODES.stream()
                .filter(one -> directory.startsWith(cluster.partitionsFolder(one)))
                .findAny()
                .orElseThrow();
        return copies.resolve("node-" + node)
                .resolve(cluster.partitionsFolder(node).relativize(directory));
    }

    private void restore(Path directory) throws IOException, InterruptedException {
        delete(directory);
        copy(copyOf(directory), directory);
    }
}
