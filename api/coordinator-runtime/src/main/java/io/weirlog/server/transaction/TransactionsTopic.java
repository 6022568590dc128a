package io.weirlog.server.transaction;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.CoordinatorTopic;
import java.util.Optional;

/// `__transactions`, the compacted internal topic that stores the state of transactional ids. Each id maps to one
/// partition, whose leader is its coordinator. The topic is created on first use.
public final class TransactionsTopic {
    public static final CoordinatorTopic TOPIC =
            new CoordinatorTopic(InternalTopics.TRANSACTIONS, 16, InternalTopicRules.OF_TRANSACTIONS.configs());

    private TransactionsTopic() {}

    public static Optional<TopicImage> in(MetadataImage image) {
        return TOPIC.in(image);
    }
}
