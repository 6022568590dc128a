package io.weirlog.server.explain;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.balance.ReplicaId;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.explain.finding.Since;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Tracks when brokers were fenced, partitions lost their leader, and replicas fell out of sync, because the metadata
/// have no such times. It keeps only ongoing problems and recent broker registrations.
public final class TroubleTimes implements MetadataListener {
    static final Duration RESTARTS_KEPT = Duration.ofMinutes(30);
    private static final int RESTARTS_KEPT_MAX = 20;

    private final InstantSource clock;
    private final Map<BrokerId, Since> fenced = new HashMap<>();
    private final NavigableMap<TopicPartition, PartitionTimes> partitions = new TreeMap<>();
    private final Map<BrokerId, ArrayDeque<Instant>> registrations = new HashMap<>();
    /// The last seen epoch of each broker.
    private final Map<BrokerId, BrokerEpoch> lives = new HashMap<>();

    /// @param outOfSync the time at which each replica fell out of sync
    record PartitionTimes(Optional<Since> leaderless, Map<BrokerId, Since> outOfSync) {
        static final PartitionTimes NONE = new PartitionTimes(Optional.empty(), Map.of());

        PartitionTimes {
            outOfSync = Map.copyOf(outOfSync);
        }

        /// Returns the times after a change of the partition. A continuing problem keeps its start time.
        PartitionTimes in(PartitionImage partition, Since now) {
            var out = new HashMap<BrokerId, Since>();
            partition.replicas().stream()
                    .filter(replica -> !partition.inSyncReplicas().contains(replica))
                    .forEach(replica -> out.put(replica, outOfSync.getOrDefault(replica, now)));
            return new PartitionTimes(
                    partition.leader().isPresent() ? Optional.empty() : Optional.of(leaderless.orElse(now)), out);
        }

        boolean isNone() {
            return leaderless.isEmpty() && outOfSync.isEmpty();
        }
    }

    /// The times as they are known at one moment.
    ///
    /// @param registrations when each broker registered with a new epoch, within [#RESTARTS_KEPT]
    public record Known(
            Map<BrokerId, Since> fenced,
            Map<TopicPartition, PartitionTimes> partitions,
            Map<BrokerId, List<Instant>> registrations) {
        public static final Known NOTHING = new Known(Map.of(), Map.of(), Map.of());

        public Known {
            fenced = Map.copyOf(fenced);
            // Map.copyOf takes quadratic time for the partitions of a dead broker.
            partitions = Collections.unmodifiableMap(new HashMap<>(partitions));
            registrations = Map.copyOf(registrations);
        }

        Optional<Since> outOfService(BrokerId broker) {
            return Optional.ofNullable(fenced.get(broker));
        }

        Optional<Since> leaderless(TopicPartition id) {
            return of(id).leaderless();
        }

        Optional<Since> outOfSync(TopicPartition id, BrokerId replica) {
            return Optional.ofNullable(of(id).outOfSync().get(replica));
        }

        public boolean isOutOfSyncSince(ReplicaId replica, Instant time) {
            return outOfSync(replica.partition(), replica.broker())
                    .filter(since -> !since.at().isAfter(time))
                    .isPresent();
        }

        private PartitionTimes of(TopicPartition id) {
            return partitions.getOrDefault(id, PartitionTimes.NONE);
        }
    }

    public TroubleTimes(InstantSource clock) {
        this.clock = clock;
    }

    public synchronized Known known() {
        var latest = new HashMap<BrokerId, List<Instant>>();
        registrations.forEach((broker, times) -> {
            forgetOld(times);
            latest.put(broker, List.copyOf(times));
        });
        return new Known(fenced, partitions, latest);
    }

    private void forgetOld(ArrayDeque<Instant> times) {
        var oldest = clock.instant().minus(RESTARTS_KEPT);
        while (!times.isEmpty() && times.getFirst().isBefore(oldest)) {
            times.removeFirst();
        }
    }

    /// Records a broker's start. A registration with an unchanged epoch only updates addresses, and is ignored.
    private void registered(BrokerImage broker, Instant now) {
        if (broker.epoch().equals(lives.put(broker.id(), broker.epoch()))) {
            return;
        }
        var times = registrations.computeIfAbsent(broker.id(), _ -> new ArrayDeque<>());
        forgetOld(times);
        if (times.size() >= RESTARTS_KEPT_MAX) {
            times.removeFirst();
        }
        times.addLast(now);
    }

    /// A problem first seen in a snapshot may have begun much earlier.
    @Override
    public synchronized void onSnapshot(MetadataImage image) {
        var now = new Since(clock.instant(), true);
        fenced.keySet().removeIf(id -> image.broker(id).isEmpty());
        registrations.keySet().removeIf(id -> image.broker(id).isEmpty());
        lives.keySet().removeIf(id -> image.broker(id).isEmpty());
        image.brokers().forEach(broker -> {
            lives.put(broker.id(), broker.epoch());
            changed(broker, now);
        });
        partitions.keySet().removeIf(id -> image.partition(id).isEmpty());
        image.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition ->
                                changed(new TopicPartition(topic.id(), partition.partition()), partition, now)));
    }

    @Override
    public synchronized void onEvents(MetadataImage image, List<MetadataEvent> events) {
        var now = new Since(clock.instant(), false);
        for (var event : events) {
            switch (event) {
                case MetadataEvent.BrokerRegistered(var broker) -> {
                    registered(broker, now.at());
                    changed(broker, now);
                }
                case MetadataEvent.BrokerChanged(var broker) -> changed(broker, now);
                case MetadataEvent.BrokerUnregistered(var id) -> {
                    registrations.remove(id);
                    lives.remove(id);
                    fenced.remove(id);
                }
                case MetadataEvent.PartitionChanged(var topic, var _, var partition, var _) ->
                    changed(new TopicPartition(topic, partition.partition()), partition, now);
                case MetadataEvent.TopicDeleted(var topic, var _, var _) ->
                    partitions
                            .subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE))
                            .clear();
                // New partitions may be given to brokers that are out of service.
                case MetadataEvent.TopicCreated(var topic) -> created(topic.id(), topic.partitions(), now);
                case MetadataEvent.PartitionsCreated created -> created(created.topicId(), created.added(), now);
                case MetadataEvent.TopicConfigsChanged _,
                        MetadataEvent.TopicRenamed _,
                        MetadataEvent.ProducerIdsAllocated _,
                        MetadataEvent.SchemaIdsReserved _,
                        MetadataEvent.SchemaIdsLeaped _,
                        MetadataEvent.SiteChanged _,
                        MetadataEvent.RebalanceChanged _,
                        MetadataEvent.ArchiveHeadChanged _,
                        MetadataEvent.ArchivePrefixesChanged _,
                        MetadataEvent.ArchivesForgotten _,
                        MetadataEvent.TrashChanged _,
                        MetadataEvent.RestoreAdvanced _,
                        MetadataEvent.SettingsChanged _,
                        MetadataEvent.GenerationsChanged _,
                        MetadataEvent.DirectoriesAssigned _,
                        MetadataEvent.HistoryChanged _,
                        MetadataEvent.ControllerRegistered _,
                        MetadataEvent.ControllerUnregistered _,
                        MetadataEvent.RoomRegistered _,
                        MetadataEvent.FeatureLevelFinalized _,
                        MetadataEvent.AccessChanged _ -> {}
            }
        }
    }

    private void created(TopicId topic, List<PartitionImage> added, Since now) {
        added.forEach(partition -> changed(new TopicPartition(topic, partition.partition()), partition, now));
    }

    private void changed(BrokerImage broker, Since now) {
        if (broker.fenced()) {
            fenced.putIfAbsent(broker.id(), now);
        } else {
            fenced.remove(broker.id());
        }
    }

    private void changed(TopicPartition id, PartitionImage partition, Since now) {
        var times = partitions.getOrDefault(id, PartitionTimes.NONE).in(partition, now);
        if (times.isNone()) {
            partitions.remove(id);
        } else {
            partitions.put(id, times);
        }
    }
}
