package io.weirlog.server.health;

import static io.weirlog.server.SomeBrokers.brokerImage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.BrokerVitals;
import io.weirlog.internal.v1.ClientTroubles;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.controller.LogEnd;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.PartitionReview;
import io.weirlog.metadata.image.Reassignment;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.explain.LeaderlessPartitions;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.explain.TroubleTimes;
import io.weirlog.server.explain.Voters;
import io.weirlog.server.status.BrokerReport;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.status.FailedDirectory;
import io.weirlog.v1.HealthProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);

    private final AtomicLong nowNanos = new AtomicLong();
    private final FlappingReplicas flapping = new FlappingReplicas(nowNanos::get);
    private MetadataState state = MetadataState.EMPTY;

    @Test
    void brokersTellWhatTheMetadataDoNotShow() {
        var troubled = new BrokerReport(
                ONE,
                Map.of(),
                List.of("/data/a"),
                List.of(new FailedDirectory("/data/b", "Input/output error", false)),
                3,
                Duration.ofSeconds(70),
                Map.of(),
                Map.of(),
                BrokerVitals.getDefaultInstance(),
                ClientTroubles.getDefaultInstance(),
                List.of());
        var starting = new BrokerReport(
                TWO,
                Map.of(),
                List.of(),
                List.of(),
                12,
                Duration.ofSeconds(1),
                Map.of(),
                Map.of(),
                BrokerVitals.getDefaultInstance(),
                ClientTroubles.getDefaultInstance(),
                List.of());
        var answers = new BrokerReports.Answers(List.of(troubled, starting), List.of(new BrokerId(3)));
        assertEquals(
                List.of(
                        "1 data directory is offline: broker 1: /data/b: Input/output error",
                        "1 data directory is full (down to disk.reserve) and refuses appends: broker 1:" + " /data/a",
                        "1 broker does not serve all consumer groups yet: broker 1: 3 partitions of __offsets, for"
                                + " 70 s",
                        "1 broker is not fenced, but did not report its status: broker 3"),
                messages(answers));
    }

    @Test
    void fencedAndSilentNodesAreMissing() {
        for (var id : List.of(ONE, TWO)) {
            follow(new MetadataEvent.BrokerRegistered(broker(id, id.equals(TWO))));
        }
        var snapshot = new Snapshot(
                MetadataImage.of(state),
                true,
                Optional.of(new Voters(List.of(1, 4, 5), List.of(4))),
                new BrokerReports.Answers(List.of(), List.of(new BrokerId(3))),
                Map.of(),
                TroubleTimes.Known.NOTHING,
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(),
                Map.of());
        assertEquals(
                List.of(2, 3, 4),
                Stream.of(1, 2, 3, 4, 5)
                        .filter(id -> snapshot.isMissing(new BrokerId(id)))
                        .toList());
    }

    private static BrokerImage broker(BrokerId id, boolean fenced) {
        return brokerImage(id, id.value(), fenced);
    }

    @Test
    void aReplicaThatComesAndGoesIsToldUntilItStays() {
        var nobody = new BrokerReports.Answers(List.of(), List.of());
        flapping.onSnapshot(MetadataImage.of(state));
        follow(new MetadataEvent.TopicCreated(new TopicImage("t", TOPIC, List.of(partition(0, ONE, TWO)), Map.of())));
        int epoch = 0;
        for (int i = 1; i < FlappingReplicas.JOINS_MIN; i++) {
            change(partition(++epoch, ONE));
            change(partition(++epoch, ONE, TWO));
        }
        assertEquals(List.of(), messages(nobody));
        change(partition(++epoch, ONE));
        change(partition(++epoch, ONE, TWO));
        assertEquals(
                List.of("1 broker has replicas that repeatedly fall out of sync: broker 2" + " with 1"),
                messages(nobody));
        nowNanos.addAndGet(FlappingReplicas.WINDOW.toNanos() + 1);
        assertEquals(List.of(), messages(nobody));
    }

    @Test
    void aReplicaThatIsBeingAddedIsRankedByItsLogAndAdviceNamesTheAbsent() {
        for (var id : List.of(ONE, TWO)) {
            follow(new MetadataEvent.BrokerRegistered(broker(id, false)));
        }
        var move = new Reassignment(List.of(TWO), List.of(ONE));
        var nobody = new PartitionImage(
                0,
                move.all(),
                List.of(),
                Optional.empty(),
                new LeaderEpoch(0),
                0,
                List.of(),
                Optional.of(move),
                Optional.empty(),
                List.of(),
                PartitionReview.NONE);
        follow(new MetadataEvent.TopicCreated(new TopicImage("t", TOPIC, List.of(nobody), Map.of())));
        var id = new TopicPartition(TOPIC, 0);
        var answers = new BrokerReports.Answers(List.of(report(ONE, id, 70), report(TWO, id, 0)), List.of());
        assertEquals(Map.of(id, ONE), LeaderlessPartitions.candidates(MetadataImage.of(state), List.of(id), answers));
        assertTrue(messages(answers).getFirst().contains("No replica is missing."));
        var partial = new BrokerReports.Answers(List.of(report(TWO, id, 0)), List.of());
        assertTrue(messages(partial).getFirst().contains("Bring back the replicas on broker 1."));
    }

    private static BrokerReport report(BrokerId broker, TopicPartition partition, long end) {
        var log = new LogEnd(broker, 0, end, end, List.of(new LogEnd.EpochEnd(0, end)));
        return new BrokerReport(
                broker,
                Map.of(partition, log),
                List.of(),
                List.of(),
                0,
                Duration.ZERO,
                Map.of(),
                Map.of(),
                BrokerVitals.getDefaultInstance(),
                ClientTroubles.getDefaultInstance(),
                List.of());
    }

    private List<String> messages(BrokerReports.Answers answers) {
        var snapshot = new Snapshot(
                MetadataImage.of(state),
                true,
                Optional.empty(),
                answers,
                flapping.count(),
                TroubleTimes.Known.NOTHING,
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(),
                Map.of());
        return ClusterHealth.problems(snapshot, Instant.EPOCH).stream()
                .map(HealthProblem::getMessage)
                .toList();
    }

    private void change(PartitionImage partition) {
        follow(new MetadataEvent.PartitionChanged(TOPIC, "t", partition, Optional.empty()));
    }

    private void follow(MetadataEvent event) {
        state = state.followed(state.index() + 1, List.of(event));
        flapping.onEvents(MetadataImage.of(state), List.of(event));
    }

    private static PartitionImage partition(int partitionEpoch, BrokerId... inSync) {
        return new PartitionImage(
                0, List.of(ONE, TWO), List.of(inSync), Optional.of(ONE), new LeaderEpoch(0), partitionEpoch);
    }
}
