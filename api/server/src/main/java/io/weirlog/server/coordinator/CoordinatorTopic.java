package io.weirlog.server.coordinator;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.InternalTopics;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;

/// The internal topic of one kind of coordinators: compacted, and made when it is first needed.
///
/// @param name one of [io.weirlog.server.InternalTopics]: clients do not write to them
/// @param partitions that it is made with
/// @param configs that this kind needs besides compaction and `min.insync.replicas`
public record CoordinatorTopic(String name, int partitions, Map<String, String> configs) {
    public Optional<TopicImage> in(MetadataImage image) {
        // One that a client made before the name was reserved is not ours.
        return image.topic(name)
                .filter(_ -> !InternalTopics.isReserved(name) || InternalTopics.isInternal(name, image.featureLevel()));
    }

    /// Where the records about `id` lie. Must never change while there are any.
    ///
    /// @param topic as the metadata have it
    public static TopicPartition partitionOf(String id, TopicImage topic) {
        var crc = new CRC32C();
        crc.update(id.getBytes(StandardCharsets.UTF_8));
        return new TopicPartition(
                topic.id(), (int) (crc.getValue() % topic.partitions().size()));
    }

    /// Makes it with as many replicas as there are brokers, at most three. [InternalTopicRules] adds the others later.
    ///
    /// @param inServiceOnly whether to do without the brokers that are down: they can be given no replicas
    MetadataCommand creation(MetadataImage image, boolean inServiceOnly) {
        var brokers = image.brokers().stream()
                .filter(broker -> !broker.isCordoned())
                .filter(broker -> !inServiceOnly || !broker.fenced())
                .count();
        var replicas = Math.clamp(brokers, 1, InternalTopicRules.REPLICAS);
        return new MetadataCommand.CreateTopic(
                new RequestId(UUID.randomUUID()),
                name,
                new TopicId(UUID.randomUUID()),
                partitions,
                replicas,
                configsFor(replicas));
    }

    /// All configs that the topic is created with.
    public Map<String, String> configsFor(int replicas) {
        var all = new TreeMap<>(Map.of(
                "cleanup.policy",
                "compact",
                "min.insync.replicas",
                Integer.toString(replicas < InternalTopicRules.REPLICAS ? 1 : InternalTopicRules.MIN_IN_SYNC)));
        all.putAll(configs);
        return all;
    }
}
