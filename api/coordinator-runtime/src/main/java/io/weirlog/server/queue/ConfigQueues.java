package io.weirlog.server.queue;

import static io.weirlog.coordinator.queue.message.QueueSettings.DEFAULT;
import static io.weirlog.coordinator.queue.message.QueueSettings.KAFKA_CONFIGS;
import static io.weirlog.coordinator.queue.message.QueueSettings.KAFKA_GROUP;
import static io.weirlog.coordinator.queue.message.QueueSettings.KAFKA_LABEL;

import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.util.List;

/// Describes the queues of the Kafka port: share groups, and those that only store the configs of a group.
public final class ConfigQueues {
    /// The entry of `share_configs` that marks the queues which the Kafka port has created. Its values are stored.
    public static final String MARK = KAFKA_LABEL;

    public static final String MARK_CONFIGS = KAFKA_CONFIGS;

    public static final String MARK_GROUP = KAFKA_GROUP;

    /// The entry of `share_configs` that says that a client has set a share group's attempts.
    public static final String DELIVERY_LIMIT = "share.delivery.count.limit";

    /// The retries of a share group. The first ones follow each other about as fast as in Kafka, and all of them
    /// outlast an outage of hours. There is no crash limit, because Kafka has no config to change it.
    public static final QueueSettings SHARE_RETRIES = QueueSettings.newBuilder()
            .setMaxAttempts(DEFAULT.attemptsMax())
            .setBackoff(ProtoTimes.duration(20))
            .setMaxBackoff(ProtoTimes.duration(DEFAULT.backoffMillisMax()))
            .setMaxCrashes(0)
            .setJitter(true)
            .build();

    private static final int KAFKA_DELIVERIES = 5;

    private ConfigQueues() {}

    /// Returns whether the Kafka port of version 0.6.0 or older has created the queue, and nobody has changed its
    /// retries.
    public static boolean hasKafkasRetries(QueueSettings settings) {
        return settings.containsShareConfigs(MARK)
                && !settings.containsShareConfigs(DELIVERY_LIMIT)
                && settings.getMaxAttempts() == KAFKA_DELIVERIES
                && settings.getBackoff().equals(settings.getBackoff().getDefaultInstanceForType());
    }

    public static boolean storesOnlyConfigs(QueueSettings settings, List<QueueTopic> topics) {
        return topics.isEmpty() && settings.getShareConfigsOrDefault(MARK, "").equals(MARK_CONFIGS);
    }

    /// Returns whether a gRPC request means the topic with the queue's name, because it names none.
    public static boolean readsOwnTopic(CreateQueueRequest request) {
        return request.getTopicsCount() == 0 && !storesOnlyConfigs(request.getSettings(), request.getTopicsList());
    }
}
