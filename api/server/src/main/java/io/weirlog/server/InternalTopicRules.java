package io.weirlog.server;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.TopicImage;
import io.weirlog.metadata.core.MetadataCommand;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.ReassignmentPlan;
import io.weirlog.metadata.core.ReplicaMove;
import io.weirlog.metadata.core.RequestId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TopicRef;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The replicas and configs that internal topics should have, and the commands that give them these.
///
/// A topic is created with the brokers that are in service at that moment. It gets its other replicas by ordinary
/// reassignments, which controllers of every version decide alike.
public final class InternalTopicRules {
    /// The `delete.retention.ms` of `__offsets`. A coordinator replays every tombstone that is left. They only have to
    /// outlast one replay, and a replica that misses dropped ones copies the log from its start.
    public static final String OFFSETS_DELETE_RETENTION_MILLIS = "600000";

    private static final int REPLICAS = 3;
    private static final int MIN_IN_SYNC = 2;

    private InternalTopicRules() {}

    /// The internal topics that exist.
    public static List<TopicImage> topics(MetadataImage image) {
        return Stream.of(InternalTopics.OFFSETS, InternalTopics.TRANSACTIONS)
                .filter(name -> InternalTopics.isInternal(name, image.featureLevel()))
                .flatMap(name -> image.topic(name).stream())
                .toList();
    }

    /// Describes how the topic is less safe than the registered brokers allow; empty if it is not.
    public static Optional<String> shortfall(MetadataImage image, TopicImage topic) {
        int wanted = Math.min(REPLICAS, image.brokers().size());
        int fewest = topic.partitions().stream()
                .mapToInt(partition -> partition.settledReplicas().size())
                .min()
                .orElseThrow();
        if (fewest < wanted) {
            return Optional.of("%s has %d of %d replicas".formatted(topic.name(), fewest, wanted));
        }
        return wanted == REPLICAS && minInSync(topic) < MIN_IN_SYNC
                ? Optional.of("%s has min.insync.replicas=%d".formatted(topic.name(), minInSync(topic)))
                : Optional.empty();
    }

    /// The next change of the topic; empty if it needs none, or none is possible now.
    public static Optional<MetadataCommand> nextChange(MetadataImage image, TopicImage topic, RequestId request) {
        var moves = ReassignmentPlan.growth(image.state(), topic, REPLICAS).stream()
                .limit(MetadataLimits.MOVES_PER_COMMAND_MAX)
                .map(move -> new ReplicaMove(move.partition(), Optional.of(move.target())))
                .toList();
        if (!moves.isEmpty()) {
            return Optional.of(new MetadataCommand.AlterReassignments(request, moves, true));
        }
        var missing = new TreeMap<String, String>();
        if (minInSync(topic) < MIN_IN_SYNC && isFullyInSync(topic)) {
            missing.put(TopicConfigs.MIN_INSYNC_REPLICAS, Integer.toString(MIN_IN_SYNC));
        }
        if (topic.name().equals(InternalTopics.OFFSETS)
                && !topic.configs().containsKey(TopicConfigs.DELETE_RETENTION_MS)) {
            missing.put(TopicConfigs.DELETE_RETENTION_MS, OFFSETS_DELETE_RETENTION_MILLIS);
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterTopicConfigs(
                        request, new TopicRef.ById(topic.id()), missing, Set.of()));
    }

    /// An operator who lowers `min.insync.replicas` during an outage keeps the lower value until the outage is over.
    private static boolean isFullyInSync(TopicImage topic) {
        return topic.partitions().stream()
                .allMatch(partition -> partition.reassignment().isEmpty()
                        && partition.inSyncReplicas().size() >= REPLICAS);
    }

    private static long minInSync(TopicImage topic) {
        return TopicConfigs.effective(topic.configs()).longValue(TopicConfigs.MIN_INSYNC_REPLICAS);
    }
}
