package io.weirlog.server.partition;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.SomeBrokers.partitionsIn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.PartitionReview;
import io.weirlog.metadata.image.Recovery;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.recovery.BrokerRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A broker with two data directories starts with logs that the metadata do not give to it.
@Timeout(60)
class LogsAtStartTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final BrokerId OTHER = new BrokerId(2);
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final MetadataLineage HISTORY = MetadataLineage.NONE.with(new MetadataLineage.Era(1, 0), 0);

    private final Path first;
    private final Path second;

    LogsAtStartTest(@TempDir Path folder) throws Exception {
        first = folder.resolve("first");
        second = folder.resolve("second");
        run(state(SELF, 0));
    }

    private static MetadataState state(BrokerId owner, int epoch) {
        var replicas = List.of(owner);
        var partitions = Stream.of(0, 1)
                .map(number -> new PartitionImage(
                        number,
                        replicas,
                        replicas,
                        Optional.of(owner),
                        new LeaderEpoch(epoch),
                        epoch,
                        List.of(),
                        Optional.empty(),
                        Optional.of(new LeaderEpoch(0)),
                        List.of(),
                        PartitionReview.NONE))
                .toList();
        return MetadataState.EMPTY
                .evolve(new MetadataEvent.FeatureLevelFinalized(4))
                .evolve(new MetadataEvent.HistoryChanged(HISTORY))
                .evolve(new MetadataEvent.TopicCreated(new TopicImage("orders", TOPIC, partitions, Map.of())));
    }

    private static MetadataState recovering(MetadataState state) {
        var open = new HistoryRequest.Open(Optional.of(new HistoryPosition(1, 7, 5)), 0);
        return MetadataMachine.apply(state, 1, new MetadataCommand.AlterHistory(new RequestId(new UUID(3, 9)), open))
                .state();
    }

    private void run(MetadataState state) throws Exception {
        try (var partitions = partitionsIn(first, second)) {
            follow(partitions, state);
        }
    }

    private static void follow(ReplicaManager partitions, MetadataState state) throws InterruptedException {
        new BrokerMetadataPublisher(SELF, partitions, new TopicSettings(Duration.ofDays(1)))
                .onSnapshot(MetadataImage.of(state));
        assertTrue(partitions.assignments().awaitOpen(partitions.hosted().ids(), 20_000));
        partitions.recovered();
    }

    private static Path mark(Path folder) throws IOException {
        try (var marks = Files.newDirectoryStream(folder, "history.*")) {
            return marks.iterator().next();
        }
    }

    private static void setMark(Path folder, HistoryPosition position) throws IOException {
        Files.move(mark(folder), folder.resolve("history." + position.text()));
    }

    @Test
    void onlyTheMarkOfItsOwnDirectoryAllowsTheDeletionOfALog() throws Exception {
        Files.delete(mark(second));
        run(state(OTHER, 1));
        assertFalse(Files.exists(first.resolve("orders-0")) || Files.exists(first.resolve("orders-0.stray")));
        assertTrue(Files.exists(second.resolve("orders-1.stray")));
    }

    @Test
    void aStrayThatAnOperatorPutsBackIsNotDeleted() throws Exception {
        var stray = Files.move(first.resolve("orders-0"), first.resolve("orders-0.stray"));
        run(state(OTHER, 1));
        Files.move(stray, first.resolve("orders-0"));
        run(state(OTHER, 1));
        assertTrue(Files.exists(stray));
    }

    @Test
    void aLogThatHasMissedARecoveryIsNotDeleted() throws Exception {
        var state = recovering(state(OTHER, 1));
        run(state.evolve(new MetadataEvent.HistoryChanged(state.history().with(Recovery.NONE))));
        assertTrue(Files.exists(first.resolve("orders-0.stray")));
    }

    @Test
    void aStrayOfAnOlderVersionOutlivesItsTopic() throws Exception {
        var old = Files.move(first.resolve("orders-0"), first.resolve("orders-0.stray"));
        var recent = Files.move(second.resolve("orders-1"), second.resolve("orders-1.stray"));
        Files.delete(mark(first));
        for (int starts = 0; starts < 2; starts++) {
            run(state(SELF, 0).evolve(new MetadataEvent.TopicDeleted(TOPIC, "orders")));
        }
        await(() -> !Files.exists(recent));
        assertTrue(Files.exists(old));
    }

    @Test
    void aDirectoryThatReturnsLateMakesOnlyItsOwnLogsForeign() throws Exception {
        var state = recovering(state(OTHER, 1));
        setMark(first, MetadataImage.of(state).position().orElseThrow());
        setMark(second, new HistoryPosition(1, 7, 5));
        assertEquals(Map.of(0, false, 1, true), report(state));
    }

    @Test
    void aDirectoryWhoseMarkLagsIsForeignWithTheOthers() throws Exception {
        setMark(second, new HistoryPosition(1, 7, 5));
        assertEquals(Map.of(0, true, 1, true), report(recovering(state(OTHER, 1))));
    }

    @Test
    void anUnreadableDirectoryStaysAsItIsForALaterReport() throws Exception {
        setMark(second, new HistoryPosition(1, 7, 5));
        var mark = mark(second);
        var unreadable = second.resolve("orders-1/partition.metadata");
        Files.delete(unreadable);
        Files.createDirectory(unreadable);
        assertEquals(Map.of(0, true), report(recovering(state(OTHER, 1))));
        assertTrue(Files.exists(mark) && Files.exists(unreadable));
    }

    @Test
    void anAwaitedBrokerDoesNotReportWithoutOneOfItsDirectories() throws Exception {
        var unreadable = second.resolve("orders-1/partition.metadata");
        Files.delete(unreadable);
        Files.createDirectory(unreadable);
        var state = recovering(state(OTHER, 1));
        var waiting = new Recovery(true, Recovery.NONE.cause(), List.of(SELF), List.of(), Recovery.Adopted.NONE);
        var awaited =
                state.evolve(new MetadataEvent.HistoryChanged(state.history().with(waiting)));

        var refusal = assertThrows(NodeStartException.class, () -> report(awaited));

        assertTrue(refusal.toString().contains(second + ", which is offline"), refusal::toString);
    }

    /// The broker had reported its logs, and crashed before it renamed them.
    @Test
    void logsTakeTheNamesOfTheirAdoptedTopic() throws Exception {
        Files.move(first.resolve("orders-0"), first.resolve("former-0"));
        Files.createFile(Files.createDirectory(first.resolve("orders-0")).resolve("other"));
        assertEquals(Map.of(), report(recovering(state(SELF, 0))));
        assertFalse(Files.exists(first.resolve("former-0.stray")));
        assertTrue(Files.exists(first.resolve("orders-0.stray/other")));
    }

    /// Starts the broker, and returns for each reported partition whether its log is foreign.
    private Map<Integer, Boolean> report(MetadataState state) throws Exception {
        var reported = new HashMap<Integer, Boolean>();
        MetadataClient client = command -> {
            if (command instanceof MetadataCommand.AlterHistory(var _, HistoryRequest.Report report)) {
                report.logs().forEach(log -> reported.put(log.id().partition(), report.foreign()));
            }
            return CompletableFuture.completedFuture(new MetadataReply.Done(state.index()));
        };
        try (var partitions = partitionsIn(first, second);
                var timers = Executors.newSingleThreadScheduledExecutor()) {
            var feed = new FixedFeed(MetadataImage.of(state));
            assertTrue(new BrokerRecovery(SELF, feed, client, partitions, timers, timers)
                    .reportAtStart(new BrokerEpoch(1)));
            follow(partitions, state);
        }
        return reported;
    }

    private record FixedFeed(MetadataImage image) implements MetadataFeed {
        @Override
        public MetadataFeed.Subscription subscribe(MetadataListener listener) {
            listener.onSnapshot(image);
            return () -> {};
        }
    }
}
