package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.batchAppend;
import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static io.weirlog.server.fixture.SomeRequests.replicas;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.weirlog.internal.v1.Caller;
import io.weirlog.record.Compression;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.RecordForm;
import io.weirlog.v1.Routing;
import io.weirlog.v1.StartPosition;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Single calls, to brokers that do not lead the partitions: partition 0 of the topic is led by broker 1, 1 by 2, 2 by
/// 3.
@Timeout(120)
class RelayTest {
    private static final int PARTITIONS = 3;

    @RegisterExtension
    static final Shared<TestCluster> SHARED = Shared.cluster();

    private final TestCluster cluster = SHARED.get();
    private final String orders = SHARED.name("orders-" + UUID.randomUUID());

    @BeforeEach
    void create() {
        cluster.node(1)
                .admin()
                .createTopic(topicRequest(orders, Map.of(), replicas(1, 2, 3), replicas(2, 3, 1), replicas(3, 2, 1)));
        cluster.awaitServing();
    }

    private FetchRequest.Builder fetchAll(long... offsets) {
        var request = FetchRequest.newBuilder();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            request.addPartitions(FetchPartition.newBuilder()
                    .setTopic(orders)
                    .setPartition(partition)
                    .setOffset(offsets.length == 0 ? 0 : offsets[partition]));
        }
        return request;
    }

    /// Repeats a fetch that reports a silent leader, because a broker gives the leaders only a second to answer.
    private FetchResponse fetch(int node, FetchRequest.Builder request) {
        var answers = new ArrayList<FetchResponse>();
        await(() -> "the last answer is " + answers.getLast(), () -> {
            answers.add(cluster.node(node).consumer().fetch(request.build()));
            return answers.getLast().getPartitionsList().stream()
                    .noneMatch(each -> each.getProblem().getReason() == ErrorReason.ERROR_REASON_NO_LEADER);
        });
        return answers.getLast();
    }

    private static List<String> values(FetchResponse response) {
        return response.getPartitionsList().stream()
                .flatMap(partition -> NodeCalls.values(partition).stream())
                .toList();
    }

    @Test
    void anyBrokerTakesAppendsForAnyPartition() {
        for (int node = 1; node <= 3; node++) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var result = cluster.node(node)
                        .append(orders, partition, "a", "b" + node)
                        .getFirst();
                assertTrue(result.hasAppended(), result::toString);
                assertEquals(2L * (node - 1), result.getAppended().getBaseOffset());
                assertEquals(partition + 1, result.getLeader().getBrokerId());
                assertEquals(
                        cluster.node(partition + 1).node.clientAddress(),
                        result.getLeader().getAddress());
                assertEquals(3, result.getAppended().getAcknowledgedBy());
            }
        }
        for (int node = 1; node <= 3; node++) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertEquals(
                        List.of("a", "b1", "a", "b2", "a", "b3"),
                        cluster.node(node).values(orders, partition));
            }
        }
    }

    /// They share a stream to the leader, which must not end with the call that opened it.
    @Test
    @Tag("slow")
    void singleAppendsDoNotEndWithOneAnother() throws Exception {
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            var appends = IntStream.range(0, 400)
                    .mapToObj(i -> executor.submit(
                            () -> cluster.node(1).append(orders, 1, "v" + i).getFirst()))
                    .toList();
            for (var append : appends) {
                var result = append.get(30, TimeUnit.SECONDS);
                assertTrue(result.hasAppended(), result::toString);
            }
        }
    }

    @Test
    void recordsOfOneRequestGoToSeveralLeaders() {
        var request = AppendRequest.newBuilder().setTopic(orders);
        IntStream.range(0, 30)
                .forEach(i -> request.getRecordsBuilder()
                        .addRecordsBuilder()
                        .setKey(ByteString.copyFromUtf8("key" + i))
                        .setValue(ByteString.copyFromUtf8("value" + i)));
        var results = cluster.node(1).producer().append(request.build()).getResultsList();
        assertEquals(
                List.of(0, 1, 2),
                results.stream().map(AppendResult::getPartition).toList());
        Set<Integer> indexes = new HashSet<>();
        results.forEach(result -> {
            assertTrue(result.hasAppended(), result::toString);
            assertEquals(result.getAppended().getRecordCount(), result.getRecordIndexesCount());
            indexes.addAll(result.getRecordIndexesList());
        });
        assertEquals(30, indexes.size());
        assertEquals(30, values(fetch(2, fetchAll())).size());
    }

    @Test
    void encodedBatchesPassThroughBothWays() {
        var batch = TestNode.batch(Compression.ZSTD, "one", "two");
        var result = cluster.node(1)
                .producer()
                .append(batchAppend(orders, 1, ByteString.copyFrom(batch.duplicate())))
                .getResults(0);
        assertEquals(2, result.getAppended().getRecordCount(), result::toString);
        var request = fetchOf(orders, 1, 0).setForm(RecordForm.RECORD_FORM_BATCHES);
        var direct = fetch(2, request).getPartitions(0).getBatches();
        assertEquals(batch.remaining(), direct.size());
        assertEquals(direct, fetch(1, request).getPartitions(0).getBatches());
        assertEquals(direct, fetch(3, request).getPartitions(0).getBatches());
    }

    @Test
    void whatTheLeaderRefusesIsToldAsItIs() {
        assertTrue(cluster.node(2).append(orders, 1, "first").getFirst().hasAppended());
        var unexpected = appendOf(orders, 1, TestNode.records("x"))
                .setExpectedBaseOffset(7)
                .build();
        var problem = problemOf(() -> cluster.node(1).producer().append(unexpected));
        assertEquals(ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET, problem.getReason(), problem::toString);
        assertEquals("1", problem.getMetadataOrThrow("log_end_offset"));
        assertEquals("NOT_APPENDED", problem.getMetadataOrThrow(Problems.OUTCOME_KEY));
        var beyond = fetch(1, fetchOf(orders, 1, 99)).getPartitions(0);
        assertEquals(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                beyond.getProblem().getReason());
    }

    @Test
    void whoAsksLeadersOnlyIsSentToThem() {
        for (int partition = 1; partition < PARTITIONS; partition++) {
            int number = partition;
            var refused = problemOf(() -> cluster.node(1).appendToLeader(orders, number, "x"));
            assertNotLeader(refused, partition);
        }
        var fetched = fetch(1, fetchAll().setRouting(Routing.ROUTING_LEADER_ONLY));
        assertFalse(fetched.getPartitions(0).hasProblem());
        assertNotLeader(fetched.getPartitions(1).getProblem(), 1);
        var listed = cluster.node(1)
                .consumer()
                .listOffsets(latest().setRouting(Routing.ROUTING_LEADER_ONLY).build());
        assertNotLeader(listed.getOffsets(2).getProblem(), 2);
    }

    private void assertNotLeader(Problem problem, int partition) {
        assertEquals(ErrorReason.ERROR_REASON_NOT_LEADER, problem.getReason(), problem::toString);
        assertEquals(cluster.node(partition + 1).node.clientAddress(), problem.getMetadataOrThrow("leader_address"));
    }

    private ListOffsetsRequest.Builder latest() {
        var request = ListOffsetsRequest.newBuilder();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            request.addPartitions(ListOffsetsPartition.newBuilder()
                    .setTopic(orders)
                    .setPartition(partition)
                    .setPosition(StartPosition.newBuilder().setLatest(StartPosition.Latest.getDefaultInstance())));
        }
        return request;
    }

    @Test
    void readsOfManyLeadersComeInTheOrderAskedFor() {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (int i = 0; i <= partition; i++) {
                assertTrue(cluster.node(1)
                        .append(orders, partition, "p" + partition)
                        .getFirst()
                        .hasAppended());
            }
        }
        for (int node = 1; node <= 3; node++) {
            var mixed = FetchRequest.newBuilder();
            for (var partition : List.of(2, 0, 1, 2, 9)) {
                mixed.addPartitions(FetchPartition.newBuilder().setTopic(orders).setPartition(partition));
            }
            var fetched = fetch(node, mixed);
            assertEquals(
                    List.of("p2", "p2", "p2", "p0", "p1", "p1", "p2", "p2", "p2"), values(fetched), "broker " + node);
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_PARTITION,
                    fetched.getPartitions(4).getProblem().getReason());
            assertEquals(3, fetched.getPartitions(0).getLeader().getBrokerId());
            assertEquals(3, fetched.getPartitions(0).getHighWatermark());
            var listed =
                    cluster.node(node).consumer().listOffsets(latest().build()).getOffsetsList();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertEquals(partition + 1, listed.get(partition).getOffset());
                assertEquals(partition + 1, listed.get(partition).getLeader().getBrokerId());
            }
        }
    }

    @Test
    void anAnswerKeepsToItsBytesWhoeverSendsThem() {
        var big = "x".repeat(40_000);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (int i = 0; i < 4; i++) {
                cluster.node(1).append(orders, partition, big);
            }
        }
        var fetched = fetch(1, fetchAll().setMaxBytes(100_000).setForm(RecordForm.RECORD_FORM_BATCHES));
        var bytes = fetched.getPartitionsList().stream()
                .mapToInt(partition -> partition.getBatches().size())
                .sum();
        assertTrue(bytes > 40_000 && bytes <= 100_000, () -> bytes + " bytes");
        for (var partition : fetched.getPartitionsList()) {
            assertEquals(
                    partition.getBatches().isEmpty(),
                    partition.getNextOffset() == 0,
                    "what was left out is still to be read");
        }
    }

    @Test
    void aPageFromElsewhereKeepsToItsLimitsAndDoesNotWaitForMore() {
        var big = "x".repeat(10_000);
        cluster.node(1).append(orders, 2, big + 0, big + 1, big + 2);
        var page = fetchOf(orders, 2, 1)
                .setMinBytes(50_000)
                .setMaxWait(Duration.newBuilder().setSeconds(60));
        assertEquals(List.of(big + 1), values(fetch(1, page.clone().setMaxBytes(15_000))));
        page.getPartitionsBuilder(0).setMaxRecords(2);
        assertEquals(List.of(big + 1, big + 2), values(fetch(1, page)));
    }

    @Test
    void whoWaitsIsWokenByALeaderElsewhere() throws Exception {
        var one = fetchOf(orders, 2, 0)
                .setMinBytes(1)
                .setMaxWait(Duration.newBuilder().setSeconds(20));
        var waitingForOne = CompletableFuture.supplyAsync(() -> fetch(1, one));
        var all = fetchAll().setMinBytes(1).setMaxWait(Duration.newBuilder().setSeconds(20));
        var waitingForAny = CompletableFuture.supplyAsync(() -> fetch(2, all));
        assertThrows(TimeoutException.class, () -> waitingForAny.get(300, TimeUnit.MILLISECONDS));
        cluster.node(1).append(orders, 2, "news");
        assertEquals(List.of("news"), values(waitingForOne.get(10, TimeUnit.SECONDS)));
        assertEquals(List.of("news"), values(waitingForAny.get(10, TimeUnit.SECONDS)));
    }

    @Test
    void whoWaitsInVainIsAnsweredWhenTheTimeIsOver() {
        var begun = System.nanoTime();
        var wait = Duration.newBuilder().setNanos(300_000_000);
        for (int node = 1; node <= 3; node++) {
            var fetched = fetch(node, fetchAll().setMinBytes(1).setMaxWait(wait));
            assertEquals(List.of(), values(fetched));
            assertTrue(fetched.getPartitionsList().stream().noneMatch(each -> each.hasProblem()), fetched::toString);
        }
        var tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        assertTrue(tookMillis >= 900 && tookMillis < 10_000, () -> tookMillis + " ms");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RECORD_FORM_RECORDS", "RECORD_FORM_BATCHES"})
    void gzipShrinksTheMessages(RecordForm form) throws InterruptedException {
        var value = "x".repeat(200_000);
        cluster.node(1).append(orders, 0, value);
        var wireBytes = new AtomicLong();
        var counting = CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundWireSize(long bytes) {
                        wireBytes.addAndGet(bytes);
                    }
                };
            }
        });
        var responses = new StreamProbe<ConsumeResponse>();
        var requests = ClientCalls.asyncBidiStreamingCall(
                cluster.node(1).channel.newCall(ConsumerServiceGrpc.getConsumeMethod(), counting), responses);
        requests.onNext(openConsume(readerOf(orders)
                .setCredit(creditOf(1_000_000, 1 << 30))
                .setForm(form)
                .setColumns(true)
                .setGzip(true)));
        var batch = responses.next(ConsumeResponse::hasBatch).getBatch();
        requests.onCompleted();
        assertTrue(batch.getBatches().toStringUtf8().contains(value));
        assertTrue(wireBytes.get() > 0 && wireBytes.get() < 5_000, wireBytes::toString);
    }

    /// What reaches a broker on the port for nodes is never passed on, whatever it asks for.
    @Test
    void noRequestIsPassedOnTwice() {
        int port = cluster.config(1).network().internalPort();
        var channel = Loopback.channel(port);
        try {
            var request = appendOf(orders, 1, TestNode.records("x"))
                    .setRouting(Routing.ROUTING_ANY)
                    .build();
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    append(channel, request).getReason());
            assertEquals(
                    ErrorReason.ERROR_REASON_NODE_MISMATCH,
                    append(called(channel, 2), request).getReason());
            assertNotLeader(append(called(channel, 1), request), 1);
            var fetched = ConsumerServiceGrpc.newBlockingStub(called(channel, 1))
                    .fetch(fetchAll().build());
            assertFalse(fetched.getPartitions(0).hasProblem());
            assertNotLeader(fetched.getPartitions(1).getProblem(), 1);
            var listed = ConsumerServiceGrpc.newBlockingStub(called(channel, 1)).listOffsets(latest().build());
            assertNotLeader(listed.getOffsets(2).getProblem(), 2);
        } finally {
            channel.shutdownNow();
        }
    }

    private static Problem append(Channel channel, AppendRequest request) {
        return problemOf(() -> ProducerServiceGrpc.newBlockingStub(channel).append(request));
    }

    private static Channel called(ManagedChannel channel, int node) {
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("weirlog-caller-bin", Metadata.BINARY_BYTE_MARSHALLER),
                Caller.newBuilder()
                        .setClusterId("test-cluster")
                        .setFromNodeId(3)
                        .setToNodeId(node)
                        .build()
                        .toByteArray());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Test
    void aCallForAnotherClusterIdIsRefused() {
        var id = cluster.node(1)
                .cluster()
                .describeCluster(DescribeClusterRequest.getDefaultInstance())
                .getClusterId();
        assertEquals(id, describe(id));
        var refused = assertThrows(StatusRuntimeException.class, () -> describe("another"));
        assertEquals(
                ErrorReason.ERROR_REASON_CLUSTER_MISMATCH,
                Problems.fromThrowable(refused).getReason());
    }

    private String describe(String clusterId) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("weirlog-cluster-id", Metadata.ASCII_STRING_MARSHALLER), clusterId);
        return cluster.node(1)
                .cluster()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .describeCluster(DescribeClusterRequest.getDefaultInstance())
                .getClusterId();
    }
}
