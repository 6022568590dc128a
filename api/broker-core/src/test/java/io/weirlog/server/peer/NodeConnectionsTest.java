package io.weirlog.server.peer;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.internal.v1.DescribeBrokerRequest;
import io.weirlog.internal.v1.DescribeBrokerResponse;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeConnectionsTest {
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final BrokerId BROKER = new BrokerId(2);

    private static Server serve(BindableService service, int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .addService(service)
                .build()
                .start();
    }

    private static final class Answering extends BrokerServiceGrpc.BrokerServiceImplBase {
        @Override
        public void describeBroker(DescribeBrokerRequest request, StreamObserver<DescribeBrokerResponse> answer) {
            answer.onNext(
                    DescribeBrokerResponse.newBuilder().setLoadingMillis(7).build());
            answer.onCompleted();
        }
    }

    @Test
    void aBrokerAnswersThoughItWasNotThereBefore() throws Exception {
        int port = FreePorts.next();
        var address = new Endpoint("127.0.0.1", port);
        var question = DescribeBrokerRequest.getDefaultInstance();
        try (var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var earlier = BrokerServiceGrpc.newBlockingStub(connections.channel(address));
            assertThrows(StatusRuntimeException.class, () -> earlier.describeBroker(question));
            var server = serve(new Answering(), port);
            try {
                var answer = connections.brokerService(BROKER, address, WAIT).describeBroker(question);
                assertEquals(7, answer.getLoadingMillis());
            } finally {
                server.shutdownNow().awaitTermination();
            }
        }
    }

    @Test
    void theLastErrorIsKeptUntilACallSucceeds() throws Exception {
        int port = FreePorts.next();
        var address = new Endpoint("127.0.0.1", port);
        var question = DescribeBrokerRequest.getDefaultInstance();
        try (var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var stub = BrokerServiceGrpc.newBlockingStub(connections.channel(address));
            var refused = assertThrows(StatusRuntimeException.class, () -> stub.describeBroker(question));
            assertEquals("UNAVAILABLE: " + address + ": Connection refused", refused.getMessage());
            var waiting = connections.brokerService(BROKER, address, Duration.ofMillis(10));
            assertThrows(StatusRuntimeException.class, () -> waiting.describeBroker(question));
            assertEquals(
                    "Connection refused", connections.contact(BROKER, address).outcome());
            var server = serve(new Answering(), port);
            try {
                var _ = connections.brokerService(BROKER, address, WAIT).describeBroker(question);
                assertEquals(
                        "no call has failed",
                        connections.contact(BROKER, address).outcome());
            } finally {
                server.shutdownNow().awaitTermination();
            }
        }
    }

    /// A call that need not wait for it either. gRPC alone lets the first one fail like the last.
    @Test
    void aNodeThatIsBackAnswersTheFirstCall() throws Exception {
        int port = FreePorts.next();
        var address = new Endpoint("127.0.0.1", port);
        var question = DescribeBrokerRequest.getDefaultInstance();
        try (var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var stub = BrokerServiceGrpc.newBlockingStub(connections.channel(address));
            assertThrows(StatusRuntimeException.class, () -> stub.describeBroker(question));
            // The call fails a moment before the channel tells its state.
            await(() -> connections.channel(address).getState(false) == ConnectivityState.TRANSIENT_FAILURE);
            var server = serve(new Answering(), port);
            try {
                connections.retryNow(address);
                assertEquals(7, stub.describeBroker(question).getLoadingMillis());
            } finally {
                server.shutdownNow().awaitTermination();
            }
        }
    }

    /// Fails the first two calls as gRPC does. The real race lasts nanoseconds.
    private static final class Idling implements ClientInterceptor {
        int calls;

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            boolean raced = ++calls <= 2;
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> answers, Metadata headers) {
                    if (raced) {
                        throw new IllegalStateException("Resolution is pending");
                    }
                    super.start(answers, headers);
                }
            };
        }
    }

    @Test
    void aCallThatRacesWithIdleModeIsMadeAgain() throws Exception {
        var server = serve(new Answering(), 0);
        try (var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var idling = new Idling();
            var answer = connections
                    .brokerService(BROKER, new Endpoint("127.0.0.1", server.getPort()), WAIT)
                    .withInterceptors(idling, new IdleRaceRetry())
                    .describeBroker(DescribeBrokerRequest.getDefaultInstance());
            assertEquals(7, answer.getLoadingMillis());
            assertEquals(3, idling.calls);
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    /// Refuses what is not meant for it.
    private static final class Node extends BrokerServiceGrpc.BrokerServiceImplBase {
        private final NodeIdentity identity;

        Node(int id) {
            this.identity = new NodeIdentity("cluster", new BrokerId(id));
        }

        @Override
        public void describeBroker(DescribeBrokerRequest request, StreamObserver<DescribeBrokerResponse> answer) {
            var problem = identity.check(request.getCaller());
            if (problem.isPresent()) {
                answer.onError(Problems.toStatus(problem.get()));
            } else {
                answer.onNext(DescribeBrokerResponse.getDefaultInstance());
                answer.onCompleted();
            }
        }
    }

    /// As where nodes 1 and 2 come back with each other's addresses, and the name of node 2 leads to node 1 for a
    /// while.
    @Test
    void aNodeIsFoundThoughAnotherOneHasItsFormerAddress() throws Exception {
        var address = new Endpoint("127.0.0.1", FreePorts.next());
        var toNode2 = DescribeBrokerRequest.newBuilder()
                .setCaller(new NodeIdentity("cluster", new BrokerId(3)).callerTo(new BrokerId(2)))
                .build();
        var node1 = serve(new Node(1), 0);
        var node2 = serve(new Node(2), 0);
        try (var name = new LossyProxy(
                        new InetSocketAddress(address.host(), address.port()),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), node1.getPort()));
                var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var refusal = assertThrows(
                    StatusRuntimeException.class,
                    () -> connections.brokerService(BROKER, address, WAIT).describeBroker(toNode2));
            assertEquals(
                    ErrorReason.ERROR_REASON_NODE_MISMATCH,
                    Problems.fromThrowable(refusal).getReason());
            name.leadTo(new InetSocketAddress(InetAddress.getLoopbackAddress(), node2.getPort()));
            connections.brokerService(BROKER, address, WAIT).describeBroker(toNode2);
        } finally {
            node1.shutdownNow().awaitTermination();
            node2.shutdownNow().awaitTermination();
        }
    }

    @Test
    void aSilentConnectionGetsASuccessorAndKeepsItsCalls() throws Exception {
        var address = new Endpoint("127.0.0.1", FreePorts.next());
        var question = DescribeBrokerRequest.getDefaultInstance();
        var node = serve(new Answering(), 0);
        try (var firewall = new LossyProxy(
                        new InetSocketAddress(address.host(), address.port()),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), node.getPort()));
                var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var stub = BrokerServiceGrpc.newFutureStub(connections.channel(address));
            stub.describeBroker(question).get();
            firewall.deafen();
            var open = stub.describeBroker(question);
            await(() -> firewall.lostBytes() > 0);

            await(() -> {
                connections.replaceSilent(address);
                return connections.successors(address) == 1;
            });
            long askedNanos = System.nanoTime();
            assertEquals(7, stub.describeBroker(question).get().getLoadingMillis());
            assertFalse(open.isDone());

            await(() -> {
                connections.replaceSilent(address);
                return connections.successors(address) == 2;
            });
            assertTrue(System.nanoTime() - askedNanos >= 1_000_000_000, "a connection that answers is kept");
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    /// gRPC refuses a name such as `weirlog_broker_1`, and this one for the same reason; here it leads somewhere.
    @Test
    void aNodeIsReachedWhateverItsName() throws Exception {
        var node = serve(new Node(2), 0);
        var toNode2 = DescribeBrokerRequest.newBuilder()
                .setCaller(new NodeIdentity("cluster", new BrokerId(3)).callerTo(new BrokerId(2)))
                .build();
        try (var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            connections
                    .brokerService(BROKER, new Endpoint("127.1", node.getPort()), WAIT)
                    .describeBroker(toNode2);
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    /// Where nobody answers at all, as at the former address of a machine that has gone.
    @Test
    @Timeout(20)
    @Tag("slow")
    void anAddressThatLeadsNowhereIsGivenUpSoon() throws Exception {
        List<Socket> waiting = new ArrayList<>();
        try (var full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            while (connects(full, waiting)) {
                // The system takes some that nobody has accepted.
            }
            var channel = connections.channel(new Endpoint("127.0.0.1", full.getLocalPort()));
            channel.getState(true);
            await(() -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE);
        } finally {
            for (var socket : waiting) {
                socket.close();
            }
        }
    }

    private static boolean connects(ServerSocket server, List<Socket> waiting) throws IOException {
        var socket = new Socket();
        waiting.add(socket);
        try {
            socket.connect(server.getLocalSocketAddress(), 500);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }
}
