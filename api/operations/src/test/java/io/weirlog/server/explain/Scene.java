package io.weirlog.server.explain;

import io.weirlog.common.BrokerEpoch;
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
import io.weirlog.metadata.image.Cordon;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.Reassignment;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.core.ReplicaLag;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.status.BrokerReport;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.status.FailedDirectory;
import io.weirlog.server.status.ReplicaReport;
import io.weirlog.server.status.ReplicaReport.End;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/// Three brokers and the partition "orders-0", which all of them keep; a clock that tests turn.
final class Scene {
    static final BrokerId ONE = new BrokerId(1);
    static final BrokerId TWO = new BrokerId(2);
    static final BrokerId THREE = new BrokerId(3);
    static final TopicPartition ORDERS = new TopicPartition(new TopicId(new UUID(1, 1)), 0);
    static final Instant BEGIN = Instant.parse("2026-01-31T12:00:00Z");
    static final Instant LATER = BEGIN.plusSeconds(60);

    private final List<BrokerReport> reports = new ArrayList<>();
    private final Map<BrokerId, Map<TopicPartition, LogEnd>> logs = new HashMap<>();
    private final List<BrokerId> silent = new ArrayList<>();
    private Instant now = BEGIN;
    private final TroubleTimes times = new TroubleTimes(() -> now);
    private MetadataState state = MetadataState.EMPTY;
    private final Map<BrokerId, Integer> lives = new HashMap<>();
    private final Map<BrokerId, Map<String, Endpoint>> endpoints = new HashMap<>();
    private final Map<BrokerId, String> racks = new HashMap<>();
    private int partitionEpoch;
    private BrokerVitals vitals = BrokerVitals.getDefaultInstance();

    Scene(Map<String, String> configs) {
        times.onSnapshot(MetadataImage.of(state));
        for (var id : List.of(ONE, TWO, THREE)) {
            follow(new MetadataEvent.BrokerRegistered(broker(id, false)));
        }
        follow(new MetadataEvent.TopicCreated(new TopicImage(
                "orders", ORDERS.topicId(), List.of(partition(Optional.of(ONE), ONE, TWO, THREE)), configs)));
        now = LATER;
    }

    private BrokerImage broker(BrokerId id, boolean fenced) {
        return new BrokerImage(
                id,
                new BrokerEpoch(lives.getOrDefault(id, 0)),
                Optional.ofNullable(racks.get(id)),
                endpoints.getOrDefault(id, Map.of()),
                fenced,
                false,
                new UUID(2, id.value()),
                List.of(),
                FeatureRange.SUPPORTED,
                Optional.empty(),
                Cordon.NONE);
    }

    private PartitionImage partition(Optional<BrokerId> leader, BrokerId... inSync) {
        return partition(0, leader, inSync);
    }

    private PartitionImage partition(int number, Optional<BrokerId> leader, BrokerId... inSync) {
        return new PartitionImage(
                number,
                List.of(ONE, TWO, THREE),
                List.of(inSync),
                leader,
                new LeaderEpoch(partitionEpoch),
                partitionEpoch++);
    }

    private void follow(MetadataEvent event) {
        state = state.followed(state.index() + 1, List.of(event));
        times.onEvents(MetadataImage.of(state), List.of(event));
    }

    Scene inRack(String rack, boolean fenced, int... brokers) {
        IntStream.of(brokers).mapToObj(BrokerId::new).forEach(id -> {
            racks.put(id, rack);
            follow(new MetadataEvent.BrokerRegistered(broker(id, fenced)));
        });
        return this;
    }

    Scene becomes(Optional<BrokerId> leader, BrokerId... inSync) {
        follow(new MetadataEvent.PartitionChanged(
                ORDERS.topicId(), "orders", partition(leader, inSync), Optional.empty()));
        return this;
    }

    /// The partition is in this move, and all three brokers are in sync.
    Scene moves(Reassignment move) {
        var still = partition(Optional.of(ONE), ONE, TWO, THREE);
        var moving = new PartitionImage(
                still.partition(),
                still.replicas(),
                still.inSyncReplicas(),
                still.leader(),
                still.leaderEpoch(),
                still.partitionEpoch(),
                List.of(),
                Optional.of(move),
                still.cleanSince(),
                List.of(),
                still.review());
        follow(new MetadataEvent.PartitionChanged(ORDERS.topicId(), "orders", moving, Optional.empty()));
        return this;
    }

    /// The topic has so many partitions, all of them like this.
    Scene ofPartitions(int count, Optional<BrokerId> leader, BrokerId... inSync) {
        follow(new MetadataEvent.PartitionsCreated(
                ORDERS.topicId(),
                "orders",
                IntStream.range(1, count)
                        .mapToObj(number -> partition(number, leader, inSync))
                        .toList()));
        return becomes(leader, inSync);
    }

    /// A broker in service registers once more, without having started again.
    Scene corrects(BrokerId id) {
        follow(new MetadataEvent.BrokerRegistered(broker(id, false)));
        return this;
    }

    Scene listens(BrokerId id, String listener) {
        endpoints.put(id, Map.of(listener, new Endpoint("localhost", 9092)));
        return corrects(id);
    }

    Scene outOfService(BrokerId id) {
        follow(new MetadataEvent.BrokerChanged(broker(id, true)));
        return this;
    }

    Scene starts(BrokerId id) {
        lives.merge(id, 1, Integer::sum);
        follow(new MetadataEvent.BrokerRegistered(broker(id, false)));
        return this;
    }

    Scene silent(BrokerId id) {
        silent.add(id);
        return this;
    }

    /// What the metrics of all brokers show that speak from now on.
    Scene with(BrokerVitals shown) {
        vitals = shown;
        return this;
    }

    /// What a broker says of its replica of the partition.
    Scene says(BrokerId id, ReplicaReport replica) {
        return says(id, List.of(), List.of(), replica);
    }

    /// Lets the broker report a log of the partition when it speaks.
    Scene holds(BrokerId id, long end) {
        logs.put(id, Map.of(ORDERS, new LogEnd(id, 0, end, end, List.of(new LogEnd.EpochEnd(0, end)))));
        return this;
    }

    /// What a broker says of its disks, too. All of them have been as they are since [#LATER].
    private static FailedDirectory failedDirectory(String text) {
        var parts = text.split(": ", 2);
        return new FailedDirectory(parts[0], parts[1], parts[1].startsWith("its journal cannot be replayed"));
    }

    Scene says(BrokerId id, List<String> full, List<String> failed, ReplicaReport replica) {
        var since = new HashMap<String, Instant>();
        full.forEach(text -> since.put(text, LATER));
        failed.forEach(text -> since.put(text, LATER));
        reports.add(new BrokerReport(
                id,
                logs.getOrDefault(id, Map.of()),
                full,
                failed.stream().map(Scene::failedDirectory).toList(),
                0,
                Duration.ZERO,
                since,
                Map.of(ORDERS, replica),
                vitals,
                ClientTroubles.getDefaultInstance(),
                List.of()));
        return this;
    }

    Snapshot snapshot(Integer... silentVoters) {
        return new Snapshot(
                MetadataImage.of(state),
                true,
                Optional.of(new Voters(List.of(1, 2, 3), List.of(silentVoters), List.of(), Optional.of(ONE))),
                new BrokerReports.Answers(reports, silent),
                Map.of(),
                times.known(),
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(),
                Map.of());
    }

    static ReplicaReport out(End end, String message) {
        return new ReplicaReport(
                Optional.of(new ReplicaReport.Outage(end, message)),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                ReplicaDamage.NONE);
    }

    static ReplicaReport inService(
            Optional<String> directory,
            Map<BrokerId, ReplicaLag> lags,
            Optional<ReplicaReport.OpenTransaction> open,
            ReplicaDamage damage) {
        return new ReplicaReport(Optional.empty(), directory, lags, open, Optional.empty(), Optional.empty(), damage);
    }
}
