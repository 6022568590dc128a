package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.appendRequest;
import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static io.weirlog.server.fixture.SomeRequests.grouped;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.openGroupedProduce;
import static io.weirlog.server.fixture.SomeRequests.openProduce;
import static io.weirlog.server.fixture.SomeRequests.partitionsRequest;
import static io.weirlog.server.fixture.SomeRequests.produceRequest;
import static io.weirlog.server.fixture.SomeRequests.quotaRequest;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static io.weirlog.server.fixture.SomeRequests.recordOfSize;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterQuotaRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QuotaSubject;
import io.weirlog.v1.Record;
import io.weirlog.wire.Problems;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Clients that use more than their quotas allow. Each test has clients of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Tag("slow")
class LimitedClientsTest {
    private static final Metadata.Key<String> CLIENT_ID =
            Metadata.Key.of("weirlog-client-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> THROTTLE =
            Metadata.Key.of("weirlog-throttle-ms", Metadata.ASCII_STRING_MARSHALLER);
    private static final String TOPIC = "orders";

    @AutoClose
    private TestCluster cluster;

    private TestNode leader;
    private TestNode other;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster =
                new TestCluster(folder, 2, 1).with(NodeKeys.HTTP_PORT, "0").with(NodeKeys.HTTP_RECORDS_ENABLE, "true");
        cluster.start(1, 2);
        var created = cluster.node(1).admin().createTopic(topicRequest(TOPIC, 1, 1));
        var leads = created.getTopic().getPartitions(0).getLeader().getBrokerId();
        leader = cluster.node(leads);
        other = cluster.node(3 - leads);
    }

    private void limit(String clientId, String key, double value) {
        alter(quotaRequest(QuotaSubject.newBuilder().setClientId(clientId), key, value));
    }

    /// Both nodes know it when this returns.
    private void alter(AlterQuotaRequest request) {
        var _ = AccessServiceGrpc.newBlockingStub(leader.channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .alterQuota(request);
        cluster.awaitServing();
    }

    /// A client that makes single calls, and what the last answer told it.
    private static final class Caller {
        final AtomicReference<Metadata> headers = new AtomicReference<>();
        final AtomicReference<Metadata> trailers = new AtomicReference<>();
        private final Channel channel;

        Caller(TestNode node, String clientId) {
            var name = new Metadata();
            name.put(CLIENT_ID, clientId);
            channel = ClientInterceptors.intercept(
                    node.channel,
                    MetadataUtils.newAttachHeadersInterceptor(name),
                    MetadataUtils.newCaptureMetadataInterceptor(headers, trailers));
        }

        <S extends AbstractStub<S>> S within(S stub, long millis) {
            return stub.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
        }

        void append(int bytes, long deadlineMillis) {
            var results = within(ProducerServiceGrpc.newBlockingStub(channel), deadlineMillis)
                    .append(appendRequest(TOPIC, 0, recordOfSize(bytes)))
                    .getResultsList();
            assertTrue(results.getFirst().hasAppended(), results::toString);
        }

        long toldMillis() {
            var told = trailers.get().get(THROTTLE);
            return told == null ? 0 : Long.parseLong(told);
        }
    }

    private static StatusRuntimeException refused(Executable call) {
        return assertThrows(StatusRuntimeException.class, call);
    }

    private static long end(TestNode node) {
        return node.fetch(TOPIC, 0, 0).getHighWatermark();
    }

    @Test
    void theNextRequestWaitsAndHoldsNothing() {
        limit("caller", "bytes_written_per_second", 100_000);
        var caller = new Caller(leader, "caller");
        var firstNanos = System.nanoTime();
        caller.append(50_000, 20_000);
        assertEquals(0, caller.toldMillis(), "less than a second's worth");
        var begunNanos = System.nanoTime();
        caller.append(450_000, 20_000);
        var told = caller.toldMillis();
        var repaidMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - firstNanos);
        assertTrue(told > 3_990 - repaidMillis && told <= 4_010, () -> told + " ms");
        var before = end(leader);
        assertEquals(
                Status.Code.DEADLINE_EXCEEDED,
                refused(() -> caller.append(10, 50)).getStatus().getCode());
        new Caller(leader, "somebody else").append(10, 20_000);
        caller.append(10, 20_000);
        assertTrue(System.nanoTime() - begunNanos >= TimeUnit.MILLISECONDS.toNanos(told), "it did not wait: " + told);
        assertEquals(before + 2, end(leader), "the call that was given up came too late to write anything");
    }

    @Test
    void whoOwesForLongIsToldToComeBack() {
        limit("hopeless", "bytes_written_per_second", 100);
        var caller = new Caller(leader, "hopeless");
        caller.append(20_000, 20_000);
        var refusal = refused(() -> caller.append(10, 20_000));
        var problem = Problems.fromThrowable(refusal);
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
        assertEquals(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, problem.getReason());
        assertTrue(problem.getRetryDelay().getSeconds() > 100, problem::toString);
        assertEquals("bytes_written_per_second", problem.getMetadataOrThrow("quota"));

        var stub = caller.within(QueueServiceGrpc.newBlockingStub(caller.channel), 20_000);
        var put = PutRequest.newBuilder().setTopic(TOPIC).addRecords(Record.getDefaultInstance());
        var ofPut = Problems.fromThrowable(refused(() -> stub.put(put.build())));
        assertEquals(Status.Code.UNAVAILABLE.value(), ofPut.getCode());
        assertEquals(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, ofPut.getReason());
        assertEquals("NOT_APPENDED", ofPut.getMetadataOrThrow(Problems.OUTCOME_KEY));
        limit("hopeless", "bytes_written_per_second", 1_000_000);
        caller.append(10, 20_000);
    }

    @Test
    void requestsOfAnyKindCount() {
        limit("asker", "requests_per_second", 20);
        var caller = new Caller(leader, "asker");
        var begunNanos = System.nanoTime();
        for (int i = 0; i < 40; i++) {
            var _ = caller.within(AdminServiceGrpc.newBlockingStub(caller.channel), 20_000)
                    .listTopics(ListTopicsRequest.getDefaultInstance());
        }
        var seconds = Duration.ofNanos(System.nanoTime() - begunNanos).toMillis() / 1e3;
        assertTrue(seconds >= 0.9, () -> "20 were saved up, and the others took only " + seconds + " s");
    }

    /// The broker that the client is connected to charges it, and no other.
    @Test
    void whatIsPassedOnIsChargedOnce() {
        limit("relayed", "bytes_written_per_second", 1_000);
        var there = new Caller(other, "relayed");
        var here = new Caller(leader, "relayed");
        there.append(150_000, 20_000);
        assertTrue(there.toldMillis() > 0);
        here.append(10, 20_000);
        assertEquals(0, here.toldMillis());
    }

    @Test
    void aProduceStreamIsReadMoreSlowly() throws InterruptedException {
        limit("producer", "bytes_written_per_second", 1_000_000);
        // A stream that waits for a busy disk may stay within its quota, and then gets no notices.
        var notices = 0;
        for (int round = 0; round < 10 && notices <= 5; round++) {
            notices = noticesDuring48Appends();
        }
        assertTrue(notices > 5, "one append after the other is read, not all that may be in flight: " + notices);
    }

    private int noticesDuring48Appends() throws InterruptedException {
        var responses = new StreamProbe<ProduceResponse>();
        var requests = ProducerServiceGrpc.newStub(leader.channel).produce(responses);
        requests.onNext(openProduce("producer"));
        var inFlightMax = responses.next().getInitial().getMaxInFlightAppends();
        assertEquals(16, inFlightMax);
        var begunNanos = System.nanoTime();
        var appends = 3 * inFlightMax;
        for (int i = 1; i <= appends; i++) {
            requests.onNext(produceRequest(i, TOPIC, 0, recordOfSize(50_000)));
        }
        requests.onCompleted();
        var answered = 0;
        var notices = 0;
        while (answered < appends) {
            var response = responses.next();
            if (response.hasThrottled()) {
                notices++;
            } else {
                assertTrue(response.getResult().hasAppended(), response::toString);
                answered++;
            }
        }
        responses.completion();
        var seconds = Duration.ofNanos(System.nanoTime() - begunNanos).toMillis() / 1e3;
        assertTrue(seconds >= 0.5, () -> "2.4 MB at 1 MB/s took only " + seconds + " s");
        return notices;
    }

    @Test
    void aProduceStreamOpensWhateverItsClientOwes() throws InterruptedException {
        limit("debtor", "bytes_written_per_second", 10_000);
        new Caller(leader, "debtor").append(500_000, 20_000);
        var responses = new StreamProbe<ProduceResponse>();
        var requests = ProducerServiceGrpc.newStub(leader.channel).produce(responses);
        requests.onNext(openProduce("debtor"));
        assertTrue(responses.next().hasInitial());
        assertTrue(responses.next().hasThrottled());
        requests.onError(new IllegalStateException("the test is over"));
    }

    @Test
    void eachAppendOfAMessageWaitsForTheQuota() throws InterruptedException {
        limit("grouping", "bytes_written_per_second", 10_000);
        var responses = new StreamProbe<ProduceResponse>();
        var requests = ProducerServiceGrpc.newStub(leader.channel).produce(responses);
        requests.onNext(openGroupedProduce("grouping"));
        requests.onNext(grouped(
                produceRequest(1, TOPIC, 0, recordOfSize(500_000)), produceRequest(2, TOPIC, 0, recordOfSize(1))));
        assertTrue(responses.next().hasInitial());
        assertTrue(responses.next().hasThrottled());
        assertEquals(1, responses.next().getResults().getResultsCount());
        assertTrue(responses.isSilentFor(100));
        requests.onError(new IllegalStateException("the test is over"));
    }

    /// It came over the network like any other.
    @Test
    void anAppendThatIsRefusedCounts() throws InterruptedException {
        limit("mistaken", "bytes_written_per_second", 100_000);
        var responses = new StreamProbe<ProduceResponse>();
        var requests = ProducerServiceGrpc.newStub(leader.channel).produce(responses);
        requests.onNext(openProduce("mistaken"));
        assertTrue(responses.next().hasInitial());
        requests.onNext(ProduceRequest.newBuilder()
                .setAppend(ProduceAppend.newBuilder().setTopicAlias(7).setRecords(recordOfSize(150_000)))
                .build());
        assertTrue(responses.next().hasThrottled());
        assertTrue(responses.next().getResult().hasFailure());
        requests.onCompleted();
    }

    @Test
    void aConsumeStreamIsSentLess() throws InterruptedException {
        var reader = readerOf(TOPIC);
        reader.getPartitionsBuilder()
                .getPartitionsBuilder(0)
                .setPartition(0)
                .getStartBuilder()
                .setOffset(end(leader));
        // The first batch alone exceeds a second's worth, so even a slow stream must wait for the second one.
        var writer = new Caller(leader, "writer");
        writer.append(500_000, 20_000);
        writer.append(100_000, 20_000);
        limit("reader", "bytes_read_per_second", 200_000);
        var responses = new StreamProbe<ConsumeResponse>();
        // The other broker passes on what the leader has.
        var requests = ConsumerServiceGrpc.newStub(other.channel).consume(responses);
        var begunNanos = System.nanoTime();
        requests.onNext(openConsume(
                reader.setClientId("reader").setMaxBatchBytes(100_000).setCredit(creditOf(1_000_000, 1 << 30))));
        assertTrue(responses
                .next(ConsumeResponse::hasThrottled)
                .getThrottled()
                .getDelay()
                .isInitialized());
        var _ = responses.next(ConsumeResponse::hasEndOfPartition);
        var seconds = Duration.ofNanos(System.nanoTime() - begunNanos).toMillis() / 1e3;
        assertTrue(seconds >= 0.5, () -> "600 kB at 200 kB/s took only " + seconds + " s");
        requests.onCompleted();
    }

    /// Whatever a reader asks for: one that got a minute's worth at once could only be held back afterwards.
    @Test
    void oneFetchGetsNoMoreThanASecondsWorth() {
        var begin = end(leader);
        var writer = new Caller(leader, "writer");
        for (int i = 0; i < 10; i++) {
            writer.append(50_000, 20_000);
        }
        limit("glutton", "bytes_read_per_second", 200_000);
        var caller = new Caller(leader, "glutton");
        var fetched = caller.within(ConsumerServiceGrpc.newBlockingStub(caller.channel), 20_000)
                .fetch(fetchOf(TOPIC, 0, begin).setMaxBytes(10_000_000).build());
        var records = fetched.getPartitions(0).getRecords().getRecordsCount();
        assertTrue(records >= 3 && records <= 5, () -> records + " records of 50 kB");
    }

    /// The port has places for few requests, which those that waited would take.
    @Test
    void overHttpNobodyWaits() throws Exception {
        var each = QuotaSubject.newBuilder().setDefaultClientId(true);
        var key = "requests_per_second";
        alter(AlterQuotaRequest.newBuilder()
                .setSubject(each)
                .putSetLimits(key, 0.1)
                .build());
        try (var client = HttpClient.newHttpClient()) {
            var address =
                    URI.create("http://127.0.0.1:" + leader.node.httpPort().orElseThrow() + "/v1/topics");
            HttpResponse<String> answer;
            do {
                answer = client.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
            } while (answer.statusCode() == 200);
            assertEquals(429, answer.statusCode(), answer::body);
            assertTrue(answer.body().contains("QUOTA_EXCEEDED"), answer::body);
            var seconds =
                    Integer.parseInt(answer.headers().firstValue("Retry-After").orElseThrow());
            assertTrue(seconds > 1 && seconds <= 10, () -> seconds + " s");
        } finally {
            alter(AlterQuotaRequest.newBuilder()
                    .setSubject(each)
                    .addDeleteLimits(key)
                    .build());
        }
    }

    @Test
    void partitionsBeyondTheQuotaAreRefused() {
        limit("creator", "partitions_created_per_minute", 10);
        var caller = new Caller(leader, "creator");
        var admin = caller.within(AdminServiceGrpc.newBlockingStub(caller.channel), 20_000);
        var first = topicRequest("first", 12);
        assertFalse(admin.createTopic(first).getTopic().getTopicId().isEmpty());
        var more = partitionsRequest("first", 13);
        for (var call : Map.<String, Executable>of(
                        "topic",
                                () -> admin.createTopic(
                                        first.toBuilder().setName("second").build()),
                        "partition", () -> admin.createPartitions(more))
                .entrySet()) {
            var problem = Problems.fromThrowable(refused(call.getValue()));
            assertEquals(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, problem.getReason(), call.getKey());
            assertTrue(problem.hasRetryDelay(), problem::toString);
        }
        assertEquals(
                ErrorReason.ERROR_REASON_TOPIC_EXISTS,
                Problems.fromThrowable(refused(() -> admin.createTopic(first))).getReason(),
                "what creates nothing costs nothing");
        assertNull(caller.trailers.get().get(THROTTLE));
        assertEquals(
                14,
                leader.admin()
                        .createPartitions(more.toBuilder().setPartitions(14).build())
                        .getTopic()
                        .getPartitionsCount());
    }
}
