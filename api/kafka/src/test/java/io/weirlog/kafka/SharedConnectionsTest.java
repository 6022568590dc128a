package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.ShareWire.Delivery;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Several consumers share a connection, or one client uses several. Durations have only lower bounds, which a slow
/// machine cannot break.
class SharedConnectionsTest {
    private static final int VERSION = 12;

    /// A fetch with this wait outlasts the patience of [Wire].
    private static final int LONG_MILLIS = 60_000;

    @RegisterExtension
    private static final Shared<TestNode> NODE = KafkaSetup.sharedNode();

    private String topic;

    @AutoClose
    private Wire shared;

    @BeforeEach
    void connect(TestInfo test) throws IOException {
        topic = NODE.name(test.getTestMethod().orElseThrow().getName());
        NODE.get().create(topic, 1, Map.of("durability", "page-cache"));
        shared = Wire.to(NODE.get());
        await(() -> Samples.fetched(shared, topic).errorCode() == Errors.NONE.code());
    }

    private FetchRequestData fetch(long offset, int waitMillis) {
        return Samples.fetch(topic, offset).setMinBytes(1).setMaxWaitMs(waitMillis);
    }

    /// Sends a request over a connection of its own.
    private static AbstractResponse pooled(ApiKeys api, int version, ApiMessage request) throws IOException {
        try (var wire = Wire.to(NODE.get())) {
            return wire.ask(api, version, request);
        }
    }

    private static void assertSucceeded(AbstractResponse answer) {
        assertEquals(Set.of(Errors.NONE), answer.errorCounts().keySet());
    }

    private static List<String> values(AbstractResponse answer) {
        assertSucceeded(answer);
        return ((FetchResponseData) answer.data())
                .responses().stream()
                        .map(one -> FetchResponse.recordsOrFail(one.partitions().getFirst()))
                        .flatMap(records -> Samples.values(records).stream())
                        .toList();
    }

    private void assertPipelineLasts(long millisMin, int count, IntFunction<ApiMessage> requests) throws IOException {
        long begunNanos = System.nanoTime();
        var headers = new ArrayList<RequestHeader>();
        for (int i = 0; i < count; i++) {
            var request = requests.apply(i);
            var api = ApiKeys.forId(request.apiKey());
            headers.add(shared.send(api, Math.min(VERSION, api.latestVersion()), request));
        }
        for (var header : headers) {
            shared.read(header);
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
        assertTrue(millis >= millisMin, count + " idle requests took only " + millis + " ms");
    }

    @Test
    void idleConsumersDoNotEndEachOthersWait() throws IOException {
        assertPipelineLasts(400, 8, _ -> fetch(0, 50));
    }

    @Test
    void idleShareConsumersDoNotEndEachOthersWait() throws IOException {
        try (var one = ShareWire.joined(NODE.get(), topic);
                var other = ShareWire.joined(NODE.get(), topic)) {
            one.ask(one.next(1).setMaxWaitMs(0)); // A slow first fetch would pass for a wait.
            var fetches = List.of(one.next(1).setMaxWaitMs(700), other.next(1).setMaxWaitMs(0));
            assertPipelineLasts(600, fetches.size(), fetches::get);
        }
    }

    @Test
    void anIdleConsumerDoesNotHoldUpABusyOne() throws IOException {
        NODE.get().append(topic, 0, "a");
        assertEquals(List.of("a"), values(shared.ask(ApiKeys.FETCH, VERSION, fetch(0, LONG_MILLIS))));
        for (int i = 0; i < 20; i++) {
            var idle = shared.send(ApiKeys.FETCH, VERSION, fetch(1, LONG_MILLIS));
            var busy = shared.send(ApiKeys.FETCH, VERSION, fetch(0, LONG_MILLIS));
            assertEquals(List.of(), values(shared.read(idle)));
            assertEquals(List.of("a"), values(shared.read(busy)));
        }
    }

    @Test
    void fetchesThatReturnAtOnceAreSpacedOut() throws IOException {
        List<ApiMessage> round = List.of(
                fetch(0, 0),
                fetch(0, LONG_MILLIS).setMinBytes(0),
                fetch(0, LONG_MILLIS).setMaxBytes(0),
                fetch(0, LONG_MILLIS).setTopics(List.of()),
                fetch(0, LONG_MILLIS).setSessionId(5).setSessionEpoch(1),
                fetch(7, LONG_MILLIS),
                Samples.fetch("no such topic", 0),
                new ShareFetchRequestData().setGroupId(topic).setMemberId("m").setShareSessionEpoch(1),
                fetch(0, LONG_MILLIS),
                Samples.request(ApiKeys.METADATA, VERSION));
        assertPipelineLasts(0, 4 * round.size(), i -> round.get(i % round.size()));
        assertPipelineLasts(17 * 20, 2 * round.size(), i -> round.get(i % round.size()));
    }

    @Test
    void readyRecordsThatNobodyTakesDoNotKeepAShareConsumerPolling() throws IOException {
        var stalled = NODE.name("stalled");
        NODE.get().create(stalled, 2, Map.of("durability", "page-cache"));
        try (var member = ShareWire.joined(NODE.get(), stalled)) {
            NODE.get().append(stalled, 1, "outside the session");
            // The broker's view of the group is up to a second old.
            assertPipelineLasts(0, 60, _ -> member.next(1).setMaxWaitMs(20));
            assertPipelineLasts(29 * 20, 30, _ -> member.next(1).setMaxWaitMs(20));
        }
    }

    @Test
    void aFetchSessionOutlivesItsConnections() throws IOException {
        var opened = (FetchResponse) pooled(ApiKeys.FETCH, VERSION, fetch(0, 0).setSessionEpoch(0));
        var next = fetch(0, 0).setTopics(List.of()).setSessionId(opened.sessionId());
        assertEquals(List.of(), values(pooled(ApiKeys.FETCH, VERSION, next.setSessionEpoch(1))));
        var waiting =
                shared.send(ApiKeys.FETCH, VERSION, next.setSessionEpoch(2).setMaxWaitMs(LONG_MILLIS));
        NODE.get().append(topic, 0, "a");
        assertEquals(List.of("a"), values(shared.read(waiting)));
    }

    @Test
    void aConnectionCarriesSeveralFetchSessions() throws IOException {
        var opening = fetch(0, 0).setSessionEpoch(0);
        var one = (FetchResponse) shared.ask(ApiKeys.FETCH, VERSION, opening);
        var other = (FetchResponse) shared.ask(ApiKeys.FETCH, VERSION, opening);
        NODE.get().append(topic, 0, "a");
        for (var opened : List.of(one, other)) {
            var next = fetch(0, LONG_MILLIS).setTopics(List.of()).setSessionId(opened.sessionId());
            assertEquals(List.of("a"), values(shared.ask(ApiKeys.FETCH, VERSION, next.setSessionEpoch(1))));
        }
    }

    @Test
    void shareSessionsShareOneConnectionAndContinueOnOthers() throws IOException {
        try (var one = ShareWire.joined(NODE.get(), topic);
                var other = ShareWire.joined(NODE.get(), topic)) {
            NODE.get().append(topic, 0, "a", "b", "c");
            assertEquals(List.of(new Delivery(0, "a", 1)), one.take(1));
            assertEquals(List.of(new Delivery(1, "b", 1)), ShareWire.deliveries(one.ask(other.next(1))));
            assertSucceeded(pooled(ApiKeys.SHARE_FETCH, 2, other.next(0)));
            assertEquals(
                    List.of(new Delivery(2, "c", 1)), other.take(1, ShareWire.batch(1, 1, AcknowledgeType.ACCEPT)));
        }
    }

    @Test
    void aTransactionUsesAConnectionForEachRequest() throws IOException {
        var producer = TransactionSamples.begin(shared, topic);
        for (int sequence = 0; sequence < 2; sequence++) {
            var records = MemoryRecords.withTransactionalRecords(
                    Compression.NONE,
                    producer.producerId(),
                    producer.producerEpoch(),
                    sequence,
                    new SimpleRecord("a".getBytes(UTF_8)));
            assertSucceeded(pooled(
                    ApiKeys.PRODUCE,
                    VERSION,
                    Samples.produce(topic, -1, records).setTransactionalId(topic)));
        }
        var commit = TransactionSamples.ending(topic, producer, true);
        assertSucceeded(pooled(ApiKeys.END_TXN, 5, commit));
        var read = Samples.fetched(shared, VERSION, fetch(0, LONG_MILLIS).setIsolationLevel((byte) 1));
        assertEquals(3, read.lastStableOffset());
        assertEquals(List.of(), read.abortedTransactions());
    }

    @Test
    void aJoinWaitsWhateverFollowsItAndAMemberChangesConnections() throws IOException {
        var beat = new HeartbeatRequestData().setGroupId(topic).setMemberId("stranger");
        await(() -> {
            shared.ask(ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey(topic));
            return shared.ask(ApiKeys.HEARTBEAT, 3, beat).errorCounts().containsKey(Errors.UNKNOWN_MEMBER_ID);
        });
        var join = new JoinGroupRequestData()
                .setGroupId(topic)
                .setProtocolType("test")
                .setSessionTimeoutMs(LONG_MILLIS)
                .setRebalanceTimeoutMs(LONG_MILLIS);
        join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("any"));
        var first = (JoinGroupResponseData) pooled(ApiKeys.JOIN_GROUP, 3, join).data();
        var sync = new SyncGroupRequestData().setGroupId(topic).setMemberId(first.memberId());
        assertSucceeded(pooled(ApiKeys.SYNC_GROUP, 3, sync.setGenerationId(first.generationId())));

        var joining = shared.send(ApiKeys.JOIN_GROUP, 3, join);
        var behind = shared.send(ApiKeys.METADATA, VERSION, Samples.request(ApiKeys.METADATA, VERSION));
        beat.setMemberId(first.memberId()).setGenerationId(first.generationId());
        await(() -> pooled(ApiKeys.HEARTBEAT, 3, beat).errorCounts().containsKey(Errors.REBALANCE_IN_PROGRESS));
        var again = pooled(ApiKeys.JOIN_GROUP, 3, join.setMemberId(first.memberId()));
        assertEquals(2, ((JoinGroupResponseData) again.data()).members().size());
        assertSucceeded(shared.read(joining));
        shared.read(behind);
    }
}
