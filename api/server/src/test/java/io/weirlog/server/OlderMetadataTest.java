package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.commitRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.JobResult;
import io.weirlog.client.PartitionRef;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.fixture.Folders;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.controller.RecoveryStatus;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.SoleVoter;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.HistoryProposal;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.ChooseLogRequest;
import io.weirlog.v1.ConflictingLog;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.PartitionMove;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.Replicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The metadata go back. Node 1 is the only controller, and both nodes are brokers.
@Tag("slow")
@Timeout(200)
class OlderMetadataTest {
    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void startController() {
        cluster = new TestCluster(folder, 2, 1);
        cluster.start(1);
    }

    @Test
    void afterForceSingleLogsAreAdoptedAndNothingRepeats() throws Exception {
        create("moved", 1);
        create("reused", 1);
        cluster.node(1).write("moved", 0, 0, 3);
        copyAndRestart("node-1/metadata");
        cluster.start(2);
        move("moved", 2);
        await(() -> !Files.exists(log(1, "moved-0")));
        cluster.node(1).client().admin().deleteTopic("reused");
        for (var topic : List.of("reused", "unknown")) {
            create(topic, 1);
            cluster.node(1).write(topic, 0, 0, 3);
        }
        commit("moved", 2);
        var lost = image();
        cluster.stop(2);
        putBack("node-1/metadata");
        SoleVoter.make(folder.resolve("node-1"), false);
        SoleVoter.make(folder.resolve("node-1"), false);

        cluster.start(1);
        assertTrue(RecoveryStatus.of(image()).lost().contains(id("moved")));
        cluster.start(2);

        var renamed = image().topic(lost.topic("reused").orElseThrow().id())
                .orElseThrow()
                .name();
        for (var topic : List.of("moved", "unknown", renamed)) {
            awaitValues(topic, "0", "1", "2");
            cluster.node(1).write(topic, 0, 3, 4);
            awaitValues(topic, "0", "1", "2", "3");
        }
        assertEquals(List.of(new BrokerId(2)), partition("moved").replicas());
        assertTrue(image().state().nextProducerId() > lost.state().nextProducerId());
        assertEquals(lost.topic("__offsets").orElseThrow().id(), id("__offsets").topicId());
        commit("moved", 4);
        propose(new HistoryRequest.End());
        cluster.restart(2);
        cluster.restart(1);
        assertFalse(image().isRecovering());
    }

    @Test
    void whereTwoHistoriesWroteBothLogsAreKept() throws Exception {
        cluster.start(2);
        for (var topic : List.of("both", "lost", "neither")) {
            create(topic, 1, 2);
            cluster.node(1).write(topic, 0, 0, 1);
        }
        cluster.stop(2);
        copyAndRestart("node-1");
        cluster.start(2);
        for (var topic : List.of("both", "lost")) {
            awaitInSync(topic);
            cluster.node(1).write(topic, 0, 1, 2);
        }
        cluster.stop(2);
        putBack("node-1");
        cluster.start(1);
        cluster.node(1).write("both", 0, 7, 8);

        cluster.start(2);

        await(() -> RecoveryStatus.of(image()).conflicts().equals(List.of(id("both"))));
        awaitValues("lost", "0", "1");
        awaitInSync("lost");
        awaitInSync("neither");
        propose(new HistoryRequest.Choose(id("both"), new BrokerId(2)));
        awaitInSync("both");
        propose(new HistoryRequest.End());
        cluster.stop(2);
        awaitValues("both", "0", "1");
        assertTrue(Files.size(log(1, "both-0.stray/00000000000000000000.log")) > 0);
    }

    /// With `retention.queue` the lost log is empty, so the recovery finds no conflict.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupsAndQueuesOfTheLostHistoryGoBackToTheFork(boolean deletesFinishedJobs) throws Exception {
        cluster.start(2);
        create("jobs", 1, 2);
        if (deletesFinishedJobs) {
            cluster.node(1).client().admin().alterTopic("jobs", Map.of("retention.queue", "jobs"), Set.of());
        }
        cluster.stop(2);
        copyAndRestart("node-1");
        cluster.start(2);
        awaitInSync("jobs");
        cluster.node(1).client().queues().create("jobs");
        cluster.node(1).write("jobs", 0, 0, 100);
        int lostEpoch = cluster.node(1).fetchAvailable("jobs", 0, 99).getLastLeaderEpoch();
        assertEquals(numbers(0, 100), workUntil("99"));
        commit("jobs", 100);
        await(() -> !deletesFinishedJobs || isDeleted(99));
        cluster.stop(2);
        putBack("node-1");
        cluster.start(1);
        cluster.node(1).write("jobs", 0, 1_000, 1_120);
        int currentEpoch = cluster.node(1).fetchAvailable("jobs", 0, 99).getLastLeaderEpoch();

        cluster.start(2);

        var client = cluster.node(1).client();
        var chosen = new HashSet<PartitionRef>();
        await(() -> {
            for (var stopped : new Backups(client).recovery().getStoppedPartitionsList()) {
                var logs = stopped.getLogsList();
                var current = logs.stream()
                        .filter(log -> log.getMostComplete() && !log.getLostHistory())
                        .findFirst();
                if (current.isPresent() && logs.stream().anyMatch(ConflictingLog::getLostHistory)) {
                    var choice = ChooseLogRequest.newBuilder()
                            .setTopic(stopped.getTopic())
                            .setPartition(stopped.getPartition())
                            .setBrokerId(current.get().getBrokerId());
                    client.calls().call(RecoveryServiceGrpc.getChooseLogMethod(), choice.build());
                    chosen.add(new PartitionRef(stopped.getTopic(), stopped.getPartition()));
                }
            }
            return !partition("jobs").lineage().forks().isEmpty()
                    && image().partitions(each -> each.review().isPending()).isEmpty();
        });
        assertTrue(deletesFinishedJobs || chosen.equals(Set.of(new PartitionRef("jobs", 0))), chosen::toString);
        awaitInSync("jobs");
        propose(new HistoryRequest.End());
        assertEquals(numbers(1_000, 1_120), workUntil("1119"));
        var offsets = FetchOffsetsRequest.newBuilder().setGroupId("g").build();
        await(() -> cluster.node(1).groups().fetchOffsets(offsets).getOffsets(0).getNextOffset() == 0);
        assertNotEquals(lostEpoch, currentEpoch);
        await(() -> !deletesFinishedJobs || isDeleted(119));
    }

    private boolean isDeleted(long offset) {
        var answer = cluster.node(1).fetch("jobs", 0, offset);
        return answer.getProblem().getReason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE;
    }

    private static Set<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).collect(Collectors.toSet());
    }

    /// Finishes jobs until it has run the one with this value.
    private Set<String> workUntil(String last) {
        var queues = cluster.node(1).client().queues();
        var done = new HashSet<String>();
        await("job " + last, () -> {
            var jobs = queues.take("jobs", 200, Duration.ofSeconds(1));
            jobs.forEach(job -> done.add(job.record().valueText().orElseThrow()));
            queues.settle(jobs, JobResult.done());
            return done.contains(last);
        });
        return done;
    }

    @Test
    void aRepairTakesNoRecordsOfAnotherHistory() throws Exception {
        cluster.start(2);
        create("both", 1, 2);
        cluster.node(1).write("both", 0, 0, 1);
        cluster.stop(2);
        copyAndRestart("node-1");
        cluster.start(2);
        awaitInSync("both");
        cluster.node(1).write("both", 0, 1, 2);
        cluster.stop(2);
        putBack("node-1");
        cluster.start(1);
        cluster.node(1).write("both", 0, 7, 8);
        cluster.start(2);
        await(() -> RecoveryStatus.of(image()).conflicts().equals(List.of(id("both"))));
        var segment = log(1, "both-0/00000000000000000000.log");
        var bytes = Files.readAllBytes(segment);
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment, bytes, StandardOpenOption.WRITE);
        var admin = cluster.node(1).client().admin();

        var _ = admin.scrub("both", List.of(0)).poll();

        await(() -> isReplaced(segment, bytes)
                || !admin.skipLostRecords(new PartitionRef("both", 0), 1, 1).isEmpty());
        await(() -> isReplaced(segment, bytes));
        propose(new HistoryRequest.Choose(id("both"), new BrokerId(1)));
        awaitInSync("both");
        assertEquals(List.of("0"), cluster.node(1).values("both", 0));
    }

    private static boolean isReplaced(Path segment, byte[] former) throws IOException {
        try {
            return !Arrays.equals(former, Files.readAllBytes(segment));
        } catch (NoSuchFileException e) {
            return false; // A swap removes the old segment before it renames the new one.
        }
    }

    @Test
    void aRunningBrokerDoesNotJoinTwoHistories() throws Exception {
        cluster.start(2);
        copyAndRestart("node-1");
        await(() -> image().brokers().stream().noneMatch(BrokerImage::fenced));
        create("lost", 2);
        cluster.node(2).write("lost", 0, 0, 1);
        putBack("node-1");
        cluster.start(1);
        create("other", 1);

        var failure = cluster.node(2).node.failure().get();

        assertTrue(String.valueOf(failure.getMessage()).contains("metadata went back"), failure::toString);
        assertEquals(
                List.of("lost"),
                cluster.node(2).client().admin().listTopics().stream()
                        .map(topic -> topic.name())
                        .toList());
        cluster.restart(2);
        awaitValues("lost", "0");
    }

    @Test
    void aReplicaThatWasRemovedWhileItsBrokerWasAwayIsDeleted() throws Exception {
        cluster.start(2);
        create("orders", 1, 2);
        cluster.node(1).write("orders", 0, 0, 3);
        cluster.stop(2);
        move("orders", 1);

        cluster.start(2);

        assertFalse(Files.exists(log(2, "orders-0")) || Files.exists(log(2, "orders-0.stray")));
        awaitValues("orders", "0", "1", "2");
    }

    private void copyAndRestart(String part) throws IOException {
        cluster.stop(1);
        Folders.copy(folder.resolve(part), folder.resolve("copy"));
        cluster.start(1);
    }

    private void putBack(String part) throws IOException {
        cluster.stop(1);
        Files.move(folder.resolve(part), folder.resolve("lost"));
        Files.move(folder.resolve("copy"), folder.resolve(part));
    }

    private Path log(int node, String name) {
        return folder.resolve("node-" + node + "/partitions/" + name);
    }

    private MetadataImage image() throws Exception {
        return MetadataFiles.open(folder.resolve("node-1"))
                .replay(OptionalLong.empty())
                .image();
    }

    private TopicPartition id(String topic) throws Exception {
        return new TopicPartition(image().topic(topic).orElseThrow().id(), 0);
    }

    private PartitionImage partition(String topic) throws Exception {
        return image().partition(id(topic)).orElseThrow();
    }

    private void awaitInSync(String topic) throws Exception {
        await(topic + " in sync", () -> partition(topic).inSyncReplicas().size() == 2);
    }

    private void awaitValues(String topic, String... values) {
        await(
                "the records of " + topic,
                () -> cluster.node(1).fetch(topic, 0, 0).getRecords().getRecordsCount() == values.length);
        assertEquals(List.of(values), cluster.node(1).values(topic, 0));
    }

    private void create(String topic, Integer... replicas) {
        var _ = cluster.node(1)
                .admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(1)
                        .setReplicationFactor(replicas.length)
                        .putConfigs("min.insync.replicas", "1")
                        .addReplicas(Replicas.newBuilder().addAllBrokerIds(List.of(replicas)))
                        .build());
    }

    private void move(String topic, int broker) {
        var _ = cluster.node(1)
                .admin()
                .alterReassignments(AlterReassignmentsRequest.newBuilder()
                        .addMoves(PartitionMove.newBuilder()
                                .setTopic(topic)
                                .setTarget(Replicas.newBuilder().addBrokerIds(broker)))
                        .build());
    }

    /// A coordinator serves only once the metadata have reached the index in its records.
    private void commit(String topic, long offset) {
        var answer = cluster.node(1).groups().commitOffsets(commitRequest("g", topic, offset));
        assertFalse(answer.toString().contains("problem"), answer::toString);
    }

    private void propose(HistoryRequest request) {
        HistoryProposal.send(cluster.node(1), cluster.config(1).network().internalPort(), request);
    }
}
