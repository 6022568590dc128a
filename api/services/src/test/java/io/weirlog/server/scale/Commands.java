package io.weirlog.server.scale;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.Applied;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.group.OffsetsTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;

/// The commands that build a cluster of three zones, and that change it.
final class Commands {
    static final int TOPIC_PARTITIONS = 50;

    private static final int ZONES = 3;
    private static final int REPLICAS = 3;

    private Commands() {}

    /// Returns a cluster with `__offsets` and with topics of about this many partitions. It has room for one more.
    static MetadataState cluster(int brokers, int partitions) {
        var state = MetadataState.EMPTY;
        for (int broker = 1; broker <= brokers; broker++) {
            state = apply(state, registration(broker)).state();
        }
        state = apply(state, new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.SUPPORTED.max()))
                .state();
        var offsets = OffsetsTopic.TOPIC;
        int room = MetadataLimits.PARTITIONS_PER_CLUSTER_MAX - offsets.partitions() - TOPIC_PARTITIONS;
        for (int topic = 0; topic < Math.min(partitions, room) / TOPIC_PARTITIONS; topic++) {
            state = apply(state, creation(topicName(topic))).state();
        }
        return apply(state, creation(offsets.name(), offsets.partitions(), offsets.configsFor(REPLICAS)))
                .state();
    }

    static String topicName(int number) {
        return "orders-of-shop-" + number;
    }

    static Optional<String> zoneOf(int broker) {
        return Optional.of("zone-" + broker % ZONES);
    }

    private static MetadataCommand registration(int broker) {
        return new MetadataCommand.RegisterBroker(
                request(),
                new BrokerId(broker),
                UUID.randomUUID(),
                zoneOf(broker),
                Map.of("client", new Endpoint("broker-" + broker, 7171)),
                false,
                Optional.empty(),
                List.of(UUID.randomUUID()),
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

    static MetadataCommand loss(MetadataState state, Predicate<BrokerImage> isLost) {
        var lives = state.brokers().values().stream()
                .filter(isLost)
                .map(broker -> new MetadataCommand.BrokerLife(broker.id(), broker.epoch()))
                .toList();
        return new MetadataCommand.FenceBrokers(request(), lives);
    }

    static Applied apply(MetadataState state, MetadataCommand command) {
        var applied = MetadataMachine.apply(state, state.index() + 1, command);
        if (applied.reply() instanceof MetadataReply.Rejected rejected) {
            throw new IllegalStateException(rejected.message());
        }
        return applied;
    }

    private static RequestId request() {
        return new RequestId(UUID.randomUUID());
    }
}
