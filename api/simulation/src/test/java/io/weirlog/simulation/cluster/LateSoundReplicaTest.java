package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.Acks;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Both replicas crash before they have saved a watermark. One has lost the last batch unnoticed, and leads before the
/// other starts. Node 1 is the controller and stays.
@Tag("slow")
@VirtualTime
class LateSoundReplicaTest {
    private static final String FLIPPED = "flipped";
    private static final String OLDER = "older";
    private static final String WRITTEN = "written";
    private static final List<String> TOPICS = List.of(FLIPPED, OLDER, WRITTEN);
    private static final int SHORT = 2;
    private static final int SOUND = 3;

    @Test
    void itsRecordsAreTakenBackOrElseReported() throws IOException {
        try (var cluster = new VirtualCluster(3, 1)
                .with(StorageKeys.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS, "600000")
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "6000")
                .with(ControllerKeys.DISK_TIMEOUT_MS, "30000")
                .startAll()) {
            var node = cluster.node(1);
            var configs = Map.of("durability", "fsync", "min.insync.replicas", "2");
            TOPICS.forEach(topic -> node.admin().createTopic(topicRequestOn(topic, configs, SHORT, SOUND)));
            TOPICS.forEach(topic -> append(node, topic, Acks.ACKS_ALL, numbers(0, 30)));
            var older = cluster.disk(SHORT).recoverAs(LossMode.ALL_KEPT, 0);
            TOPICS.forEach(topic -> append(node, topic, Acks.ACKS_ALL, numbers(30, 60)));
            cluster.kill(SHORT);
            cluster.kill(SOUND);
            loseTheLastBatches(cluster.disk(SHORT), older, cluster.dataDirectory(SHORT));

            cluster.start(SHORT);
            await(() -> TOPICS.stream()
                    .allMatch(topic ->
                            node.describe(topic).getPartitions(0).getLeader().getBrokerId() == SHORT));
            cluster.awaitServing();
            append(node, WRITTEN, Acks.ACKS_LEADER, "alone");
            cluster.start(SOUND);
            TOPICS.forEach(topic -> node.awaitInSync(topic, 2));

            for (var topic : List.of(FLIPPED, OLDER)) {
                append(node, topic, Acks.ACKS_ALL, "60");
                assertEquals(List.of(numbers(0, 61)), node.values(topic, 0), topic);
            }
            await(() -> !cutRecords(node).isEmpty());
            var problem = cutRecords(node).getFirst();
            assertEquals(1, problem.getCount(), problem::getMessage);
            assertTrue(problem.getMessage().matches("(?s).*broker 3 keeps offsets 30 to 59 in \\S+/written-0\n.*"));
        }
    }

    private static void loseTheLastBatches(FaultyStorage disk, FaultyStorage older, Path folder) throws IOException {
        var segment = folder.resolve(FLIPPED + "-0/00000000000000000000.log");
        // A single wrong bit would not pass for a torn write.
        long bit = 8 * (disk.sizeBytes(segment) - 2);
        disk.flipBit(segment, bit);
        disk.flipBit(segment, bit + 1);
        // The synced offset may lag after a power failure.
        putBack(disk, older, folder.resolve(FLIPPED + "-0/synced-offset"));
        putBack(disk, older, folder.resolve(OLDER + "-0"));
        putBack(disk, older, folder.resolve(WRITTEN + "-0"));
    }

    private static void putBack(FaultyStorage disk, FaultyStorage older, Path path) throws IOException {
        for (var file : disk.sizesBelow(path).keySet()) {
            disk.delete(file);
        }
        for (var file : older.sizesBelow(path).keySet()) {
            try (var out = disk.openForWrite(file)) {
                out.write(0, ByteBuffer.wrap(older.content(file)));
            }
        }
    }

    private static void append(VirtualNode node, String topic, Acks acks, String... values) {
        var request =
                appendOf(topic, 0, NodeCalls.records(values)).setAcks(acks).build();
        assertTrue(node.producer().append(request).getResults(0).hasAppended());
    }

    private static List<HealthProblem> cutRecords(VirtualNode node) {
        return node.cluster().checkHealth(CheckHealthRequest.getDefaultInstance()).getProblemsList().stream()
                .filter(problem -> problem.getKind() == HealthProblemKind.HEALTH_PROBLEM_KIND_CUT_RECORDS)
                .toList();
    }

    private static String[] numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toArray(String[]::new);
    }
}
