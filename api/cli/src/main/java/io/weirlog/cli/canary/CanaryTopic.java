package io.weirlog.cli.canary;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.Admin;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.NewTopic;
import io.weirlog.client.TopicConfig;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Creates the canary's topic, tells it from those of users, and gives each broker a partition to lead.
final class CanaryTopic {
    /// About six hours. The odd value marks the topic as a canary's, atomically with its creation.
    static final Duration RETENTION = Duration.ofMillis(21_622_627);

    /// Growth ends here, in case an operator or the balancer keeps moving leaders off a broker.
    private static final int PARTITIONS_PER_BROKER_MAX = 3;

    private static final TopicConfig MARK = new TopicConfig("retention.ms", Long.toString(RETENTION.toMillis()), true);

    private final Admin admin;
    private final String name;

    CanaryTopic(Admin admin, String name) {
        this.admin = admin;
        this.name = name;
    }

    /// @throws CommandFailed if the topic is not a canary's, or its name is invalid
    TopicDescription open(List<BrokerDescription> brokers) throws CommandFailed {
        TopicDescription topic;
        try {
            topic = describeOrCreate(brokers);
        } catch (WeirlogException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_INVALID_TOPIC) {
                throw new CommandFailed(e.getMessage(), e);
            }
            throw e;
        }
        if (topic.configs().isEmpty()) {
            throw new CommandFailed(
                    "the canary needs DESCRIBE_CONFIGS on topic " + name + " to recognise it as its own");
        }
        if (!topic.configs().contains(MARK)) {
            throw new CommandFailed("topic " + name + " is not a canary's, which has " + MARK.key() + "=" + MARK.value()
                    + ": choose another name with --topic");
        }
        return topic;
    }

    private TopicDescription describeOrCreate(List<BrokerDescription> brokers) {
        try {
            return admin.describeTopic(name);
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                throw e;
            }
        }
        try {
            // The cluster's defaults and the canary's clock must not make records expire early.
            var created = admin.createTopic(NewTopic.named(name)
                    .withPartitions(Math.max(1, brokers.size()))
                    .withConfig(MARK.key(), MARK.value())
                    .withConfig("retention.bytes", "-1")
                    .withConfig("cleanup.policy", "delete")
                    .withConfig("message.timestamp.type", "LogAppendTime")
                    .withConfig("segment.ms", Long.toString(Duration.ofHours(1).toMillis())));
            return requireTwoCopies(created);
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_TOPIC_EXISTS) {
                throw e;
            }
            return admin.describeTopic(name);
        }
    }

    /// Keeps the topic out of the cluster's warnings about single copies. Only the created topic tells its replicas.
    private TopicDescription requireTwoCopies(TopicDescription created) {
        var key = "min.insync.replicas";
        return created.partitions().getFirst().replicas().size() > 2
                        && created.configs().contains(new TopicConfig(key, "1", false))
                ? admin.alterTopic(name, Map.of(key, "2"), Set.of())
                : created;
    }

    /// Adds a partition for each broker that could be a preferred leader and is none. The cluster places new leaders on
    /// such brokers first. The request names a total, so two canaries do not both add.
    TopicDescription grow(TopicDescription topic, List<BrokerDescription> brokers) {
        var missing = brokers.stream()
                .filter(broker -> !broker.fenced() && !broker.draining())
                .map(BrokerDescription::id)
                .collect(Collectors.toCollection(HashSet::new));
        topic.partitions()
                .forEach(partition -> missing.remove(partition.replicas().getFirst()));
        if (!missing.isEmpty()) {
            missing.removeAll(admin.cordonedBrokers());
        }
        int wanted = Math.min(topic.partitions().size() + missing.size(), PARTITIONS_PER_BROKER_MAX * brokers.size());
        return wanted > topic.partitions().size() ? admin.createPartitions(name, wanted) : topic;
    }
}
