package io.weirlog.server.delay;

import io.weirlog.coordinator.delay.DelaySteps;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.CoordinatorTopic;
import java.util.Map;
import java.util.TreeMap;

/// `__delayed`, the internal topic in which records wait until they are due. Each partition is one of the
/// [DelaySteps]. The first delayed record creates it.
public final class DelayedTopic {
    public static final int BATCH_BYTES_MAX = 64 << 20;

    /// Only movers delete records, and they read the time of each append. Operators cannot change these configs.
    public static final Map<String, String> FIXED_CONFIGS = Map.of(
            TopicConfigs.CLEANUP_POLICY, "delete",
            TopicConfigs.RETENTION_MS, "-1",
            TopicConfigs.RETENTION_BYTES, "-1",
            TopicConfigs.MESSAGE_TIMESTAMP_TYPE, "LogAppendTime",
            TopicConfigs.MAX_MESSAGE_BYTES, Integer.toString(BATCH_BYTES_MAX));

    public static final CoordinatorTopic TOPIC =
            new CoordinatorTopic(InternalTopics.DELAYED, DelaySteps.COUNT, configs());

    private DelayedTopic() {}

    /// Segments are small because a partition keeps its last segment even after all its records have moved on.
    private static Map<String, String> configs() {
        var configs = new TreeMap<>(FIXED_CONFIGS);
        configs.put(TopicConfigs.SEGMENT_BYTES, Integer.toString(16 << 20));
        return configs;
    }

    /// Returns whether this is the internal topic.
    public static boolean is(String topic, MetadataImage image) {
        return topic.equals(InternalTopics.DELAYED);
    }
}
