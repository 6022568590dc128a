package io.weirlog.server.network;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.openProduce;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Callbacks;
import io.weirlog.fixture.RawHttp2;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.grpc.MonitoringInterceptor;
import io.weirlog.server.grpc.consume.UnreadAnswers;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.DescribeTopicResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Topic;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Requests that are begun and not ended, at a port of which one address may fill a half.
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class InboundRequestLimiterTest {
    private static final int MIB = 1 << 20;
    private static final int BYTES_MAX = 8 * MIB;
    private static final int MESSAGE_BYTES_MAX = 2 * MIB;
    private static final int PART_BYTES = 900_000;
    /// What a client lets come that says nothing else.
    private static final int WINDOW_BYTES = 65_535;

    private static final String LARGE = "large";
    private static final String HOG = "127.0.0.2";
    private static final Duration LONG = Duration.ofMinutes(5);

    private final RequestMemory memory = new RequestMemory(BYTES_MAX, BYTES_MAX / 2);
    private final RequestMemory unreadMemory = new RequestMemory(BYTES_MAX, BYTES_MAX);
    private final CompletableFuture<UnreadAnswers> endedUnread = new CompletableFuture<>();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ClientConnections connections = new ClientConnections(
            HeapAccount.unlimited(),
            new NodeConfig.ClientLimits(100, 100, 100, 50, Duration.ofSeconds(30)),
            registry,
            InstantSource.system());
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (var each : open.reversed()) {
            each.close();
        }
    }

    /// Asks for one message more after each, and answers nothing, or much and for the last time.
    private final class Silent extends ProducerServiceGrpc.ProducerServiceImplBase {
        @Override
        public StreamObserver<ProduceRequest> produce(StreamObserver<ProduceResponse> responses) {
            var unread = new UnreadAnswers(unreadMemory, Optional.empty());
            return new Callbacks<>(
                    request -> {
                        if (request.getInitial().getClientId().equals(LARGE)) {
                            responses.onNext(ProduceResponse.newBuilder()
                                    .setInitial(
                                            ProduceInitialized.newBuilder().setClusterId("x".repeat(WINDOW_BYTES + 1)))
                                    .build());
                            unread.add(WINDOW_BYTES);
                            unread.end();
                            responses.onCompleted();
                            endedUnread.complete(unread);
                        }
                    },
                    _ -> {},
                    responses::onCompleted);
        }
    }

    private static final class Answering extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void describeTopic(DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> response) {
            var topic = Topic.newBuilder().setName("x".repeat(WINDOW_BYTES + 1));
            response.onNext(
                    request.getName().equals(LARGE)
                            ? DescribeTopicResponse.newBuilder().setTopic(topic).build()
                            : DescribeTopicResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    private Server serve(Duration requestTimeMax) throws IOException {
        var limiter = new InboundRequestLimiter(memory, requestTimeMax, Optional.empty());
        var limits = NodeConfig.embedded(Path.of("unused")).limits();
        var monitor = new RequestMonitor(new BrokerId(1), limits, registry, InstantSource.system());
        open.add(monitor);
        var server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        NodeTls.off(registry).clientPort(connections, limiter))
                .addStreamTracerFactory(limiter)
                .intercept(new MonitoringInterceptor(monitor, limits))
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .addService(new Answering())
                .addService(new Silent())
                .build()
                .start();
        open.add(server::shutdownNow);
        return server;
    }

    private ManagedChannel channel(Server server) {
        var channel = Loopback.channel(server.getPort());
        open.add(channel::shutdownNow);
        return channel;
    }

    private RawHttp2 hog(Server server) throws IOException {
        var hog = new RawHttp2(HOG, new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
        open.add(hog);
        hog.takeSettings();
        return hog;
    }

    /// What comes of a message that never ends. It is less than the server's window for a stream.
    private static byte[] part() {
        return RawHttp2.message(false, MESSAGE_BYTES_MAX, new byte[PART_BYTES]);
    }

    private static DescribeTopicRequest request(int bytes) {
        return DescribeTopicRequest.newBuilder()
                .setNameBytes(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    @Test
    void messagesThatNeverEndAreHeldUpToTheShareOfTheirAddress() throws Exception {
        var server = serve(LONG);
        var hog = hog(server);
        int stream = 1;
        for (; stream <= 7; stream += 2) {
            hog.call(stream, AdminServiceGrpc.getDescribeTopicMethod().getFullMethodName(), false);
            hog.data(stream, part(), false);
        }
        hog.flush();
        await("four of them are counted", () -> memory.bytesInUse() >= 4 * PART_BYTES);
        // Its share has no room for a fifth.
        for (; stream <= 15; stream += 2) {
            hog.call(stream, ProducerServiceGrpc.getProduceMethod().getFullMethodName(), false);
            hog.data(stream, part(), false);
        }
        hog.flush();
        var refused = new ArrayList<Integer>();
        while (refused.size() < 4) {
            var frame = hog.read();
            if (frame.type() == RawHttp2.RST_STREAM) {
                refused.add(frame.stream());
            }
        }
        assertTrue(refused.stream().allMatch(each -> each > 7), refused::toString);
        assertTrue(memory.bytesInUse() <= BYTES_MAX / 2, () -> memory.bytesInUse() + " bytes");
        // Others have their own.
        var answer = AdminServiceGrpc.newBlockingStub(channel(server))
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .describeTopic(request(MIB));
        assertFalse(answer.hasTopic());
        hog.close();
        await("all is given back", () -> memory.bytesInUse() == 0);
    }

    @Test
    void theLastBytesOfALargeFrameCountForAllOfIt() throws Exception {
        var message = largeMessage();
        var held = heldAfterLargeFrame(Arrays.copyOf(message, message.length + 1));
        assertTrue(held > message.length, () -> held + " bytes");
    }

    @Test
    void aMessageThatArrivesInLargeFramesCountsOnce() throws Exception {
        var message = largeMessage();
        var held = heldAfterLargeFrame(Arrays.copyOf(message, message.length - 1));
        assertTrue(held <= LargeFrames.BYTES_MAX, () -> held + " bytes");
    }

    @Test
    void aCallThatIsCancelledAfterALargeFrameOfSmallMessagesHoldsNothing() throws Exception {
        var hog = hog(serve(LONG));
        // Zeros are empty messages of five bytes each; the last one is not complete.
        var stream = sendLargeFrame(hog, new byte[200_001]);
        assertTrue(memory.bytesInUse() > 200_000, () -> memory.bytesInUse() + " bytes");
        hog.reset(stream);
        hog.flush();
        await("all is given back", () -> memory.bytesInUse() == 0);
    }

    /// One frame with several small requests could exceed the share.
    @Test
    void aSmallShareOfMemoryKeepsSmallFrames() {
        var channel = new EmbeddedChannel();
        var connection = new Http2ConnectionHandlerBuilder()
                .frameListener(new Http2FrameAdapter())
                .build();
        new InboundRequestLimiter(new RequestMemory(BYTES_MAX, 128 << 10), LONG, Optional.empty())
                .offerLargeFrames(channel.pipeline(), connection);
        assertNull(channel.pipeline().get(LargeFrames.class));
    }

    private static byte[] largeMessage() {
        return RawHttp2.message(openProduce("x".repeat(200_000)).toByteArray());
    }

    private long heldAfterLargeFrame(byte[] payload) throws IOException {
        sendLargeFrame(hog(serve(LONG)), payload);
        return memory.bytesInUse();
    }

    /// Returns the id of the frame's stream once the server has read the frame.
    private static int sendLargeFrame(RawHttp2 hog, byte[] payload) throws IOException {
        var produce = ProducerServiceGrpc.getProduceMethod().getFullMethodName();
        var message = largeMessage();
        var stream = 1;
        do {
            hog.call(stream, produce, false);
            hog.data(stream, message, true);
            hog.flush();
            stream += 2;
        } while (!announcesLargeFrames(hog));
        hog.call(stream, produce, false);
        hog.frame(RawHttp2.DATA, 0, stream, payload);
        hog.call(stream + 2, AdminServiceGrpc.getDescribeTopicMethod().getFullMethodName(), false);
        hog.data(stream + 2, RawHttp2.message(new byte[0]), true);
        hog.flush();
        while (hog.read().stream() != stream + 2) {}
        return stream;
    }

    /// Reads up to the end of a call, or to that setting.
    private static boolean announcesLargeFrames(RawHttp2 hog) throws IOException {
        var setting = ByteBuffer.allocate(6).putShort((short) 5).putInt(LargeFrames.BYTES_MAX);
        for (var frame = hog.read(); frame.type() != RawHttp2.HEADERS; frame = hog.read()) {
            if (frame.type() == RawHttp2.SETTINGS && Arrays.equals(setting.array(), frame.payload())) {
                return true;
            }
        }
        return false;
    }

    /// Each frame is kept by itself until the message is whole.
    @Test
    void aMessageInTinyPiecesCountsForWhatThesePiecesTake() throws Exception {
        var server = serve(LONG);
        var hog = hog(server);
        hog.call(1, AdminServiceGrpc.getDescribeTopicMethod().getFullMethodName(), false);
        hog.data(1, RawHttp2.message(false, MESSAGE_BYTES_MAX, new byte[0]), false);
        for (int i = 0; i < 4 * 1024; i++) {
            hog.data(1, new byte[1], false);
        }
        hog.flush();
        await("4,096 bytes count for a MiB", () -> memory.bytesInUse() >= MIB);
    }

    @Test
    void whoIsRefusedIsToldWhy() throws Exception {
        var channel = channel(serve(LONG));
        var calls = new ArrayList<Unended>();
        // Each sends its message and does not end its side: the service waits for that.
        for (int i = 0; i < 5; i++) {
            calls.add(new Unended(channel, MIB));
        }
        var first = (Unended) CompletableFuture.anyOf(calls.stream()
                        .map(call -> call.ended.thenApply(_ -> call))
                        .toArray(CompletableFuture<?>[]::new))
                .get(20, TimeUnit.SECONDS);
        var problem = Problems.fromThrowable(first.ended.join());
        assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason(), problem::getMessage);
        assertEquals(Status.Code.RESOURCE_EXHAUSTED.value(), problem.getCode());
        assertTrue(problem.hasRetryDelay(), problem::toString);
        assertTrue(problem.getMessage().contains("request.memory.percent.per.address"), problem::getMessage);
        calls.forEach(call -> call.call.cancel("enough", null));
        await("all is given back", () -> memory.bytesInUse() == 0);
    }

    @Test
    @Tag("slow")
    void whoDoesNotEndARequestIsToldSoInTime() throws Exception {
        var channel = channel(serve(Duration.ofSeconds(1)));
        var call = new Unended(channel, 100_000);
        var problem = Problems.fromThrowable(call.ended.get(20, TimeUnit.SECONDS));
        assertEquals(ErrorReason.ERROR_REASON_TIMED_OUT, problem.getReason(), problem::getMessage);
        assertEquals(Status.Code.DEADLINE_EXCEEDED.value(), problem.getCode());
        await("all is given back", () -> memory.bytesInUse() == 0);
    }

    /// Until then the answer lies in the broker's memory.
    @Test
    @Tag("slow")
    void whoDoesNotReadItsAnswerLosesIt() throws Exception {
        var hog = hog(serve(Duration.ofMillis(200)));
        hog.call(1, AdminServiceGrpc.getDescribeTopicMethod().getFullMethodName(), false);
        var request = DescribeTopicRequest.newBuilder().setName(LARGE).build();
        hog.data(1, RawHttp2.message(request.toByteArray()), true);
        hog.flush();
        assertEquals(WINDOW_BYTES, readUntilReset(hog));
    }

    private static int readUntilReset(RawHttp2 hog) throws IOException {
        int read = 0;
        for (var frame = hog.read(); frame.type() != RawHttp2.RST_STREAM; frame = hog.read()) {
            read += frame.type() == RawHttp2.DATA ? frame.payload().length : 0;
        }
        return read;
    }

    /// A stream may be read slowly as long as it goes on, and not for ever after its end.
    @Test
    @Tag("slow")
    void whoDoesNotReadTheEndOfAStreamLosesIt() throws Exception {
        assertEquals(WINDOW_BYTES, readUntilReset(stallAtTheEnd(Duration.ofMillis(200))));
    }

    @Test
    void theRestOfAnEndedStreamCountsUntilItIsDiscarded() throws Exception {
        var hog = stallAtTheEnd(LONG);
        var unread = endedUnread.get();
        assertEquals(WINDOW_BYTES, unreadMemory.bytesInUse());
        unread.discard(ServerProblems.overloaded("unread records"));
        assertTrue(readUntilReset(hog) <= WINDOW_BYTES);
        await("all is given back", () -> unreadMemory.bytesInUse() == 0);
    }

    private RawHttp2 stallAtTheEnd(Duration requestTimeMax) throws IOException {
        var hog = hog(serve(requestTimeMax));
        hog.call(1, ProducerServiceGrpc.getProduceMethod().getFullMethodName(), false);
        var last = openProduce(LARGE);
        hog.data(1, RawHttp2.message(last.toByteArray()), false);
        hog.flush();
        return hog;
    }

    /// On a stream, only the messages have to arrive in time.
    @Test
    void aStreamMayBeSilentForLongerThanARequestMayTake() throws Exception {
        var server = serve(Duration.ofMillis(400));
        var ended = new CompletableFuture<Throwable>();
        var idle = ProducerServiceGrpc.newStub(channel(server)).produce(observer(ended));
        idle.onNext(ProduceRequest.getDefaultInstance());
        var hog = hog(server);
        for (int stream = 1; stream <= 3; stream += 2) {
            hog.call(stream, ProducerServiceGrpc.getProduceMethod().getFullMethodName(), false);
            hog.data(stream, part(), false);
            hog.flush();
            while (hog.read().type() != RawHttp2.RST_STREAM) {
                assertFalse(ended.isDone());
            }
        }
        idle.onCompleted();
        assertEquals(
                Status.Code.OK,
                Status.fromThrowable(ended.get(20, TimeUnit.SECONDS)).getCode());
    }

    private static StreamObserver<ProduceResponse> observer(CompletableFuture<Throwable> ended) {
        return new Callbacks<>(_ -> {}, ended::complete, () -> ended.complete(Status.OK.asRuntimeException()));
    }

    /// Nothing is left over of requests that are answered, whatever their size, and whether they are compressed.
    @Test
    void whatIsAnsweredIsHeldNoMore() throws Exception {
        var channel = channel(serve(LONG));
        for (var compression : new String[] {"identity", "gzip"}) {
            var client = AdminServiceGrpc.newBlockingStub(channel)
                    .withCompression(compression)
                    .withDeadlineAfter(20, TimeUnit.SECONDS);
            for (int bytes = 1; bytes < MESSAGE_BYTES_MAX; bytes *= 8) {
                for (int i = 0; i < 8; i++) {
                    assertFalse(client.describeTopic(request(bytes)).hasTopic());
                }
            }
        }
        await("all is given back", () -> memory.bytesInUse() == 0);
    }

    /// A call whose client sends its request and keeps its side open.
    private static final class Unended {
        final CompletableFuture<Throwable> ended = new CompletableFuture<>();
        final ClientCall<DescribeTopicRequest, DescribeTopicResponse> call;

        Unended(ManagedChannel channel, int bytes) {
            // A client that knows the method as unary would end its side by itself.
            var method = AdminServiceGrpc.getDescribeTopicMethod().toBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .build();
            call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(status.asRuntimeException(trailers));
                        }
                    },
                    new Metadata());
            call.request(1);
            call.sendMessage(request(bytes));
        }
    }
}
