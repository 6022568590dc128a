package io.weirlog.server.controller;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.Await.next;
import static io.weirlog.server.SomeBrokers.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.fixture.Callbacks;
import io.weirlog.internal.v1.HeartbeatResponse;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.controller.BrokerLiveness;
import io.weirlog.metadata.controller.Demotion;
import io.weirlog.metadata.controller.LeaderBalancer;
import io.weirlog.metadata.controller.LinkReport;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ControllerTest {
    private static final LogElector.Logs NO_LOGS = (_, _, _) -> CompletableFuture.completedFuture(Map.of());
    private static final BrokerLiveness.Times TIMES = new BrokerLiveness.Times(600, 100, 20);
    private static final BrokerId BROKER = new BrokerId(2);

    private static RequestId request() {
        return new RequestId(UUID.randomUUID());
    }

    private static MetadataCommand register(boolean fenced) {
        return registration(BROKER, fenced, OptionalLong.empty());
    }

    @Test
    @Timeout(30)
    @Tag("slow")
    void aLostAnswerDoesNotKeepADeadBrokerInService() {
        var registered = MetadataMachine.apply(MetadataState.EMPTY, 1, register(false));
        var proposals = new AtomicInteger();
        try (var feed = new LocalFeed()) {
            feed.publish(registered.state(), registered.events());
            try (var _ = new Controller(
                    () -> new QuorumRole.Active(1),
                    Optional::empty,
                    _ -> {
                        proposals.incrementAndGet();
                        return new CompletableFuture<>();
                    },
                    feed,
                    TIMES,
                    new LeaderBalancer.Rules(false, 1_000, 10),
                    NO_LOGS,
                    InstantSource.system())) {
                await(() -> proposals.get() >= 2);
            }
        }
    }

    private static Controller following(
            Supplier<QuorumRole> role, LocalFeed feed, BlockingQueue<QuorumRole> activations) {
        return new Controller(
                role,
                () -> {
                    activations.add(role.get());
                    return Optional.empty();
                },
                _ -> new CompletableFuture<>(),
                feed,
                TIMES,
                new LeaderBalancer.Rules(false, 1_000, 10),
                NO_LOGS,
                InstantSource.system());
    }

    /// A controller that only looked once a second would need twice the timeout.
    @Test
    @Timeout(20)
    void eachTermIsBegunOnceAndAtOnce() throws InterruptedException {
        var role = new AtomicReference<QuorumRole>(new QuorumRole.Searching());
        var activations = new LinkedBlockingQueue<QuorumRole>();
        var answers = new LinkedBlockingQueue<HeartbeatResponse>();
        try (var feed = new LocalFeed();
                var controller = following(role::get, feed, activations)) {
            for (int term = 1; term <= 40; term++) {
                role.set(new QuorumRole.Active(term));
                controller.roleChanged();
                controller.roleChanged();
                assertEquals(new QuorumRole.Active(term), next(activations));
                role.set(new QuorumRole.Following(BROKER));
                var _ = controller.open(new Callbacks<>(answers::add));
                assertEquals(BROKER.value(), next(answers).getNotActive().getActiveNodeId());
            }
            assertEquals(0, activations.size());
        }
    }

    @Test
    @Timeout(30)
    void changesOfTheRoleAreFoundWithoutTheirEvents() throws InterruptedException {
        var role = new AtomicReference<QuorumRole>(new QuorumRole.Searching());
        var activations = new LinkedBlockingQueue<QuorumRole>();
        var answers = new LinkedBlockingQueue<HeartbeatResponse>();
        try (var feed = new LocalFeed();
                var controller = following(role::get, feed, activations)) {
            var _ = controller.open(new Callbacks<>(answers::add));
            assertTrue(next(answers).hasNotActive());
            role.set(new QuorumRole.Active(1));
            assertEquals(new QuorumRole.Active(1), next(activations));

            // The lead is lost and regained between two looks.
            role.set(new QuorumRole.Active(3));
            assertEquals(new QuorumRole.Active(3), next(activations));
        }
    }

    @Test
    @Timeout(90)
    void eagerHeartbeatsDoNotMultiplyTheBars() {
        var epoch = new BrokerEpoch(1);
        var registered = MetadataMachine.apply(MetadataState.EMPTY, 1, register(false));
        var answers = new CopyOnWriteArrayList<HeartbeatResponse>();
        try (var feed = new LocalFeed();
                var controller = new Controller(
                        () -> new QuorumRole.Active(1),
                        Optional::empty,
                        _ -> new CompletableFuture<>(),
                        feed,
                        TIMES,
                        new LeaderBalancer.Rules(false, 1_000, 10),
                        NO_LOGS,
                        InstantSource.system())) {
            feed.publish(registered.state(), registered.events());
            var beat = new Controller.Beat(
                    BROKER,
                    epoch,
                    feed.image().broker(BROKER).orElseThrow().incarnation(),
                    1,
                    BrokerLiveness.Wish.SERVE,
                    List.of(),
                    List.of(),
                    Optional.of(new LinkReport(List.of(), List.of(new Demotion(BROKER, epoch, 9_000, false)))),
                    false);
            long beginNanos = System.nanoTime();

            var stream = controller.open(new Callbacks<>(answers::add));
            IntStream.range(0, 100).forEach(_ -> stream.heard(beat));

            await(() -> answers.stream().filter(HeartbeatResponse::hasStanding).count() == 100);
            // The controller also tells all streams once if it finds the demotion ended.
            long bars = answers.stream().filter(HeartbeatResponse::hasBarred).count();
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
            assertTrue(answers.get(1).getBarred().hasDemoted(), answers.get(1)::toString);
            assertTrue(bars <= 3 + millis / HeartbeatStreams.BARS_INTERVAL_MILLIS_MIN, bars + " in " + millis + " ms");
        }
    }

    @Test
    @Timeout(60)
    void theTrashIsStampedByTheGivenClock() throws Exception {
        var state = MetadataState.EMPTY;
        for (var command : List.of(
                new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.FLOOR),
                register(false),
                new MetadataCommand.CreateTopic(request(), "t", new TopicId(UUID.randomUUID()), 1, 1, Map.of()),
                new MetadataCommand.DeleteTopic(request(), "t"))) {
            state = MetadataMachine.apply(state, state.index() + 1, command).state();
        }
        var proposals = new LinkedBlockingQueue<byte[]>();
        try (var feed = new LocalFeed()) {
            feed.publish(state, List.of());
            try (var _ = new Controller(
                    () -> new QuorumRole.Active(1),
                    Optional::empty,
                    command -> {
                        proposals.add(command);
                        return new CompletableFuture<>();
                    },
                    feed,
                    TIMES,
                    new LeaderBalancer.Rules(false, 1_000, 10),
                    NO_LOGS,
                    InstantSource.fixed(Instant.ofEpochMilli(1_234)))) {
                while (true) {
                    if (CommandCodec.decode(ByteBuffer.wrap(proposals.take()))
                            instanceof MetadataCommand.AlterTrash(var _, TrashRequest.Sweep sweep)) {
                        assertEquals(1_234, sweep.nowMillis());
                        return;
                    }
                }
            }
        }
    }
}
