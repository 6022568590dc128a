package io.weirlog.kafka.share;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueSummary;
import io.weirlog.v1.QueueTopic;
import java.util.Set;
import java.util.stream.Collectors;
/// The state of a share group's queue, as far as the Kafka port needs it.
///
/// @param settings Kafka's defaults if there is no queue
/// @param ready the partitions with records that a worker could take
/// @param hasWorkers whether clients of any protocol hold records or wait for some

record QueueView(Kind kind, QueueSettings settings, Set<String> topics, Set<TopicPartition> ready, boolean hasWorkers) {
    static final QueueView MISSING = new QueueView(Kind.MISSING, GroupConfigKey.defaults(), Set.of(), Set.of(), false);

    static final String MARK = ConfigQueues.MARK;

    static final String MARK_CONFIGS = ConfigQueues.MARK_CONFIGS;
    static final String MARK_GROUP = ConfigQueues.MARK_GROUP;

    enum Kind {
        MISSING,
        /// The queue only stores configs, which in Kafka exist before their group and after it.
        CONFIGS,
        /// A Kafka client created the group, and its members choose the topics.
        SHARE_GROUP,
        /// The group was created as a queue, with topics that an administrator chose.
        QUEUE
    }

    static QueueView of(DescribeQueueResponse queue, MetadataImage image) {
        var summary = queue.getSummary();
        var kind = switch (queue.getSettings().getShareConfigsOrDefault(MARK, "")) {
            case MARK_CONFIGS -> summary.getTopicsCount() == 0 ? Kind.CONFIGS : Kind.QUEUE;
            case MARK_GROUP -> Kind.SHARE_GROUP;
            default -> Kind.QUEUE;
        };
        var ready = queue.getPartitionsList().stream()
                .filter(partition -> !queue.getFull()
                        && !summary.getPaused()
                        && !partition.hasProblem()
                        && partition.getFigures().getReady() > 0)
                .flatMap(partition -> image
                        .topic(partition.getTopic())
                        .map(topic -> new TopicPartition(topic.id(), partition.getPartition()))
                        .stream())
                .collect(Collectors.toSet());
        var topics = summary.getTopicsList().stream().map(QueueTopic::getTopic).collect(Collectors.toSet());
        return new QueueView(kind, queue.getSettings(), topics, ready, hasWorkers(summary));
    }

    static boolean hasWorkers(QueueSummary queue) {
        return queue.getIdleWorkers() > 0 || queue.getFigures().getLeased() > 0;
    }

    /// Returns whether Kafka's clients see a group.
    boolean isGroup() {
        return kind == Kind.SHARE_GROUP || kind == Kind.QUEUE;
    }

    /// Returns whether the queue reads the topic. That includes the dead topic, which it reads after a kick.
    boolean reads(String topic) {
        return topics.contains(topic) || settings.getDeadTopic().equals(topic);
    }
}
