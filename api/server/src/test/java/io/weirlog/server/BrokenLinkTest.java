package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestLinks;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.HashMetadataRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.WatchBrokersRequest;
import io.weirlog.v1.WatchBrokersResponse;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Links between nodes fall silent, while clients still reach every broker.
@Tag("slow")
@Timeout(240)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class BrokenLinkTest {
    private static final String TOPIC = "orders";

    private final HttpClient http = HttpClient.newHttpClient();
    private TestCluster cluster;
    private TestLinks links;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 3, 3).with(NodeKeys.HTTP_PORT, "0");
        links = new TestLinks(cluster, 3);
        cluster.startAll();
    }

    @AfterEach
    void stop() throws IOException {
        links.heal();
        cluster.close();
        links.close();
        http.close();
    }

    @Test
    void aBrokerThatIsCutFromTheActiveControllerLearnsThatItIsFenced() throws Exception {
        int active = activeController();
        int cut = active % 3 + 1;
        int third = cut % 3 + 1;
        var node = cluster.node(cut);
        node.createOn(TOPIC, cut, third, active);
        node.createOn("pinned", active);
        node.append(TOPIC, 0, "before");
        var reader = read(node);
        reader.next(ConsumeResponse::hasBatch);

        links.cutFromController(cut, active);

        awaitFenced(cut);
        await(() -> leader(node) != cut);
        cluster.node(third).append(TOPIC, 0, "after");
        assertEquals(2, reader.next(ConsumeResponse::hasBatch).getBatch().getNextOffset());

        // The broker can no longer forward requests for a partition that no other broker can lead.
        // The silenced node hands the quorum over, and its successor must not hear the fenced broker.
        links.cutFromControllers(cut);
        links.silenceBroker(active);

        assertEquals(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, reader.failure().getReason());
        var refused =
                Problems.fromThrowable(assertThrows(StatusRuntimeException.class, () -> node.append("pinned", 0, "a")));
        var expected = "broker " + cut + " cannot reach broker " + active + "; use another broker";
        assertTrue(
                refused.getMessage().matches(expected + " \\(node " + active + " at \\S+:\\d+: .+\\)"),
                refused.getMessage());
        assertEquals("NOT_APPENDED", refused.getMetadataOrThrow(Problems.OUTCOME_KEY));

        links.heal();

        await(() -> readiness(node).equals("ready"));
        await("the controllers have equal states", () -> hashes() == 1);
    }

    private void awaitFenced(int cut) throws Exception {
        await(() -> {
            // A busy machine may elect another controller meanwhile.
            int active = cluster.node(cut % 3 + 1).activeController();
            if (active != 0 && active != cut) {
                links.cutFromController(cut, active);
            }
            return readiness(cluster.node(cut)).contains("the broker is fenced");
        });
    }

    @Test
    void aBrokerThatHearsNoOtherNodeSaysSoAndServesStoredRecords() throws Exception {
        var node = cluster.node(1);
        node.createOn(TOPIC, 1, 2, 3);
        node.append(TOPIC, 0, "stored");
        var queue = new TestQueue(node.channel, TOPIC).create(TestQueue.settings());
        queue.takeOne();
        var reader = read(node);
        reader.next(ConsumeResponse::hasBatch);
        var verdicts = new StreamProbe<WatchBrokersResponse>();
        ClusterServiceGrpc.newStub(node.channel).watchBrokers(WatchBrokersRequest.getDefaultInstance(), verdicts);
        var writer = new StreamProbe<ProduceResponse>();
        var appends = ProducerServiceGrpc.newStub(node.channel).produce(writer);
        appends.onNext(SomeRequests.openProduce());
        writer.next(ProduceResponse::hasInitial);
        await(() -> readiness(node).equals("ready"));

        links.cutAll();

        appends.onNext(SomeRequests.produceRequest(1, TOPIC, 0, TestNode.records("streamed")));
        var append = assertThrows(StatusRuntimeException.class, () -> node.append(TOPIC, 0, "single"));
        assertCutOff(Problems.fromThrowable(append));
        assertEquals("UNKNOWN", Problems.fromThrowable(append).getMetadataOrThrow(Problems.OUTCOME_KEY));
        assertCutOff(writer.failureBefore(ProduceResponse::hasResult));
        assertCutOff(reader.failure());
        verdicts.next(WatchBrokersResponse::getCutOff);
        assertTrue(readiness(node).contains("the broker is cut off"));
        assertEquals(1, node.consumer().fetch(longPoll(0)).getPartitions(0).getNextOffset());
        assertCutOff(Problems.fromThrowable(
                assertThrows(StatusRuntimeException.class, () -> node.consumer().fetch(longPoll(1)))));
        var take = queue.request().setMaxWait(ProtoTimes.duration(60_000));
        // The queue's coordinator may be here, or at a broker that this one has given up.
        assertEquals(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                Problems.fromThrowable(assertThrows(StatusRuntimeException.class, () -> queue.take(take)))
                        .getReason());

        links.heal();

        verdicts.next(verdict -> !verdict.getCutOff());
        await(() -> readiness(node).equals("ready"));
    }

    private static FetchRequest longPoll(long offset) {
        return fetchOf(TOPIC, 0, offset)
                .setMinBytes(1)
                .setMaxWait(ProtoTimes.duration(60_000))
                .build();
    }

    private static void assertCutOff(Problem problem) {
        assertEquals(ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, problem.getReason(), problem::toString);
        assertEquals("broker 1 is cut off: it hears no other node; use another broker", problem.getMessage());
    }

    private long hashes() {
        return Stream.of(1, 2, 3)
                .map(id -> cluster.node(id).quorum().hashMetadata(HashMetadataRequest.getDefaultInstance()))
                .map(answer -> answer.getHash())
                .distinct()
                .count();
    }

    private int activeController() {
        var found = new int[1];
        await(() -> (found[0] = cluster.node(1).activeController()) != 0);
        return found[0];
    }

    private static int leader(TestNode node) {
        return node.describe(TOPIC).getPartitions(0).getLeader().getBrokerId();
    }

    private static StreamProbe<ConsumeResponse> read(TestNode node) {
        var responses = new StreamProbe<ConsumeResponse>();
        ConsumerServiceGrpc.newStub(node.channel)
                .consume(responses)
                .onNext(SomeRequests.openConsume(
                        SomeRequests.readerOf(TOPIC).setCredit(SomeRequests.creditOf(1_000, 1 << 20))));
        return responses;
    }

    private String readiness(TestNode node) throws IOException, InterruptedException {
        var uri = URI.create("http://127.0.0.1:" + node.node.httpPort().orElseThrow() + "/readyz");
        var answer = http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertTrue(answer.statusCode() == 200 || answer.statusCode() == 503, answer::toString);
        return answer.body().strip();
    }
}
