package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.CoordinatorTopic;
import java.util.Optional;

/// `__offsets`, the compacted internal topic that stores all groups. Each group belongs to one partition, whose leader
/// is the group's coordinator. The topic is created with the first group.
public final class OffsetsTopic {
    public static final String NAME = InternalTopics.OFFSETS;

    public static final CoordinatorTopic TOPIC =
            new CoordinatorTopic(NAME, 16, InternalTopicRules.OF_OFFSETS.configs());

    private OffsetsTopic() {}

    public static Optional<TopicImage> in(MetadataImage image) {
        return TOPIC.in(image);
    }

    /// Returns the partition that stores the group. The mapping must never change while groups exist.
    public static TopicPartition partitionOf(GroupId group, TopicImage topic) {
        return CoordinatorTopic.partitionOf(group.value(), topic);
    }
}
