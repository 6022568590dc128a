package io.weirlog.server.controller;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Callbacks;
import io.weirlog.internal.v1.BrokerStanding;
import io.weirlog.internal.v1.BrokerWish;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.FollowMetadataRequest;
import io.weirlog.internal.v1.FollowMetadataResponse;
import io.weirlog.internal.v1.HeartbeatRequest;
import io.weirlog.internal.v1.HeartbeatResponse;
import io.weirlog.internal.v1.NotActive;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How a node that is no controller finds one that can tell it something.
@Timeout(60)
class ControllerSearchTest {
    private static final NodeIdentity BROKER = new NodeIdentity("cluster", new BrokerId(9));

    /// Tells what its own feed has, and takes every broker for one in service.
    private static final class Telling extends ControllerServiceGrpc.ControllerServiceImplBase
            implements AutoCloseable {
        private final LocalFeed feed = new LocalFeed();
        private final FeedServer feeds;
        private final Server server;
        private final AtomicInteger streams = new AtomicInteger();
        private final AtomicInteger heartbeats = new AtomicInteger();
        private final List<String> events = new CopyOnWriteArrayList<>();
        private volatile int intervalMillis = 100;
        private volatile int unansweredStreams;
        private volatile int notActiveStreams;
        private MetadataState state = MetadataState.EMPTY;

        /// @param informed whether it hears from the active controller
        Telling(boolean informed) throws IOException {
            feeds = new FeedServer(feed, () -> informed);
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .directExecutor()
                    .addService(this)
                    .build()
                    .start();
        }

        Endpoint address() {
            return new Endpoint("127.0.0.1", server.getPort());
        }

        /// Lets the metadata know a controller.
        void register(int id, Endpoint address) {
            var command = new MetadataCommand.RegisterController(
                    new RequestId(UUID.randomUUID()),
                    new BrokerId(id),
                    UUID.randomUUID(),
                    Map.of(Controllers.INTERNAL_LISTENER, address),
                    FeatureRange.SUPPORTED);
            var applied = MetadataMachine.apply(state, state.index() + 1, command);
            state = applied.state();
            feed.publish(state, applied.events());
        }

        @Override
        public void followMetadata(FollowMetadataRequest request, StreamObserver<FollowMetadataResponse> response) {
            feeds.follow(request.getKnownIndex(), Optional.empty(), (ServerCallStreamObserver<FollowMetadataResponse>)
                    response);
        }

        @Override
        public StreamObserver<HeartbeatRequest> heartbeat(StreamObserver<HeartbeatResponse> response) {
            int stream = streams.incrementAndGet();
            return new Callbacks<>(
                    request -> {
                        heartbeats.incrementAndGet();
                        events.add("heard " + stream);
                        if (stream <= unansweredStreams) {
                            return;
                        }
                        if (stream <= notActiveStreams) {
                            response.onNext(HeartbeatResponse.newBuilder()
                                    .setNotActive(NotActive.getDefaultInstance())
                                    .build());
                            return;
                        }
                        response.onNext(HeartbeatResponse.newBuilder()
                                .setStanding(BrokerStanding.newBuilder()
                                        .setMayStop(request.getWish() == BrokerWish.BROKER_WISH_DRAIN)
                                        .setNextHeartbeatMillis(intervalMillis))
                                .build());
                    },
                    _ -> events.add("broken " + stream),
                    response::onCompleted);
        }

        @Override
        public void close() {
            server.shutdownNow();
            feeds.close();
            feed.close();
        }
    }

    private static NodeConnections connections() {
        return new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run);
    }

    private static Controllers controllers(Map<BrokerId, Endpoint> known) {
        return new Controllers(BROKER.nodeId(), known, Optional.empty());
    }

    /// It answers, and has no news.
    @Test
    @Tag("slow")
    void aControllerThatIsCutOffFromTheOthersIsLeft() throws Exception {
        try (var first = new Telling(true);
                var cutOff = new Telling(false);
                var connections = connections()) {
            var controllers = controllers(Map.of(new BrokerId(1), first.address(), new BrokerId(2), cutOff.address()));
            first.register(1, first.address());
            cutOff.register(1, first.address());
            var triedLast = Optional.of(new BrokerId(1));
            try (var feed = new RemoteFeed(BROKER, controllers, connections, new LocalFeed(), triedLast)) {
                await(() -> feed.image().index() == 1);
                first.register(2, cutOff.address());
                await(() -> feed.image().index() == 2);
            }
        }
    }

    /// With `broker.session.timeout.ms=600000` it wants to hear of a broker every 100 s.
    @Test
    @Tag("slow")
    void aControllerThatAsksForFewHeartbeatsIsNotLeft() throws Exception {
        try (var controller = new Telling(true);
                var connections = connections()) {
            controller.intervalMillis = 100_000;
            var controllers = controllers(Map.of(new BrokerId(1), controller.address()));
            try (var life = new BrokerLifecycleManager(
                    BROKER, controllers, connections, new BrokerEpoch(1), UUID.randomUUID(), () -> 0)) {
                int streams = streamsAtFirstAnswer(life, controller);
                awaitMoreHeartbeats(controller, 3);
                assertEquals(streams, controller.streams.get());
            }
        }
    }

    /// A busy machine may need longer for the first connection than a controller may be silent, which costs a stream.
    private static int streamsAtFirstAnswer(BrokerLifecycleManager life, Telling controller)
            throws InterruptedException {
        await(() -> life.awaitInService(Duration.ofSeconds(1)));
        return controller.streams.get();
    }

    private static void awaitMoreHeartbeats(Telling controller, int count) {
        int before = controller.heartbeats.get();
        await(() -> controller.heartbeats.get() >= before + count);
    }

    @Test
    @Tag("slow")
    void aBrokerThatWasPausedKeepsItsStream() throws Exception {
        try (var controller = new Telling(true);
                var connections = connections()) {
            controller.intervalMillis = 100_000;
            var controllers = controllers(Map.of(new BrokerId(1), controller.address()));
            var pauses = new AtomicBoolean();
            // One heartbeat stops the manager's only thread for longer than a controller may be silent.
            BrokerLifecycleManager.Subject pausing = () -> {
                if (pauses.getAndSet(false)) {
                    long endNanos = System.nanoTime() + Duration.ofSeconds(2).toNanos();
                    await(() -> System.nanoTime() - endNanos > 0);
                }
                return 0;
            };
            try (var life = new BrokerLifecycleManager(
                    BROKER, controllers, connections, new BrokerEpoch(1), UUID.randomUUID(), pausing)) {
                int streams = streamsAtFirstAnswer(life, controller);
                pauses.set(true);
                await(() -> !pauses.get());
                awaitMoreHeartbeats(controller, 2);
                assertEquals(streams, controller.streams.get());
            }
        }
    }

    /// A controller fences a broker soon after its newest stream breaks, whatever is left of the session.
    @Test
    @Tag("slow")
    void aStreamToASlowControllerEndsOnlyAfterTheNextHasBegun() throws Exception {
        try (var controller = new Telling(true);
                var connections = connections()) {
            controller.unansweredStreams = 2;
            var controllers = controllers(Map.of(new BrokerId(1), controller.address()));
            try (var _ = new BrokerLifecycleManager(
                    BROKER, controllers, connections, new BrokerEpoch(1), UUID.randomUUID(), () -> 0)) {
                await(() -> controller.events.containsAll(List.of("heard 3", "broken 2")));
                assertEquals(
                        List.of("heard 1", "heard 2", "broken 1", "heard 3", "broken 2"),
                        controller.events.stream().distinct().limit(5).toList());
            }
        }
    }

    @Test
    @Tag("slow")
    void aDrainWaitsForABusyController() throws Exception {
        try (var controller = new Telling(true);
                var connections = connections()) {
            var controllers = controllers(Map.of(new BrokerId(1), controller.address()));

            try (var life = new BrokerLifecycleManager(
                    BROKER, controllers, connections, new BrokerEpoch(1), UUID.randomUUID(), () -> 0)) {
                assertTrue(life.awaitInService(Duration.ofSeconds(20)));
                // Two silent streams take two seconds.
                controller.unansweredStreams = controller.streams.get() + 1;

                assertTrue(life.drain(Duration.ofSeconds(20)));
            }
        }
    }

    @Test
    @Tag("slow")
    void aDrainWaitsForAnElection() throws Exception {
        try (var first = new Telling(true);
                var second = new Telling(true);
                var connections = connections()) {
            // The backoff between these ten streams adds up to 1.8 s.
            first.notActiveStreams = 5;
            second.notActiveStreams = 5;
            var controllers = controllers(Map.of(new BrokerId(1), first.address(), new BrokerId(2), second.address()));

            try (var life = new BrokerLifecycleManager(
                    BROKER, controllers, connections, new BrokerEpoch(1), UUID.randomUUID(), () -> 0)) {
                await(() -> first.streams.get() > 1 && second.streams.get() > 1);
                assertTrue(life.drain(Duration.ofSeconds(20)));
            }
        }
    }

    @Test
    void aSearchThatFailsGoesOn() throws Exception {
        try (var controller = new Telling(true);
                var connections = connections()) {
            var controllers = controllers(Map.of());
            try (var feed = new RemoteFeed(BROKER, controllers, connections, new LocalFeed());
                    var life = new BrokerLifecycleManager(
                            BROKER, controllers, connections, new BrokerEpoch(1), UUID.randomUUID(), () -> 0)) {
                // Nobody can be asked for some looks of both.
                life.awaitInService(Duration.ofMillis(500));
                controller.register(1, controller.address());
                controllers.onSnapshot(controller.feed.image());
                await(() -> feed.image().index() == 1);
                assertTrue(life.awaitInService(Duration.ofSeconds(20)));
            }
        }
    }
}
