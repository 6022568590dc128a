package io.weirlog.server.queue;

import io.weirlog.common.Durability;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.Leader;
import java.util.Optional;
import java.util.TreeMap;

/// `__queues`, the compacted internal topic with the state of all queues. Each queue is in one partition, whose leader
/// is its coordinator. The topic is created with the first queue.
public final class QueuesTopic {
    public static final CoordinatorTopic TOPIC =
            new CoordinatorTopic(InternalTopics.QUEUES, 16, InternalTopicRules.OF_QUEUES.configs());

    private QueuesTopic() {}

    /// Returns the topic as it is created. Its durability class cannot change later.
    public static CoordinatorTopic with(Durability durability) {
        var configs = new TreeMap<>(TOPIC.configs());
        configs.put(TopicConfigs.DURABILITY, durability.configValue());
        return new CoordinatorTopic(TOPIC.name(), TOPIC.partitions(), configs);
    }

    public static Optional<TopicImage> in(MetadataImage image) {
        return TOPIC.in(image);
    }

    /// Returns the queue's coordinator, or the empty message if it has none.
    public static Leader coordinator(String queue, TopicLookup topics) {
        return in(topics.image())
                .flatMap(topic -> topics.leader(CoordinatorTopic.partitionOf(queue, topic)))
                .orElseGet(Leader::getDefaultInstance);
    }
}
