package io.weirlog.server.node;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.OlderNode.RECORDS;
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
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.OlderNode;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(120)
class FloorRaiseTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);

    private final Path folder;
    private final OlderNode older;

    FloorRaiseTest(@TempDir Path folder) {
        this.folder = folder;
        this.older = new OlderNode(folder);
    }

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
        older.make(level, "t", TWO);
        older.forgetHistory();
        var stopped = CleanShutdownFile.read(older.cleanStop()).orElseThrow();
        var reason = "broker 2 supports feature level";
        try (var log = LogLines.collect()) {
            var first = new FutureTask<>(older.setup()::start);
            var thread = Thread.ofPlatform().start(first);
            await(() -> !log.containing(reason).isEmpty());
            await(() -> readiness().contains(reason));
            var refusal = refusalOfCreation();
            assertEquals(Status.Code.UNAVAILABLE, refusal.getCode());
            assertTrue(String.valueOf(refusal.getDescription()).contains(reason), refusal::toString);
            thread.interrupt();
            assertThrows(ExecutionException.class, first::get);
        }
        var waited = CleanShutdownFile.read(older.cleanStop()).orElseThrow();
        assertNotEquals(stopped, waited);
        try (var quorum = older.quorum()) {
            var broker = quorum.state().brokers().get(ONE);
            assertEquals(Optional.of(waited), Optional.ofNullable(broker).map(known -> known.epoch()));
            assertEquals(level, quorum.state().featureLevel());
        }

        var second = new FutureTask<>(older.setup()::start);
        Thread.ofPlatform().start(second);
        try (var client = WeirlogClient.connect("127.0.0.1:" + older.clientPort)) {
            // The controller has to fence the older broker first, by the rules of that level.
            await(() -> readiness().contains(reason));
            await(() -> client.admin().describeCluster().brokers().stream().allMatch(broker -> broker.fenced()));
            client.admin().unregisterBroker(TWO);
            var _ = client.controllers().remove(TWO);
        }
        try (var node = second.get()) {
            assertFalse(Files.exists(older.cleanStop()));
            assertEquals(FeatureRange.FLOOR, level(node));
            assertEquals(RECORDS, node.values("t", 0));
        }
        try (var quorum = older.quorum()) {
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
        older.make(1, name);
        older.forgetHistory();
        var renamed = name + ".renamed";
        try (var log = LogLines.collect();
                var node = older.setup().withSchemas().start()) {
            log.only("topic " + name + " is " + renamed + " now");
            assertEquals(FeatureRange.FLOOR, level(node));
            assertEquals(RECORDS, node.values(renamed, 0));
            var committed = node.client().groups().committed("g");
            assertEquals(
                    List.of(renamed),
                    committed.keySet().stream().map(one -> one.topic()).toList());
            useSubsystems(node);
        }
        try (var node = older.setup().start()) {
            assertEquals(RECORDS, node.values(renamed, 0));
        }
        try (var files = Files.walk(folder)) {
            assertTrue(files.noneMatch(file -> file.toString().contains(".stray")));
        }
    }

    @Test
    void metadataThatWentBackBelowTheFloorAreRaisedAndOpenARecovery() throws Exception {
        older.make(2, "t");
        try (var node = older.setup().start()) {
            assertEquals(FeatureRange.FLOOR, level(node));
            assertEquals(RECORDS, node.values("t", 0));
        }
        try (var quorum = older.quorum()) {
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

    private Status refusalOfCreation() {
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", older.clientPort)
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
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + older.httpPort + "/readyz"));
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
}
