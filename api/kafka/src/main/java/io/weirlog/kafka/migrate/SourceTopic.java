package io.weirlog.kafka.migrate;

import io.weirlog.metadata.core.TopicConfigs;
import java.util.List;
import java.util.Map;

/// A topic of a Kafka cluster.
///
/// @param id distinguishes it from other topics of the same name; identical for all topics if Kafka has no topic ids
/// @param configs the effective values of all configs that Weirlog supports
/// @param tiering the configs of the archive, if the topic is tiered
/// @param leftOut configs of the topic that Weirlog does not have, as `name=value`
/// @param changes a sentence for each config whose value in `configs` is not that in Kafka, by name
public record SourceTopic(
        String name,
        String id,
        int partitions,
        Map<String, String> configs,
        Map<String, String> tiering,
        List<String> leftOut,
        Map<String, String> changes) {
    public SourceTopic {
        configs = Map.copyOf(configs);
        tiering = Map.copyOf(tiering);
        leftOut = List.copyOf(leftOut);
        changes = Map.copyOf(changes);
    }

    public long inSyncReplicasMin() {
        return TopicConfigs.effective(configs).longValue(TopicConfigs.MIN_INSYNC_REPLICAS);
    }

    public long batchBytesMax() {
        return TopicConfigs.effective(configs).longValue(TopicConfigs.MAX_MESSAGE_BYTES);
    }

    public boolean isCompacted() {
        return TopicConfigs.effective(configs).isCompacted();
    }
}
