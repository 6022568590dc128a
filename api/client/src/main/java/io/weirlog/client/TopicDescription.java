package io.weirlog.client;

import io.weirlog.common.TopicId;
import java.util.List;

/// A topic with its partitions and configs.
///
/// @param partitions in order, from 0
/// @param configs empty unless the caller has `DESCRIBE_CONFIGS` on the topic
public record TopicDescription(
        String name, TopicId id, List<PartitionDescription> partitions, List<TopicConfig> configs) {
    public TopicDescription {
        partitions = List.copyOf(partitions);
        configs = List.copyOf(configs);
    }
}
