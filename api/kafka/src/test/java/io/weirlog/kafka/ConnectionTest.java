package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.api.ApiHandler.Pipelining;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.network.FailedRequestLog;
import io.weirlog.server.fixture.LogLines;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Connections as such, with handlers that answer when the test says so.
class ConnectionTest {
    private static final int VERSION = 4;

    /// Requests that a handler has got, in their order.
    private final List<Asked> asked = Collections.synchronizedList(new ArrayList<>());
    private OpenPort port;

    private record Asked(ApiMessage request, RequestContext context, CompletableFuture<Reply> reply) {
        void answer(Errors error) {
            reply.complete(Reply.of(new HeartbeatResponseData().setErrorCode(error.code())));
        }
    }

    @BeforeEach
    void open() throws IOException {
        // One API of each kind; which ones is of no importance.
        port = new OpenPort(
                new StubHandler(ApiKeys.HEARTBEAT, VERSION, Pipelining.PIPELINED, this::ask),
                new StubHandler(ApiKeys.LEAVE_GROUP, VERSION, Pipelining.SERIAL, this::ask));
    }

    @AfterEach
    void close() {
        port.close();
        assertEquals(0, port.memory.bytesInUse());
    }

    private CompletableFuture<Reply> ask(ApiMessage request, RequestContext context) {
        var one = new Asked(request, context, new CompletableFuture<>());
        asked.add(one);
        return one.reply;
    }

    private static HeartbeatRequestData heartbeat(String group) {
        return new HeartbeatRequestData().setGroupId(group);
    }

    private static RequestHeader beat(Wire client) throws IOException {
        return client.send(ApiKeys.HEARTBEAT, VERSION, heartbeat("group"));
    }

    private static Errors answer(Wire client, RequestHeader header) throws IOException {
        return ((HeartbeatResponse) client.read(header)).error();
    }

    @Test
    void answersInTheOrderOfTheRequests() throws IOException {
        try (var client = port.connect()) {
            var headers = List.of(beat(client), beat(client), beat(client));
            await(() -> asked.size() == 3);
            asked.get(2).answer(Errors.ILLEGAL_GENERATION);
            asked.get(1).answer(Errors.UNKNOWN_MEMBER_ID);
            asked.get(0).answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, headers.get(0)));
            assertEquals(Errors.UNKNOWN_MEMBER_ID, answer(client, headers.get(1)));
            assertEquals(Errors.ILLEGAL_GENERATION, answer(client, headers.get(2)));
        }
    }

    @Test
    void beginsOthersOnlyOnceAllBeforeAreAnswered() throws IOException {
        try (var client = port.connect()) {
            var first = beat(client);
            var leave = client.send(ApiKeys.LEAVE_GROUP, VERSION, new LeaveGroupRequestData().setGroupId("group"));
            var last = beat(client);
            await(() -> asked.size() == 1 && asked.getFirst().context.hurry().isDone());
            assertFalse(asked.getFirst().context.end().isDone());
            asked.get(0).answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, first));
            await(() -> asked.size() == 2);
            asked.get(1).reply.complete(Reply.of(new LeaveGroupResponseData()));
            client.read(leave);
            await(() -> asked.size() == 3);
            asked.get(2).answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, last));
        }
    }

    @Test
    void servesInPlaceOneAfterTheOtherOnTheThreadOfTheNetwork() throws Exception {
        var threads = new LinkedBlockingQueue<Thread>();
        BiFunction<ApiMessage, RequestContext, CompletableFuture<Reply>> noting = (request, context) -> {
            threads.add(Thread.currentThread());
            return ask(request, context);
        };
        try (var own = new OpenPort(new StubHandler(ApiKeys.HEARTBEAT, VERSION, Pipelining.SERIAL_INLINE, noting));
                var client = own.connect()) {
            var headers = List.of(beat(client), beat(client));
            await(() -> asked.size() == 1 && asked.getFirst().context.hurry().isDone());
            var network = CompletableFuture.supplyAsync(
                            Thread::currentThread,
                            asked.getFirst().context.connection().thread())
                    .get(10, TimeUnit.SECONDS);
            assertEquals(List.of(network), List.copyOf(threads));
            asked.get(0).answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, headers.get(0)));
            await(() -> asked.size() == 2);
            asked.get(1).answer(Errors.ILLEGAL_GENERATION);
            assertEquals(Errors.ILLEGAL_GENERATION, answer(client, headers.get(1)));

            client.send(ApiKeys.HEARTBEAT, VERSION, heartbeat("long".repeat(2_000)));
            await(() -> asked.size() == 3);
            assertNotEquals(network, List.copyOf(threads).getLast());
            asked.get(2).answer(Errors.NONE);
        }
    }

    @Test
    void takesNoMoreThanItServesAtOnce() throws IOException {
        try (var client = port.connect()) {
            var headers = new ArrayList<RequestHeader>();
            for (var i = 0; i < 100; i++) {
                headers.add(beat(client));
            }
            await(() -> asked.size() == 32 && asked.getFirst().context.hurry().isDone());
            for (var i = 0; i < 100; i++) {
                var number = i;
                await(() -> asked.size() > number);
                assertTrue(asked.size() <= i + 32);
                asked.get(i).answer(Errors.NONE);
                assertEquals(Errors.NONE, answer(client, headers.get(i)));
            }
        }
    }

    @Test
    void saysNothingToWhoWantsNoAnswer() throws IOException {
        try (var client = port.connect()) {
            beat(client);
            var second = beat(client);
            await(() -> asked.size() == 2);
            asked.get(1).answer(Errors.NONE);
            asked.get(0).reply.complete(new Reply.None());
            assertEquals(Errors.NONE, answer(client, second));
        }
    }

    @Test
    void tellsOfAHandlerThatFails() throws IOException {
        try (var client = port.connect()) {
            var headers = List.of(beat(client), beat(client));
            await(() -> asked.size() == 2);
            asked.get(0).reply.completeExceptionally(Errors.GROUP_AUTHORIZATION_FAILED.exception());
            asked.get(1).reply.completeExceptionally(new IllegalStateException("a fault"));
            assertEquals(Errors.GROUP_AUTHORIZATION_FAILED, answer(client, headers.get(0)));
            assertEquals(Errors.UNKNOWN_SERVER_ERROR, answer(client, headers.get(1)));
        }
    }

    @Test
    void logsFailedRequestsWithinABudgetForAllConnections() throws IOException {
        try (var log = LogLines.collect()) {
            for (var i = 0; i < 3 * FailedRequestLog.LINES_PER_MINUTE_MAX; i++) {
                try (var client = port.connect()) {
                    var header = beat(client);
                    await(() -> asked.size() == 1);
                    asked.removeFirst().reply.completeExceptionally(new IllegalStateException("a fault"));
                    assertEquals(Errors.UNKNOWN_SERVER_ERROR, answer(client, header));
                }
            }
            var logged = log.containing("IllegalStateException: a fault");
            assertEquals(FailedRequestLog.LINES_PER_MINUTE_MAX, logged.size());
        }
    }

    /// Memory is short, or a file that was mapped is gone. What waits behind the request is given back, too.
    @Test
    void endsTheConnectionAfterAnErrorOfTheMachine() throws IOException {
        try (var client = port.connect()) {
            client.send(ApiKeys.HEARTBEAT, VERSION, heartbeat("g".repeat(20_000)));
            client.send(ApiKeys.HEARTBEAT, VERSION, heartbeat("g".repeat(20_000)));
            await(() -> asked.size() == 2);
            asked.get(1).answer(Errors.NONE);
            asked.get(0).reply.completeExceptionally(new InternalError("a fault in a recent unsafe memory access"));
            assertTrue(client.isClosed());
        }
        await(() -> port.memory.bytesInUse() == 0);
    }

    @ParameterizedTest
    @EnumSource(Pipelining.class)
    void endsTheConnectionIfAHandlerThrowsAnError(Pipelining pipelining) throws IOException {
        BiFunction<ApiMessage, RequestContext, CompletableFuture<Reply>> failing = (_, _) -> {
            throw new InternalError("a fault in a recent unsafe memory access");
        };
        try (var broken = new OpenPort(new StubHandler(ApiKeys.HEARTBEAT, VERSION, pipelining, failing));
                var client = broken.connect()) {
            client.send(ApiKeys.HEARTBEAT, VERSION, heartbeat("g".repeat(20_000)));
            assertTrue(client.isClosed());
            await(() -> broken.memory.bytesInUse() == 0);
        }
    }

    @Test
    void measuresRequestsConnectionsAndBytes() throws IOException {
        try (var client = port.connect()) {
            var header = client.header(ApiKeys.HEARTBEAT, VERSION);
            var request = Wire.framed(header, heartbeat("group"));
            client.send(request);
            await(() -> asked.size() == 1);
            asked.getFirst().answer(Errors.ILLEGAL_GENERATION);
            var answer = client.readFrame();
            var timer = port.registry
                    .get("weirlog.request")
                    .tags("method", "kafka/Heartbeat", "code", "ILLEGAL_GENERATION")
                    .timer();
            assertEquals(1, timer.count());
            assertTrue(timer.totalTime(TimeUnit.NANOSECONDS) > 0);
            assertEquals(request.length, bytes("received"));
            assertEquals(Integer.BYTES + answer.remaining(), bytes("sent"));
            assertEquals(1, connections());
        }
        await(() -> connections() == 0);
    }

    private double bytes(String way) {
        return port.registry.get("weirlog.kafka." + way + ".bytes").counter().count();
    }

    private double connections() {
        return port.registry.get("weirlog.kafka.connections.open").gauge().value();
    }

    /// Its batches may be in the log, which no error says: the producer has to send them again.
    @Test
    void endsTheConnectionOfAProducerWhoseAnswerIsLost() throws IOException {
        // Strings are shorter than that.
        var wrong = new ProduceResponseData();
        wrong.responses().add(new TopicProduceResponse().setName("n".repeat(Short.MAX_VALUE + 1)));
        try (var produce = new OpenPort(
                        new StubHandler(ApiKeys.PRODUCE, 12, Pipelining.PIPELINED, (_, _) -> Reply.now(wrong)));
                var client = produce.connect()) {
            client.send(ApiKeys.PRODUCE, 12, Samples.produce("topic", -1, Samples.records("value")));
            assertTrue(client.isClosed());
        }
    }

    @Test
    void readsOnlyWhatThereIsMemoryFor() throws IOException {
        port.memory.take(Optional.empty(), 2L * OpenPort.REQUEST_BYTES_MAX);
        try (var client = port.connect();
                var small = port.connect()) {
            var large = client.send(ApiKeys.HEARTBEAT, VERSION, heartbeat("g".repeat(20_000)));
            var other = beat(small);
            await(() -> asked.size() == 1);
            asked.get(0).answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(small, other));
            port.memory.release(Optional.empty(), 2L * OpenPort.REQUEST_BYTES_MAX);
            await(() -> asked.size() == 2);
            asked.get(1).answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, large));
        }
    }

    @Test
    void holdsAppendsBackWhileThereIsNoMemoryForThem() throws IOException {
        port.appends.take(Optional.empty(), 1);
        try (var client = port.connect();
                var other = port.connect()) {
            var held = beat(client);
            other.ask(ApiKeys.API_VERSIONS, 0, Samples.request(ApiKeys.API_VERSIONS, 0));
            assertEquals(List.of(), asked);
            port.appends.release(Optional.empty(), 1);
            await(() -> asked.size() == 1);
            asked.getFirst().answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, held));
        }
    }

    @Test
    void endsTheWaitOfWhoHasGone() throws IOException {
        try (var client = port.connect()) {
            beat(client);
            await(() -> asked.size() == 1);
            assertFalse(asked.getFirst().context.hurry().isDone());
        }
        await(() -> asked.getFirst().context.hurry().isDone());
        await(() -> asked.getFirst().context.end().isDone());
        asked.getFirst().answer(Errors.NONE);
    }

    @Test
    void noticesTheEndBehindQueuedRequestsAndStillServesThem() throws IOException {
        try (var client = port.connect()) {
            client.send(ApiKeys.LEAVE_GROUP, VERSION, new LeaveGroupRequestData().setGroupId("group"));
            beat(client);
            await(() -> asked.size() == 1 && asked.getFirst().context.hurry().isDone());
            beat(client);
        }
        await(() -> asked.getFirst().context.end().isDone());
        asked.getFirst().reply.complete(Reply.of(new LeaveGroupResponseData()));
        await(() -> asked.size() == 3);
        asked.get(1).answer(Errors.NONE);
        asked.get(2).answer(Errors.NONE);
    }

    @Test
    void sendsTheLastAnswersBeforeItStops() throws IOException {
        try (var client = port.connect();
                var idle = port.connect()) {
            var header = beat(client);
            await(() -> asked.size() == 1);
            port.listener.drain(Duration.ofSeconds(10));
            assertTrue(idle.isClosed());
            asked.getFirst().answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, header));
            assertTrue(client.isClosed());
        }
    }

    /// A producer would otherwise repeat an append that has succeeded.
    @Test
    void anInterruptionLeavesOneRoundForTheLastAnswers() throws IOException {
        try (var answered = port.connect();
                var stuck = port.connect()) {
            var header = beat(answered);
            await(() -> asked.size() == 1);
            beat(stuck);
            await(() -> asked.size() == 2);

            port.listener.interrupt(_ -> true);

            await(() -> asked.stream().allMatch(one -> one.context.hurry().isDone()));
            asked.getFirst().answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(answered, header));
            assertTrue(answered.isClosed());

            port.listener.interrupt(_ -> true);

            assertTrue(stuck.isClosed());
            asked.getLast().answer(Errors.NONE);
        }
    }

    /// None of them keeps others from being served.
    @ParameterizedTest
    @ValueSource(
            strings = {
                // GET /, PRI *, and a handshake of TLS.
                "474554202f20485454502f312e31",
                "505249202a20485454502f322e30",
                "160301020000",
                // Lengths that no request has.
                "ffffffff",
                "00000000",
                // An API that nobody knows, one that is not served, and a version that is not.
                "00000008 3333 0000 00000000",
                "00000008 0000 0003 00000000",
                "00000008 000c 0009 00000000",
                // A header that is cut short, a body that is, and a name that claims to be longer than all.
                "00000008 000c 0004 00000000",
                "0000000a 000c 0000 00000000 ffff",
                "0000000c 000c 0000 00000000 ffff 7fff"
            })
    void closesWhatIsNoRequest(String hex) throws IOException {
        try (var stranger = port.connect();
                var client = port.connect()) {
            stranger.send(HexFormat.of().parseHex(hex.replace(" ", "")));
            assertTrue(stranger.isClosed());
            var header = beat(client);
            await(() -> asked.size() == 1);
            asked.getFirst().answer(Errors.NONE);
            assertEquals(Errors.NONE, answer(client, header));
        }
    }
}
