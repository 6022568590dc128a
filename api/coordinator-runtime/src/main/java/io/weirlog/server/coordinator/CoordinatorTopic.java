package io.weirlog.server.coordinator;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.Uuids;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;

/// The compacted internal topic of one kind of coordinator. It is created on first use.
///
/// @param name one of [io.weirlog.server.InternalTopics]: clients do not write to them
/// @param partitions the partition count at creation
/// @param configs the configs that this kind needs besides compaction and `min.insync.replicas`
public record CoordinatorTopic(String name, int partitions, Map<String, String> configs) {
    public Optional<TopicImage> in(MetadataImage image) {
        return image.topic(name);
    }

    /// Returns the partition that stores the records of `id`. The mapping must never change while records exist.
    ///
    /// @param topic the internal topic's metadata
    public static TopicPartition partitionOf(String id, TopicImage topic) {
        var crc = new CRC32C();
        crc.update(id.getBytes(StandardCharsets.UTF_8));
        return new TopicPartition(
                topic.id(), (int) (crc.getValue() % topic.partitions().size()));
    }

    /// Returns the command that creates the topic with one replica per uncordoned broker, at most three.
    /// [InternalTopicRules] adds missing replicas later.
    ///
    /// @param inServiceOnly whether to leave out fenced brokers, after the controller has refused to count them
    MetadataCommand creation(MetadataImage image, boolean inServiceOnly) {
        var brokers = image.brokers().stream()
                .filter(broker -> !broker.isCordoned())
                .filter(broker -> !inServiceOnly || !broker.fenced())
                .count();
        var replicas = Math.clamp(brokers, 1, InternalTopicRules.REPLICAS);
        return new MetadataCommand.CreateTopic(
                Uuids.newRequestId(), name, new TopicId(UUID.randomUUID()), partitions, replicas, configsFor(replicas));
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
