package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.testing.Folders;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import io.weirlog.v1.Replicas;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Both replicas crash before they have saved a watermark. One has lost the last batch unnoticed, and leads before the
/// other starts. Node 1 is the controller and stays. A copy of a running node's folder stands for its crash.
@Tag("slow")
@Timeout(200)
class LateSoundReplicaTest {
    private static final String FLIPPED = "flipped";
    private static final String OLDER = "older";
    private static final String WRITTEN = "written";
    private static final List<String> TOPICS = List.of(FLIPPED, OLDER, WRITTEN);
    private static final int SHORT = 2;
    private static final int SOUND = 3;

    @TempDir
    private Path folder;

    @Test
    void itsRecordsAreTakenBackOrElseReported() throws IOException {
        try (var cluster = new TestCluster(folder, 3, 1)
                .with(StorageKeys.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS, "600000")
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "6000")
                .with(ControllerKeys.DISK_TIMEOUT_MS, "30000")
                .startAll()) {
            var node = cluster.node(1);
            TOPICS.forEach(topic -> create(node, topic));
            TOPICS.forEach(topic -> append(node, topic, Acks.ACKS_ALL, numbers(0, 30)));
            for (var topic : TOPICS) {
                Folders.copyLive(log(topic), folder.resolve(topic));
            }
            TOPICS.forEach(topic -> append(node, topic, Acks.ACKS_ALL, numbers(30, 60)));
            crashBoth(cluster);
            loseTheLastBatches();

            cluster.start(SHORT);
            await(() -> TOPICS.stream()
                    .allMatch(topic ->
                            node.describe(topic).getPartitions(0).getLeader().getBrokerId() == SHORT));
            append(node, WRITTEN, Acks.ACKS_LEADER, "alone");
            cluster.start(SOUND);
            await(() -> TOPICS.stream()
                    .allMatch(topic -> node.describe(topic).getPartitions(0).getInSyncReplicasCount() == 2));

            for (var topic : List.of(FLIPPED, OLDER)) {
                append(node, topic, Acks.ACKS_ALL, "60");
                await(() -> node.fetch(topic, 0, 0).getRecords().getRecordsList().stream()
                        .anyMatch(record -> record.getValue().toStringUtf8().equals("60")));
                assertEquals(List.of(numbers(0, 61)), node.values(topic, 0), topic);
            }
            await(() -> !cutRecords(node).isEmpty());
            var problem = cutRecords(node).getFirst();
            assertEquals(1, problem.getCount(), problem::getMessage);
            assertTrue(problem.getMessage().matches("(?s).*broker 3 keeps offsets 30 to 59 in \\S+/written-0\n.*"));
        }
    }

    private static void create(TestNode node, String topic) {
        var _ = node.admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .putConfigs("durability", "fsync")
                        .putConfigs("min.insync.replicas", "2")
                        .addReplicas(Replicas.newBuilder().addBrokerIds(SHORT).addBrokerIds(SOUND))
                        .build());
    }

    private void crashBoth(TestCluster cluster) throws IOException {
        for (var id : List.of(SHORT, SOUND)) {
            Folders.copyLive(folder.resolve("node-" + id), folder.resolve("crashed-" + id));
        }
        for (var id : List.of(SHORT, SOUND)) {
            cluster.stop(id);
            Files.move(folder.resolve("node-" + id), folder.resolve("stopped-" + id));
            Files.move(folder.resolve("crashed-" + id), folder.resolve("node-" + id));
            // The stop has raised the directory's generation, which a crash would not have done.
            var crashed = generation("node-" + id);
            Files.move(
                    crashed, crashed.resolveSibling(generation("stopped-" + id).getFileName()));
        }
    }

    private Path generation(String node) throws IOException {
        try (var files = Files.newDirectoryStream(folder.resolve(node + "/partitions"), "generation.*")) {
            return files.iterator().next();
        }
    }

    private void loseTheLastBatches() throws IOException {
        var segment = log(FLIPPED).resolve("00000000000000000000.log");
        var bytes = Files.readAllBytes(segment);
        bytes[bytes.length - 2] ^= 3;
        Files.write(segment, bytes);
        // The synced offset may lag after a power failure.
        Files.write(
                log(FLIPPED).resolve("synced-offset"), Files.readAllBytes(folder.resolve(FLIPPED + "/synced-offset")));
        for (var topic : List.of(OLDER, WRITTEN)) {
            Files.move(log(topic), folder.resolve("newer-" + topic));
            Files.move(folder.resolve(topic), log(topic));
        }
    }

    /// Repeats an append that is refused because a broker has not seen the newest metadata yet.
    private static void append(TestNode node, String topic, Acks acks, String... values) {
        var request = AppendRequest.newBuilder()
                .setTopic(topic)
                .setPartition(0)
                .setAcks(acks)
                .setRecords(TestNode.records(values))
                .build();
        await(() -> {
            try {
                return node.producer().append(request).getResults(0).hasAppended();
            } catch (StatusRuntimeException e) {
                var outcome = Problems.outcome(Problems.fromThrowable(e));
                assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED), outcome, e::toString);
                return false;
            }
        });
    }

    private static List<HealthProblem> cutRecords(TestNode node) {
        return node.cluster().checkHealth(CheckHealthRequest.getDefaultInstance()).getProblemsList().stream()
                .filter(problem -> problem.getKind() == HealthProblemKind.HEALTH_PROBLEM_KIND_CUT_RECORDS)
                .toList();
    }

    private Path log(String topic) {
        return folder.resolve("node-" + SHORT + "/partitions/" + topic + "-0");
    }

    private static String[] numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toArray(String[]::new);
    }
}
