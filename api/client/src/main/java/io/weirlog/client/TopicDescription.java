package io.weirlog.client;

import io.weirlog.common.TopicId;
import java.util.List;

/// A topic with its partitions and configs.
///
/// @param partitions in order, from 0
/// @param configs empty if a rule denies the caller `DESCRIBE_CONFIGS` on the topic, or with
///     `auth.topic.configs.strict` none allows it
public record TopicDescription(
        String name, TopicId id, List<PartitionDescription> partitions, List<TopicConfig> configs) {
    public TopicDescription {
        partitions = List.copyOf(partitions);
        configs = List.copyOf(configs);
    }
}
