package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends slices of a real log through gRPC, and compares the bytes with those of the generated classes.
@Timeout(60)
class ClientSocketTest {
    private static final int SMALL_FRAMES = 16 << 10;
    private static final int LARGE_FRAMES = 1 << 20;
    private static final int ALL = 1 << 28;
    private static final LeaderEpoch EPOCH = new LeaderEpoch(0);

    private final Random random = new Random(1);
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Server> servers = new ArrayList<>();
    private final List<Framed<FetchResponse>> responses = new ArrayList<>();
    private final ByteArrayOutputStream expected = new ByteArrayOutputStream();
    private final AtomicLong transferredBytes = new AtomicLong();
    private final Semaphore segmentClosed = new Semaphore(0);
    private final CountDownLatch readHangs = new CountDownLatch(1);
    private final CountDownLatch diskRecovers = new CountDownLatch(1);
    private volatile boolean diskHangs;
    private Duration fileHeldMax = Duration.ofHours(1);
    private String compression = "identity";
    private Path segment;
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        var directory = folder.resolve("orders-0");
        segment = directory.resolve("00000000000000000000.log");
        var files = new FileStorage();
        var storage = Reflection.newProxy(Storage.class, (_, method, arguments) -> {
            var result = invoke(files, method, arguments);
            return result instanceof Storage.ReadableFile file && arguments[0].equals(segment) ? watched(file) : result;
        });
        var identity = new PartitionIdentity("orders", new TopicPartition(new TopicId(new UUID(1, 2)), 0));
        log = PartitionLog.open(storage, directory, identity, LogConfig.defaults());
        log.beginEpoch(EPOCH);
        segmentClosed.drainPermits();
    }

    private Storage.ReadableFile watched(Storage.ReadableFile file) {
        return Reflection.newProxy(Storage.ReadableFile.class, (_, method, arguments) -> {
            if (diskHangs && method.getName().equals("read") && ((ByteBuffer) arguments[1]).remaining() > 1) {
                readHangs.countDown();
                diskRecovers.await();
            }
            var result = invoke(file, method, arguments);
            if (method.getName().equals("transferTo")) {
                transferredBytes.addAndGet((long) result);
            } else if (method.getName().equals("close")) {
                segmentClosed.release();
            }
            return result;
        });
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    @AfterEach
    void close() throws Exception {
        diskRecovers.countDown();
        for (var server : servers) {
            server.shutdownNow().awaitTermination();
        }
        var _ = threads.shutdownGracefully();
        log.close();
    }

    private void append(int valueBytes) throws IOException {
        var value = new byte[valueBytes];
        random.nextBytes(value);
        var batch = new RecordBatchBuilder(Compression.NONE, 256);
        batch.append(1, null, value, List.of());
        log.append(List.of(batch.build()), EPOCH, 1);
    }

    /// Adds a response with one slice for each size.
    private void respond(int... valueBytes) throws IOException {
        var head = FetchResponse.newBuilder();
        var whole = FetchResponse.newBuilder();
        var payloads = new ArrayList<Payload>();
        for (int bytes : valueBytes) {
            var from = log.logEndOffset();
            append(bytes);
            var slice = ((ReadResult.Slice) log.read(from, 1, log.logEndOffset())).slice();
            var copy = ByteString.newOutput();
            slice.writeTo(copy);
            var part = FetchedPartition.newBuilder().setNextOffset(from.value() + 1);
            head.addPartitions(part);
            whole.addPartitions(part.setBatches(copy.toByteString()));
            payloads.add(new SlicePayload(slice));
        }
        responses.add(new Framed<>(head.build(), payloads));
        var message = whole.build().toByteArray();
        expected.writeBytes(ByteBuffer.allocate(5).putInt(1, message.length).array());
        expected.writeBytes(message);
    }

    /// Returns once the transport has all responses.
    private FrameClient call(int frameBytesMax) throws Exception {
        var method = new DataPlane(BufferSource.HEAP)
                .fetch().toBuilder()
                        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                        .build();
        var sent = new CountDownLatch(1);
        var service = ServerServiceDefinition.builder(ConsumerServiceGrpc.SERVICE_NAME)
                .addMethod(method, ServerCalls.asyncServerStreamingCall((_, observer) -> {
                    try {
                        ((ServerCallStreamObserver<?>) observer).setCompression(compression);
                        responses.forEach(observer::onNext);
                        observer.onCompleted();
                    } finally {
                        responses.forEach(Framed::close);
                        sent.countDown();
                    }
                }));
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .channelFactory(() -> ClientSocket.listener(fileHeldMax))
                .bossEventLoopGroup(threads)
                .workerEventLoopGroup(threads)
                .intercept(OutboundMessage.interceptor())
                .addService(service.build())
                .build();
        servers.add(server.start());
        var client = new FrameClient(server.getPort(), method.getFullMethodName(), frameBytesMax);
        sent.await();
        return client;
    }

    private void deleteAndAwaitRelease() throws Exception {
        log.delete();
        segmentClosed.acquire();
    }

    private void receiveRest(FrameClient client) throws IOException {
        assertFalse(client.receive(ALL));
        assertArrayEquals(expected.toByteArray(), client.received());
    }

    private void shortenSegment(int bytes) throws IOException {
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(bytes);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL_FRAMES, 70_001, LARGE_FRAMES})
    void theBytesAreTheSameWhereverFramesAndWindowsCutThem(int frameBytesMax) throws Exception {
        for (int i = 0; i < 30; i++) {
            respond(random.ints(1 + random.nextInt(3), 10, 20)
                    .map(bits -> random.nextInt(1 << bits))
                    .toArray());
        }
        try (var client = call(frameBytesMax)) {
            while (client.receive(1 + random.nextInt(1 << random.nextInt(20)))) {}
            assertArrayEquals(expected.toByteArray(), client.received());
            assertEquals(frameBytesMax > SMALL_FRAMES, transferredBytes.get() > expected.size() / 2);
            deleteAndAwaitRelease();
        }
    }

    @Test
    void aCompressedResponseIsCopied() throws Exception {
        compression = "gzip";
        respond(100_000, 100_000);
        try (var client = call(LARGE_FRAMES)) {
            assertFalse(client.receive(ALL));
            var message = new GZIPInputStream(new ByteArrayInputStream(client.received(), 5, ALL)).readAllBytes();
            assertArrayEquals(Arrays.copyOfRange(expected.toByteArray(), 5, expected.size()), message);
        }
    }

    @Test
    void aResponseOutlivesTruncationAndDeletion() throws Exception {
        respond(300_000, 300_000);
        try (var client = call(LARGE_FRAMES)) {
            client.receive(1_000);
            log.cuts().truncateTo(new Offset(1));
            append(400_000);
            log.delete();
            receiveRest(client);
        }
    }

    @Test
    void aCancelledCallReleasesTheSegment() throws Exception {
        respond(300_000);
        respond(300_000);
        try (var client = call(LARGE_FRAMES)) {
            client.receive(1_000);
            client.cancel();
            deleteAndAwaitRelease();
        }
    }

    @Test
    void aClosedConnectionReleasesTheSegment() throws Exception {
        respond(300_000);
        call(LARGE_FRAMES).close();
        deleteAndAwaitRelease();
    }

    @Test
    void aStalledReaderReleasesTheSegmentAndLosesNothing() throws Exception {
        fileHeldMax = Duration.ofMillis(100);
        respond(300_000, 300_000);
        try (var client = call(LARGE_FRAMES)) {
            client.receive(1_000);
            deleteAndAwaitRelease();
            receiveRest(client);
        }
    }

    @Test
    void theMoveToMemoryDoesNotBlockTheNetworkThread() throws Exception {
        fileHeldMax = Duration.ZERO;
        respond(300_000);
        diskHangs = true;
        try (var client = call(LARGE_FRAMES)) {
            readHangs.await();
            receiveRest(client);
            diskRecovers.countDown();
            deleteAndAwaitRelease();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL_FRAMES, LARGE_FRAMES})
    void anUnreadableSliceEndsOnlyItsCall(int frameBytesMax) throws Exception {
        respond(300_000, 300_000);
        shortenSegment(400_000);
        try (var client = call(frameBytesMax)) {
            assertFalse(client.receive(ALL));
            assertEquals(0, client.received().length);
            deleteAndAwaitRelease();
        }
    }

    @Test
    void aReadErrorWithinAFrameEndsTheConnectionAfterTheSoundBytes() throws Exception {
        respond(300_000);
        try (var client = call(LARGE_FRAMES)) {
            shortenSegment(100_000);
            assertThrows(EOFException.class, () -> client.receive(ALL));
            var received = client.received();
            assertTrue(received.length < expected.size());
            assertArrayEquals(Arrays.copyOf(expected.toByteArray(), received.length), received);
            deleteAndAwaitRelease();
        }
    }
}
