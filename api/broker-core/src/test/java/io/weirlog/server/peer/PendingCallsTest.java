package io.weirlog.server.peer;

import static io.weirlog.server.SomeBrokers.brokerImage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Await;
import io.weirlog.internal.v1.AwaitTopicRequest;
import io.weirlog.internal.v1.AwaitTopicResponse;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The calls have no deadline, and the broker answers only when the test does, so only the metadata can end them.
@Timeout(60)
class PendingCallsTest {
    private static final BrokerId BROKER = new BrokerId(2);
    private static final BrokerId OTHER = new BrokerId(3);

    private final LocalFeed feed = new LocalFeed();
    private final NodeConnections connections =
            new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run);
    private final BlockingQueue<StreamObserver<AwaitTopicResponse>> waiting = new LinkedBlockingQueue<>();
    private Server server;
    private Endpoint address;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new BrokerServiceGrpc.BrokerServiceImplBase() {
                    @Override
                    public void awaitTopic(AwaitTopicRequest request, StreamObserver<AwaitTopicResponse> answer) {
                        waiting.add(answer);
                    }
                })
                .build()
                .start();
        address = new Endpoint("127.0.0.1", server.getPort());
        var _ = connections.follow(feed);
        publish(new MetadataEvent.BrokerRegistered(brokerImage(BROKER, 1, false)));
        publish(new MetadataEvent.BrokerRegistered(brokerImage(OTHER, 2, false)));
    }

    @AfterEach
    void stop() {
        connections.close();
        server.shutdownNow();
        feed.close();
    }

    private void publish(MetadataEvent event) {
        var state = feed.image().state();
        feed.publish(state.followed(state.index() + 1, List.of(event)), List.of(event));
    }

    private Future<AwaitTopicResponse> call(Channel channel) {
        return BrokerServiceGrpc.newFutureStub(channel).awaitTopic(AwaitTopicRequest.getDefaultInstance());
    }

    private static void assertEnds(Future<?> call, String why) {
        var status = Status.fromThrowable(assertThrows(ExecutionException.class, call::get));
        assertEquals(Status.Code.UNAVAILABLE, status.getCode());
        assertEquals(why, status.getDescription());
    }

    private static void answer(StreamObserver<AwaitTopicResponse> call) {
        call.onNext(AwaitTopicResponse.getDefaultInstance());
        call.onCompleted();
    }

    @Test
    void aFencingEndsTheCallsToThatBrokerOnly() throws Exception {
        var other = call(connections.toBroker(OTHER, address));
        var ofOther = Await.next(waiting);
        var call = call(connections.toBroker(BROKER, address));
        Await.next(waiting);

        publish(new MetadataEvent.BrokerChanged(brokerImage(BROKER, 1, true)));

        assertEnds(call, "broker 2 was fenced");
        answer(ofOther);
        assertEquals(AwaitTopicResponse.getDefaultInstance(), other.get());
    }

    @Test
    void theLastAnswersOfAStoppingBrokerArrive() throws Exception {
        var call = call(connections.toBroker(BROKER, address));
        var asked = Await.next(waiting);
        var other = call(connections.toBroker(OTHER, address));

        publish(new MetadataEvent.BrokerChanged(brokerImage(BROKER, 1, true).with(true, true)));
        publish(new MetadataEvent.BrokerChanged(brokerImage(OTHER, 2, true)));

        assertEnds(other, "broker 3 was fenced");
        answer(asked);
        assertEquals(AwaitTopicResponse.getDefaultInstance(), call.get());
    }

    @Test
    void aNewRegistrationEndsTheCallsToTheFormerProcess() throws Exception {
        var call = call(connections.toBroker(BROKER, address));
        Await.next(waiting);

        publish(new MetadataEvent.BrokerRegistered(brokerImage(BROKER, 3, false)));

        assertEnds(call, "broker 2 was fenced");
    }

    @Test
    void aBrokerThatIsFencedAlreadyIsStillAsked() throws Exception {
        publish(new MetadataEvent.BrokerChanged(brokerImage(BROKER, 1, true)));
        var call = call(connections.toBroker(BROKER, address));
        var asked = Await.next(waiting);
        var other = call(connections.toBroker(OTHER, address));

        publish(new MetadataEvent.BrokerChanged(brokerImage(OTHER, 2, true)));

        assertEnds(other, "broker 3 was fenced");
        answer(asked);
        assertEquals(AwaitTopicResponse.getDefaultInstance(), call.get());
    }

    @Test
    void aCallToALeaderEndsWhenAnotherLeads() throws Exception {
        var leads = new AtomicBoolean(true);
        var call = call(connections.toLeader(BROKER, address, leads::get));
        Await.next(waiting);

        leads.set(false);
        feed.reset(feed.image().state());

        assertEnds(call, "broker 2 is no longer the leader");
        assertEnds(call(connections.toLeader(BROKER, address, leads::get)), "broker 2 is no longer the leader");
    }

    @Test
    void callsToABrokerThatWasGivenUpEndUntilItIsTriedAgain() throws Exception {
        var call = call(connections.toBroker(BROKER, address));
        Await.next(waiting);

        connections.giveUp(Set.of(BROKER));

        assertEnds(call, "the link to broker 2 is broken");
        connections.giveUp(Set.of());
        var later = call(connections.toBroker(BROKER, address));
        answer(Await.next(waiting));
        assertEquals(AwaitTopicResponse.getDefaultInstance(), later.get());
    }

    @Test
    void aCallerCanRetryFromItsCallback() throws Exception {
        var cancelled = new CompletableFuture<Boolean>();
        BrokerServiceGrpc.newStub(connections.toLeader(BROKER, address, () -> false))
                .awaitTopic(AwaitTopicRequest.getDefaultInstance(), new StreamObserver<>() {
                    @Override
                    public void onNext(AwaitTopicResponse response) {}

                    @Override
                    public void onError(Throwable failure) {
                        cancelled.complete(Context.current().isCancelled());
                    }

                    @Override
                    public void onCompleted() {}
                });

        assertFalse(cancelled.get());
    }
}
