package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.ClientThreads;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.network.RequestDecoder;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.InitProducerResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The threads on which the client port delivers a call's start, request, half-close and completion.
@Timeout(60)
class ByMethodTest {
    private static final String NETWORK = "network";
    private static final String VIRTUAL = "virtual";

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final AtomicInteger handoffs = new AtomicInteger();
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (var each : open.reversed()) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.add(resource);
        return resource;
    }

    private void noteThread() {
        var thread = Thread.currentThread();
        var name = thread.getName().startsWith("weirlog-client") ? NETWORK : thread.getName();
        events.add(thread.isVirtual() ? VIRTUAL : name);
    }

    private <Q, R> ServerCall.Listener<Q> answering(ServerCall<Q, R> call, R response) {
        noteThread();
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q request) {
                noteThread();
            }

            @Override
            public void onHalfClose() {
                noteThread();
                call.sendHeaders(new Metadata());
                call.sendMessage(response);
                call.close(Status.OK, new Metadata());
            }

            @Override
            public void onComplete() {
                noteThread();
            }
        };
    }

    private ManagedChannel serve(ServerServiceDefinition service) throws IOException {
        var registry = new SimpleMeterRegistry();
        var limits = NodeConfig.embedded(Path.of("unused")).limits();
        var limiter = new InboundRequestLimiter(new RequestMemory(1 << 24, 1 << 24), Optional.empty());
        var listener = new GrpcListener(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                NodeTls.off(registry)
                        .clientPort(
                                opened(new ClientConnections(
                                        HeapAccount.unlimited(), limits.clients(), registry, InstantSource.system())),
                                limiter),
                limiter,
                new RequestDecoder(1),
                limits,
                List.of(),
                List.of(),
                List.of(service),
                opened(new OpenStreams()),
                opened(new ClientThreads()),
                task -> {
                    handoffs.incrementAndGet();
                    Thread.startVirtualThread(task);
                });
        open.add(() -> listener.close(Duration.ZERO));
        listener.serve();
        var channel = Loopback.channel(listener.port());
        open.add(channel::shutdownNow);
        return channel;
    }

    private <Q, R> List<String> threads(MethodDescriptor<Q, R> method, CallOptions options, Q request, R response)
            throws Exception {
        var channel = serve(ServerServiceDefinition.builder(String.valueOf(method.getServiceName()))
                .addMethod(method, (call, _) -> answering(call, response))
                .build());
        assertEquals(response, ClientCalls.blockingUnaryCall(channel, method, options, request));
        return List.of(events.take(), events.take(), events.take(), events.take());
    }

    private List<String> threadsOfFetch(CallOptions options, int rackChars) throws Exception {
        var request = FetchRequest.newBuilder().setRack("x".repeat(rackChars)).build();
        return threads(ConsumerServiceGrpc.getFetchMethod(), options, request, FetchResponse.getDefaultInstance());
    }

    @Test
    void anAppendNeverLeavesItsNetworkThread() throws Exception {
        var threads = threads(
                ProducerServiceGrpc.getAppendMethod(),
                CallOptions.DEFAULT,
                AppendRequest.getDefaultInstance(),
                AppendResponse.getDefaultInstance());
        assertEquals(List.of(NETWORK, NETWORK, NETWORK, NETWORK), threads);
        assertEquals(0, handoffs.get());
    }

    @Test
    void aMethodThatMayBlockGetsVirtualThreads() throws Exception {
        var threads = threads(
                ProducerServiceGrpc.getInitProducerMethod(),
                CallOptions.DEFAULT,
                InitProducerRequest.getDefaultInstance(),
                InitProducerResponse.getDefaultInstance());
        assertEquals(List.of(VIRTUAL, VIRTUAL, VIRTUAL, VIRTUAL), threads);
    }

    @Test
    void aSmallFetchStaysOnItsNetworkThread() throws Exception {
        assertEquals(List.of(NETWORK, NETWORK, NETWORK, NETWORK), threadsOfFetch(CallOptions.DEFAULT, 100));
        assertEquals(0, handoffs.get());
    }

    @Test
    void aLargeOrCompressedFetchIsParsedAndBegunElsewhere() throws Exception {
        var elsewhere = List.of(NETWORK, VIRTUAL, VIRTUAL, VIRTUAL);
        assertEquals(elsewhere, threadsOfFetch(CallOptions.DEFAULT, 10_000));
        assertEquals(elsewhere, threadsOfFetch(CallOptions.DEFAULT.withCompression("gzip"), 100));
    }

    private List<String> threadsOfCommit(int groupChars) throws Exception {
        return threads(
                GroupsServiceGrpc.getCommitOffsetsMethod(),
                CallOptions.DEFAULT,
                CommitOffsetsRequest.newBuilder()
                        .setGroupId("x".repeat(groupChars))
                        .build(),
                CommitOffsetsResponse.getDefaultInstance());
    }

    @Test
    void onlyASmallCommitStaysOnItsNetworkThread() throws Exception {
        assertEquals(List.of(NETWORK, NETWORK, NETWORK, NETWORK), threadsOfCommit(100));
        assertEquals(List.of(NETWORK, VIRTUAL, VIRTUAL, VIRTUAL), threadsOfCommit(10_000));
    }

    private List<String> threadsOfConsume(int rackChars) throws Exception {
        var request = ConsumeRequest.newBuilder()
                .setInitial(ConsumeInitial.newBuilder().setRack("x".repeat(rackChars)))
                .build();
        return threads(
                ConsumerServiceGrpc.getConsumeMethod(),
                CallOptions.DEFAULT,
                request,
                ConsumeResponse.getDefaultInstance());
    }

    @Test
    void aConsumeStreamGetsOnlyItsLargeRequestsElsewhere() throws Exception {
        assertEquals(List.of(NETWORK, NETWORK, NETWORK, NETWORK), threadsOfConsume(100));
        // Later events may join the virtual thread's turn.
        assertEquals(List.of(NETWORK, VIRTUAL), threadsOfConsume(10_000).subList(0, 2));
    }
}
