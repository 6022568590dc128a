package io.weirlog.server;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.core.Feature;
import java.util.Optional;

/// The topics that hold the cluster's own state. Clients may only read them.
public final class InternalTopics {
    /// The state and committed offsets of consumer groups.
    public static final String OFFSETS = ReservedTopics.OFFSETS;

    /// The state of transactional producers. Below the feature level of transactions, a topic with this name belongs to
    /// a client and must be deleted before the level is raised ([#taken]).
    public static final String TRANSACTIONS = ReservedTopics.TRANSACTIONS;

    /// The state of queues. As with [#TRANSACTIONS], the topic is internal only from the feature level of queues on.
    public static final String QUEUES = ReservedTopics.QUEUES;

    /// Delayed records that are not due yet. The topic has the same feature level as [#QUEUES].
    public static final String DELAYED = ReservedTopics.DELAYED;

    /// The state of the schema registry. The topic is internal only from the feature level of the registry on.
    public static final String SCHEMAS = ReservedTopics.SCHEMAS;

    private InternalTopics() {}

    public static boolean isInternal(String topic) {
        return ReservedTopics.contains(topic);
    }

    private static boolean isInternal(String topic, int featureLevel) {
        return switch (topic) {
            case OFFSETS -> true;
            case TRANSACTIONS -> Feature.TRANSACTIONS.isIn(featureLevel);
            case QUEUES, DELAYED -> Feature.QUEUES.isIn(featureLevel);
            case SCHEMAS -> Feature.SCHEMAS.isIn(featureLevel);
            default -> false;
        };
    }

    /// Returns a client's topic, if any, whose name would become internal at `nextLevel`.
    public static Optional<String> taken(MetadataImage image, int nextLevel) {
        return ReservedTopics.ALL.stream()
                .filter(name -> image.topic(name).isPresent())
                .filter(name -> isInternal(name, nextLevel) && !isInternal(name, image.featureLevel()))
                .findFirst();
    }
}
