package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.TopicImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.CoordinatorTopic;
import java.util.Map;
import java.util.Optional;

/// `__transactions`, the internal topic that keeps all transactional ids: compacted, each in one partition, whose
/// leader is its coordinator. It is made when the first one is.
public final class TransactionsTopic {
    /// Each Write leaves a tombstone, and a coordinator reads its whole log. So segments are small and tombstones go
    /// soon: a replica that would miss one copies the log again.
    static final CoordinatorTopic TOPIC = new CoordinatorTopic(
            InternalTopics.TRANSACTIONS, 16, 4 << 20, Map.of(TopicConfigs.DELETE_RETENTION_MS, "60000"));

    private TransactionsTopic() {}

    public static Optional<TopicImage> in(MetadataImage image) {
        return TOPIC.in(image);
    }

    /// Where the transactional id is kept.
    public static TopicPartition partitionOf(String transactionalId, TopicImage topic) {
        return CoordinatorTopic.partitionOf(transactionalId, topic);
    }
}
