package io.weirlog.server.node;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.FreePorts;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.node.directory.BrokerDirectory;
import io.weirlog.server.node.directory.CleanShutdownFile;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.SchemaDefinition;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Starts a node whose metadata were replaced by those of an older cluster with the same topics.
@Tag("slow")
@Timeout(120)
class FloorRaiseTest {
    private static final String CLUSTER = "older";
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);
    private static final List<String> RECORDS = List.of("a", "b", "c");

    private final int clientPort = FreePorts.next();
    private final int httpPort = FreePorts.next();

    @TempDir
    private Path folder;

    @Test
    void aNewClusterBeginsAtTheNewestLevelWhicheverNodeIsFirst() {
        try (var cluster = new TestCluster(folder, 3, 1)) {
            cluster.start(1, 2, 3);
            assertEquals(FeatureRange.SUPPORTED.max(), level(cluster.node(3)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aBrokerWaitsForAnOlderNodeUntilThatIsUnregistered(int level) throws Exception {
        makeOlder(level, "t", TWO);
        forgetHistory();
        var stopped = CleanShutdownFile.read(cleanStop()).orElseThrow();
        var reason = "broker 2 supports feature level";
        try (var log = LogLines.collect()) {
            var first = new FutureTask<>(setup()::start);
            var thread = Thread.ofPlatform().start(first);
            await(() -> !log.containing(reason).isEmpty());
            await(() -> readiness().contains(reason));
            var refusal = refusalOfCreation();
            assertEquals(Status.Code.UNAVAILABLE, refusal.getCode());
            assertTrue(String.valueOf(refusal.getDescription()).contains(reason), refusal::toString);
            thread.interrupt();
            assertThrows(ExecutionException.class, first::get);
        }
        var waited = CleanShutdownFile.read(cleanStop()).orElseThrow();
        assertNotEquals(stopped, waited);
        try (var quorum = quorum()) {
            var broker = quorum.state().brokers().get(ONE);
            assertEquals(Optional.of(waited), Optional.ofNullable(broker).map(known -> known.epoch()));
            assertEquals(level, quorum.state().featureLevel());
        }

        var second = new FutureTask<>(setup()::start);
        Thread.ofPlatform().start(second);
        try (var client = WeirlogClient.connect("127.0.0.1:" + clientPort)) {
            // The controller has to fence the older broker first, by the rules of that level.
            await(() -> readiness().contains(reason));
            await(() -> client.admin().describeCluster().brokers().stream().allMatch(broker -> broker.fenced()));
            client.admin().unregisterBroker(TWO);
        }
        try (var node = second.get()) {
            assertFalse(Files.exists(cleanStop()));
            assertEquals(FeatureRange.FLOOR, level(node));
            assertEquals(RECORDS, node.values("t", 0));
        }
        try (var quorum = quorum()) {
            assertNotEquals(0, quorum.state().history().leap(), "leader epochs leap");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                InternalTopics.TRANSACTIONS,
                InternalTopics.QUEUES,
                InternalTopics.DELAYED,
                InternalTopics.SCHEMAS
            })
    void aTopicWithAReservedNameKeepsItsRecordsAndOffsets(String name) throws Exception {
        makeOlder(1, name);
        forgetHistory();
        var renamed = name + ".renamed";
        try (var log = LogLines.collect();
                var node = setup().withSchemas().start()) {
            log.only("topic " + name + " is " + renamed + " now");
            assertEquals(FeatureRange.FLOOR, level(node));
            assertEquals(RECORDS, node.values(renamed, 0));
            var committed = node.client().groups().committed("g");
            assertEquals(
                    List.of(renamed),
                    committed.keySet().stream().map(one -> one.topic()).toList());
            useSubsystems(node);
        }
        try (var node = setup().start()) {
            assertEquals(RECORDS, node.values(renamed, 0));
        }
        try (var files = Files.walk(folder)) {
            assertTrue(files.noneMatch(file -> file.toString().contains(".stray")));
        }
    }

    @Test
    void metadataThatWentBackBelowTheFloorAreRaisedAndOpenARecovery() throws Exception {
        makeOlder(2, "t");
        try (var node = setup().start()) {
            assertEquals(FeatureRange.FLOOR, level(node));
            assertEquals(RECORDS, node.values("t", 0));
        }
        try (var quorum = quorum()) {
            assertTrue(MetadataImage.of(quorum.state()).isRecovering());
        }
    }

    private static void useSubsystems(TestNode node) {
        var client = node.client();
        client.queues().create("jobs");
        client.queues().put(List.of(ProducerRecord.of("jobs", "now")));
        var _ = node.transactions().initTransactions(SomeRequests.initRequest("id"));
        var schema = SchemaDefinition.newBuilder().setText("\"string\"").build();
        assertEquals(1, client.schemas().register("jobs-value", schema).getVersion());
    }

    private NodeSetup setup() {
        return NodeSetup.in(folder)
                .with(NodeKeys.CLUSTER_ID, CLUSTER)
                .with(NodeKeys.CLIENT_PORT, Integer.toString(clientPort))
                .with(NodeKeys.HTTP_PORT, Integer.toString(httpPort));
    }

    /// Leaves a stopped node whose cluster works at `level`, with a topic `name` that has [#RECORDS] and a reader.
    ///
    /// @param others the brokers of that release that the metadata have in service besides this one
    private void makeOlder(int level, String name, BrokerId... others) throws Exception {
        try (var node = setup().start()) {
            node.create("t", 1);
            node.append("t", 0, RECORDS.toArray(String[]::new));
            var _ = node.groups().commitOffsets(SomeRequests.commitRequest("g", "t", 2));
        }
        MetadataImage written;
        try (var quorum = quorum()) {
            written = MetadataImage.of(quorum.state());
        }
        Files.move(folder.resolve("metadata"), folder.resolve("newer"));
        if (!name.equals("t")) {
            Files.move(partitions().resolve("t-0"), partitions().resolve(name + "-0"));
        }
        var commands = new ArrayList<MetadataCommand>();
        commands.add(registration(ONE, written.broker(ONE).orElseThrow().directories(), level));
        commands.add(new MetadataCommand.FinalizeFeatureLevel(Uuids.newRequestId(), level));
        for (var topic : written.topics()) {
            commands.add(new MetadataCommand.CreateTopic(
                    Uuids.newRequestId(),
                    topic.name().equals("t") ? name : topic.name(),
                    topic.id(),
                    topic.partitions().size(),
                    1,
                    topic.name().equals("t") ? Map.of() : Map.of("cleanup.policy", "compact")));
        }
        List.of(others).forEach(other -> commands.add(registration(other, List.of(), level)));
        try (var quorum = quorum()) {
            for (var command : commands) {
                var reply = quorum.client().propose(command).join();
                assertFalse(reply instanceof MetadataReply.Rejected, reply::toString);
            }
            CleanShutdownFile.write(
                    cleanStop(),
                    MetadataImage.of(quorum.state()).broker(ONE).orElseThrow().epoch());
        }
    }

    /// Removes the files by which the broker would notice that its metadata went back.
    private void forgetHistory() throws IOException {
        try (var files = Files.list(partitions())) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
    }

    private static MetadataCommand registration(BrokerId id, List<UUID> directories, int level) {
        return new MetadataCommand.RegisterBroker(
                Uuids.newRequestId(),
                id,
                UUID.randomUUID(),
                Optional.empty(),
                Map.of("client", new Endpoint("127.0.0.1", FreePorts.next())),
                false,
                Optional.empty(),
                directories,
                new FeatureRange(1, level),
                Optional.empty(),
                Map.of(),
                OptionalLong.empty());
    }

    private MetadataQuorum quorum() throws Exception {
        var address = new Endpoint("127.0.0.1", 0);
        var quorum = MetadataQuorum.start(new QuorumConfig(
                folder.resolve("metadata"),
                QuorumConfig.idOfCluster(CLUSTER),
                ONE,
                List.of(new QuorumConfig.Voter(ONE, address)),
                address,
                QuorumConfig.Tuning.DEFAULT));
        quorum.awaitReady(Duration.ofSeconds(30));
        return quorum;
    }

    private Status refusalOfCreation() {
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", clientPort)
                .usePlaintext()
                .build();
        try {
            var admin = AdminServiceGrpc.newBlockingStub(channel);
            return assertThrows(
                            StatusRuntimeException.class, () -> admin.createTopic(SomeRequests.topicRequest("new", 1)))
                    .getStatus();
        } finally {
            channel.shutdownNow();
        }
    }

    private String readiness() throws InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/readyz"));
        try (var http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException e) {
            return ""; // The port is not open yet.
        }
    }

    private static int level(TestNode node) {
        return node.client().admin().describeCluster().featureLevel();
    }

    private Path cleanStop() {
        return folder.resolve("clean-stop");
    }

    private Path partitions() {
        return BrokerDirectory.partitionsIn(folder);
    }
}
