package io.weirlog.server.queue;

import static io.weirlog.coordinator.queue.message.QueueSettings.KAFKA_CONFIGS;
import static io.weirlog.coordinator.queue.message.QueueSettings.KAFKA_GROUP;
import static io.weirlog.coordinator.queue.message.QueueSettings.KAFKA_LABEL;

import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.util.List;

/// Recognizes the queues in which the Kafka port stores the configs of a group, which may be a consumer group.
public final class ConfigQueues {
    /// The entry of `share_configs` that marks the queues which the Kafka port has created. Its values are stored.
    public static final String MARK = KAFKA_LABEL;

    public static final String MARK_CONFIGS = KAFKA_CONFIGS;

    public static final String MARK_GROUP = KAFKA_GROUP;

    private ConfigQueues() {}

    public static boolean storesOnlyConfigs(QueueSettings settings, List<QueueTopic> topics) {
        return topics.isEmpty() && settings.getShareConfigsOrDefault(MARK, "").equals(MARK_CONFIGS);
    }

    /// Returns whether a gRPC request means the topic with the queue's name, because it names none.
    public static boolean readsOwnTopic(CreateQueueRequest request) {
        return request.getTopicsCount() == 0 && !storesOnlyConfigs(request.getSettings(), request.getTopicsList());
    }
}
