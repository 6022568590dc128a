package io.weirlog.server.scale;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.Applied;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.controller.OwnRoom;
import io.weirlog.server.group.OffsetsTopic;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/// The commands that build a cluster of three zones, and that change it.
final class Commands {
    static final int TOPIC_PARTITIONS = 50;

    private static final int ZONES = 3;
    private static final int REPLICAS = 3;

    private Commands() {}

    /// Returns a cluster with `__offsets` and with topics of about this many partitions. It has room for one more.
    ///
    /// @param disks the data directories of each broker
    static MetadataState cluster(int brokers, int partitions, int disks) {
        var state = MetadataState.EMPTY;
        for (int broker = 1; broker <= brokers; broker++) {
            state = apply(state, registration(broker, disks)).state();
        }
        state = apply(state, new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.SUPPORTED.max()))
                .state();
        var nodeRoom = OwnRoom.of(IdleNode.account());
        for (var broker : state.brokers().keySet()) {
            state = apply(state, new MetadataCommand.RegisterRoom(request(), broker, nodeRoom))
                    .state();
        }
        var offsets = OffsetsTopic.TOPIC;
        int room = MetadataLimits.PARTITIONS_PER_CLUSTER_MAX - offsets.partitions() - TOPIC_PARTITIONS;
        for (int topic = 0; topic < Math.min(partitions, room) / TOPIC_PARTITIONS; topic++) {
            state = apply(state, creation(topicName(topic))).state();
        }
        state = apply(state, creation(offsets.name(), offsets.partitions(), offsets.configsFor(REPLICAS)))
                .state();
        return disks == 1 ? state : withDirectories(state);
    }

    /// Only a broker with several data directories records where its replicas are.
    private static MetadataState withDirectories(MetadataState first) {
        var state = first;
        for (var broker : first.brokers().values()) {
            var hosted = MetadataImage.of(first).partitions(partition -> partition.isHostedBy(broker.id()));
            var report = new HashMap<TopicPartition, Optional<UUID>>();
            int count = 0;
            for (var id : hosted) {
                report.put(
                        id,
                        Optional.of(broker.directories()
                                .get(count++ % broker.directories().size())));
                if (report.size() == MetadataLimits.DIRECTORY_CHANGES_PER_COMMAND_MAX || count == hosted.size()) {
                    long version = state.replicaDirectories(broker.id()).version();
                    state = apply(
                                    state,
                                    new MetadataCommand.AssignDirectories(
                                            request(), broker.id(), broker.epoch(), version, report))
                            .state();
                    report.clear();
                }
            }
        }
        return state;
    }

    static String topicName(int number) {
        return "orders-of-shop-" + number;
    }

    static Optional<String> zoneOf(int broker) {
        return Optional.of("zone-" + broker % ZONES);
    }

    private static MetadataCommand registration(int broker, int disks) {
        return new MetadataCommand.RegisterBroker(
                request(),
                new BrokerId(broker),
                UUID.randomUUID(),
                zoneOf(broker),
                Map.of("client", new Endpoint("broker-" + broker, 7171)),
                false,
                Optional.empty(),
                Stream.generate(UUID::randomUUID).limit(disks).toList(),
                FeatureRange.SUPPORTED,
                Optional.empty(),
                Map.of(),
                OptionalLong.empty());
    }

    static MetadataCommand creation(String topic) {
        return creation(topic, TOPIC_PARTITIONS, Map.of("min.insync.replicas", "2"));
    }

    private static MetadataCommand creation(String topic, int partitions, Map<String, String> configs) {
        return new MetadataCommand.CreateTopic(
                request(), topic, new TopicId(UUID.randomUUID()), partitions, REPLICAS, configs);
    }

    static MetadataCommand deletion(String topic) {
        return new MetadataCommand.DeleteTopic(request(), topic);
    }

    static Applied apply(MetadataState state, MetadataCommand command) {
        var applied = MetadataMachine.apply(state, state.index() + 1, command);
        if (applied.reply() instanceof MetadataReply.Rejected rejected) {
            throw new IllegalStateException(rejected.message());
        }
        return applied;
    }

    static RequestId request() {
        return new RequestId(UUID.randomUUID());
    }
}
