package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.TopicId;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.PageCommand;
import io.weirlog.record.RecordBatch;
import io.weirlog.v1.ChooseLogRequest;
import io.weirlog.v1.DescribeRecoveryRequest;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.EndRecoveryRequest;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.StopReason;
import io.weirlog.v1.StoppedPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;

/// The metadata of real processes go back, and the nodes of the lost history return unasked.
@Tag("long")
@Timeout(600)
class LostMetadataTest {
    private static final int OLD_PRODUCERS = 20;
    private static final int NEW_PRODUCERS = 1_000;
    private static final String STEADY = "steady";
    private static final String DATA = "/var/lib/weirlog";

    @TempDir
    private Path folder;

    private ServerProcesses servers;

    @RegisterExtension
    final TestExecutionExceptionHandler printLogs = (_, failure) -> {
        System.out.println(servers.output());
        throw failure;
    };

    @BeforeEach
    void prepare() {
        servers = ServerProcesses.onLoopback(
                folder, 3, "broker.session.timeout.ms=8000", "controller.election.timeout.ms=1500");
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    /// Nodes 1 to 3 are controllers, and 1, 4 and 5 are brokers. The survivor has missed every producer and move.
    @Test
    void theManualsForceSingleLosesNoRecordAndRepeatsNoId() throws Exception {
        servers.startEach(this::launchOfFive, 1, 2, 3, 4, 5);
        var brokers = List.of(servers.address(4), servers.address(5));
        try (var client = WeirlogClient.builder().bootstrap(brokers).build();
                var load = new SteadyLoad(STEADY, 1, brokers, 10)) {
            var topics = new NumberedTopics(client);
            var ids = new ArrayList<TopicId>();
            Stream.of("moved", "moving").forEach(topic -> ids.add(topics.create(topic, 4)));
            Stream.of("ids", "epochs", "open", STEADY).forEach(topic -> ids.add(topics.create(topic, 4, 5, 1)));
            servers.kill(3);
            load.start();
            ids.addAll(List.of(topics.create("unknown", 5), topics.create("away", 1)));
            writeLostHistory(topics);
            var lostEpoch = topics.partition("epochs").leaderEpoch();

            var options = TransactionOptions.builder("open").timeout(Duration.ofMinutes(10));
            try (var reader = topics.consumer(STEADY);
                    var producer = client.transactions(options.build())) {
                var read = new ArrayList<>(NumberedTopics.read(reader, 1));
                producer.run(transaction -> {
                    transaction.send("open", "0");
                    await(() -> topics.partition("open").highWatermark().orElse(0) == 1);
                    assertFalse(client.reassignments().ongoing().isEmpty(), "a move is in progress");
                    servers.kill(1, 2, 4, 5);
                    followTheManual(client);
                    transaction.send("open", "1");
                });

                Stream.of("moved", "moving", "unknown", "epochs").forEach(topic -> topics.assertContinues(topic, 20));
                IntStream.range(OLD_PRODUCERS, OLD_PRODUCERS + NEW_PRODUCERS)
                        .forEach(n -> topics.write("ids", n, n + 1));
                IntStream.range(0, 5).forEach(n -> ids.add(topics.create("new-" + n, 4)));
                assertNothingRepeats(ids, lostEpoch);

                servers.startEach(this::launchOfFive, 1, 2);
                assertRejoined(client, 5, Set.of(1, 2));
                topics.assertContinues("away", 20);
                topics.assertContinues("open", 2);
                topics.assertContinues("ids", OLD_PRODUCERS + NEW_PRODUCERS);
                var acknowledged = load.finish().getOrDefault(new PartitionRef(STEADY, 0), Map.of());
                read.addAll(NumberedTopics.read(reader, acknowledged.size() - read.size()));
                assertEquals(List.copyOf(acknowledged.values()), read);
            }
            end(client, STEADY);
        }
    }

    private static void writeLostHistory(NumberedTopics topics) {
        IntStream.range(0, OLD_PRODUCERS).forEach(n -> topics.write("ids", n, n + 1));
        Stream.of("moved", "unknown", "away").forEach(topic -> topics.write(topic, 0, 20));
        topics.place("moved", 5);
        for (var change = 0; change < 4; change++) {
            topics.place("epochs", 5 - change % 2, 4 + change % 2, 1);
            topics.write("epochs", 5 * change, 5 * change + 5);
        }
        topics.write("moving", 0, 20, " ".repeat(100_000));
        topics.client().settings().set(Map.of("reassignment.bytes.per.second", "1KiB"));
        topics.startMove("moving", 5);
    }

    private void followTheManual(WeirlogClient client) throws Exception {
        var sections = List.of(
                "most-controllers-are-lost-for-good",
                "start-all-brokers",
                "continue-without-lost-brokers",
                "end-the-recovery");
        var lines = PageCommand.allOf(Repository.ROOT.resolve("docs/runbooks/controllers-lost.md")).stream()
                .filter(block -> sections.contains(block.section()))
                .map(block -> block.text().replace("sudo ", ""))
                .toList();
        assertEquals(5, lines.size(), lines::toString);
        for (var line : lines) {
            var command = line.contains(DATA)
                    ? line.replace(DATA, servers.dataDir(3).toString())
                    : line + " -b " + servers.address(4);
            if (line.endsWith("recovery continue")) {
                await(
                        "broker 1 is missed",
                        () -> client.admin()
                                .describeCluster()
                                .brokers()
                                .getFirst()
                                .fenced());
            }
            try (var run = Run.shell("./" + command, Repository.ROOT).input("yes\n")) {
                System.out.println("$ " + line + "\n" + String.join("\n", run.success()));
            }
            if (line.endsWith("force-single " + DATA)) {
                servers.startEach(this::launchOfFive, 3, 4, 5);
            }
        }
    }

    private void assertNothingRepeats(List<TopicId> topics, int lostEpoch) throws IOException {
        var stored = batches(4, "ids-0");
        var producers = stored.stream().map(RecordBatch::producerId).distinct().count();
        var epochs = batches(4, "epochs-0").stream()
                .map(RecordBatch::leaderEpoch)
                .distinct()
                .toList();
        System.out.printf(
                "%d old and %d new producers: %d records stored, %d producer ids; %d topics, %d ids; leader epochs %s%n",
                OLD_PRODUCERS,
                NEW_PRODUCERS,
                stored.size(),
                producers,
                topics.size(),
                Set.copyOf(topics).size(),
                epochs);
        assertEquals(OLD_PRODUCERS + NEW_PRODUCERS, stored.size());
        assertEquals(stored.size(), producers);
        assertEquals(topics.size(), Set.copyOf(topics).size());
        assertTrue(epochs.getLast() > lostEpoch, epochs::toString);
    }

    @Test
    void aMajorityWithAnOlderCopyKeepsBothHistories() throws Exception {
        servers.startAll();
        try (var client = servers.client()) {
            var topics = new NumberedTopics(client);
            for (var topic : List.of("both", "lost")) {
                topics.create(topic, 1, 2, 3);
                topics.write(topic, 0, 30);
            }
            servers.pause(3);
            Restarts.copy(servers.dataDir(3), folder.resolve("copy"));
            servers.resume(3);
            servers.kill(2);
            Stream.of("both", "lost").forEach(topic -> topics.write(topic, 30, 60));
        }
        servers.kill(1, 3);
        Restarts.delete(servers.dataDir(3));
        Files.move(folder.resolve("copy"), servers.dataDir(3));
        servers.startEach(servers::launch, 2, 3);
        try (var client = servers.client()) {
            var topics = new NumberedTopics(client);
            topics.write("both", 100, 130);

            servers.start(1);

            assertRejoined(client, 3, Set.of(1));
            await(
                    () -> recovery(client).toString(),
                    () -> recovery(client).getStoppedPartitionsList().stream()
                            .map(StoppedPartition::getReason)
                            .toList()
                            .equals(List.of(StopReason.STOP_REASON_CONFLICT)));
            topics.assertContinues("lost", 60);
            var choice = ChooseLogRequest.newBuilder().setTopic("both").setBrokerId(1);
            assertTrue(client.calls()
                    .call(RecoveryServiceGrpc.getChooseLogMethod(), choice.build())
                    .getChanged());
            topics.assertContinues("both", 60);
            end(client, "both");
            assertEquals(60, batches(2, "both-0.stray").size());
        }
    }

    private void assertRejoined(WeirlogClient client, int nodes, Set<Integer> returned) {
        assertEquals(3, client.controllers().describe().controllers().size());
        for (int id = 1; id <= nodes; id++) {
            assertTrue(servers.run(id).isAlive(), "node " + id);
            assertEquals(returned.contains(id), Files.exists(servers.dataDir(id).resolve("metadata.removed1")));
        }
    }

    private void end(WeirlogClient client, String topic) {
        await(topic + " in sync", () -> servers.areInSync(client, topic));
        await(() -> recovery(client).toString(), () -> recovery(client).getStoppedPartitionCount() == 0);
        assertTrue(client.calls()
                .call(RecoveryServiceGrpc.getEndRecoveryMethod(), EndRecoveryRequest.getDefaultInstance())
                .getChanged());
    }

    private List<RecordBatch> batches(int broker, String log) throws IOException {
        return new StoredLog(servers.dataDir(broker).resolve("partitions/" + log))
                .batches(StoredLog.Age.ACTIVE).values().stream()
                        .map(batch -> RecordBatch.of(batch.bytes()))
                        .toList();
    }

    private Run launchOfFive(int id) {
        return id == 1 ? servers.launch(id) : servers.launchApart(id, 1, 2, 3);
    }

    private static DescribeRecoveryResponse recovery(WeirlogClient client) {
        return client.calls()
                .call(RecoveryServiceGrpc.getDescribeRecoveryMethod(), DescribeRecoveryRequest.getDefaultInstance());
    }
}
