package io.weirlog.cli.canary;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.Admin;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.TopicConfig;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Creates the canary's topic, checks its configs, and gives each broker a partition to lead.
final class CanaryTopic {
    /// The default name. Any other name contains it, so a mistyped option cannot put records into a user's topic.
    static final String NAME = "weirlog-canary";

    static final Duration RETENTION = Duration.ofHours(6);

    /// Both minimums leave ample room for the records that the checkers of several canaries remember.
    private static final long RETENTION_MILLIS_MIN = 600_000;

    private static final long RETENTION_BYTES_MIN = 16 << 20;

    /// Growth ends here, in case an operator or the balancer keeps moving leaders off a broker.
    private static final int PARTITIONS_PER_BROKER_MAX = 3;

    /// A raise that finds no quorum holds up its look-up, so this many pass before the next attempt.
    private static final int LOOK_UPS_BETWEEN_RAISES = 150;

    private static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final TopicConfig TIMESTAMPS = new TopicConfig("message.timestamp.type", "LogAppendTime", true);
    private static final TopicConfig SEGMENT_AGE = new TopicConfig("segment.ms", "3600000", true);

    /// The first two configs tell the canary's own topic from one that an operator created.
    private static final List<TopicConfig> OWN_WITH_ONE_COPY =
            List.of(TIMESTAMPS, SEGMENT_AGE, new TopicConfig(MIN_IN_SYNC, "1", false));

    private final Admin admin;
    private final String name;
    private final Optional<Integer> replicas;
    private final Consumer<String> log;
    private boolean warned;
    private boolean missing;
    private int lookUpsUntilRaise;

    CanaryTopic(Admin admin, CanaryOptions options, Consumer<String> log) {
        this.admin = admin;
        this.name = options.topic();
        this.replicas = options.replicas();
        this.log = log;
    }

    /// @throws CommandFailed if the topic's name is invalid
    TopicDescription open(List<BrokerDescription> brokers) throws CommandFailed {
        try {
            return requireTwoCopies(describeOrCreate(brokers));
        } catch (WeirlogException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_INVALID_TOPIC) {
                throw new CommandFailed(e.getMessage(), e);
            }
            throw e;
        }
    }

    /// Returns whether the latest [#open] found no topic.
    boolean wasMissing() {
        return missing;
    }

    Failure deleted(String sequel) {
        return new Failure(Failure.Cause.LOST, "topic " + name + " was deleted with its records" + sequel);
    }

    /// @throws CommandFailed if the topic's configs let it delete recent records
    void check(TopicDescription topic, List<BrokerDescription> brokers) throws CommandFailed {
        for (var config : topic.configs()) {
            var needed = unmetNeed(config);
            if (needed.isPresent()) {
                throw new CommandFailed("topic " + name + " has " + config.key() + "=" + config.value()
                        + ", whose deletions would look like losses: " + needed.get());
            }
        }
        if (!warned
                && brokers.size() > 1
                && topic.partitions().getFirst().replicas().size() == 1) {
            warned = true;
            log.accept(
                    "topic " + name + " has one replica, so a broker's restart is an outage: run weirlog topic alter "
                            + name + " -r " + Math.min(3, brokers.size()));
        }
    }

    private static Optional<String> unmetNeed(TopicConfig config) {
        var value = config.value();
        return switch (config.key()) {
            case "cleanup.policy" -> Optional.of("set it to delete").filter(_ -> value.contains("compact"));
            case "retention.queue" -> Optional.of("remove it").filter(_ -> !value.isEmpty());
            case "retention.ms" -> unmetMinimum(Long.parseLong(value), RETENTION_MILLIS_MIN);
            case "retention.bytes" -> unmetMinimum(Long.parseLong(value), RETENTION_BYTES_MIN);
            default -> Optional.empty();
        };
    }

    private static Optional<String> unmetMinimum(long limit, long min) {
        return limit >= 0 && limit < min ? Optional.of("set it to at least " + min) : Optional.empty();
    }

    /// Returns a time for which the topic certainly keeps a record.
    static Duration retention(TopicDescription topic) {
        return topic.configs().stream()
                .filter(config -> config.key().equals("retention.ms"))
                .map(config -> Duration.ofMillis(Long.parseLong(config.value())))
                .filter(Duration::isPositive)
                .findFirst()
                .orElse(RETENTION);
    }

    private TopicDescription describeOrCreate(List<BrokerDescription> brokers) {
        missing = false;
        try {
            return admin.describeTopic(name);
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                throw e;
            }
        }
        missing = true;
        try {
            // The cluster's defaults and the canary's clock must not make records expire early.
            var wanted = NewTopic.named(name)
                    .withPartitions(Math.max(1, brokers.size()))
                    .withConfig("retention.ms", Long.toString(RETENTION.toMillis()))
                    .withConfig("retention.bytes", "-1")
                    .withConfig("cleanup.policy", "delete")
                    .withConfig(TIMESTAMPS.key(), TIMESTAMPS.value())
                    .withConfig(SEGMENT_AGE.key(), SEGMENT_AGE.value());
            var sized = replicas.map(wanted::withReplicationFactor).orElse(wanted);
            return admin.createTopic(sized);
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_TOPIC_EXISTS) {
                throw e;
            }
            missing = false;
            return admin.describeTopic(name);
        }
    }

    /// Keeps the canary's own topic out of the cluster's warnings about single copies.
    ///
    /// The creation cannot set the config, because the canary's rights do not show the cluster's defaults: it
    /// might lower a higher one. So each look-up checks it, and completes a creation that was cut off.
    private TopicDescription requireTwoCopies(TopicDescription topic) {
        if (!topic.configs().containsAll(OWN_WITH_ONE_COPY)
                || !topic.partitions().stream().allMatch(CanaryTopic::affordsTwoCopies)) {
            return topic;
        }
        if (lookUpsUntilRaise > 0) {
            lookUpsUntilRaise--;
            return topic;
        }
        try {
            return admin.alterTopic(name, Map.of(MIN_IN_SYNC, "2"), Set.of());
        } catch (WeirlogException e) {
            // The checks work without the config, so this failure is no outage.
            log.accept(MIN_IN_SYNC + " of topic " + name + " was not raised to 2: " + e.getMessage());
            lookUpsUntilRaise = LOOK_UPS_BETWEEN_RAISES;
            return topic;
        }
    }

    /// A moving partition lists more replicas than it may keep. One with a single replica in sync would refuse writes.
    private static boolean affordsTwoCopies(PartitionDescription partition) {
        return partition.addingReplicas().isEmpty()
                && partition.replicas().size() - partition.removingReplicas().size() > 2
                && partition.inSyncReplicas().size() > 1;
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
