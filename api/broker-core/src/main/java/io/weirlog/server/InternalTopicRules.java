package io.weirlog.server;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.ReassignmentPlan;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Defines the replicas and configs that internal topics should have, and builds the commands that apply them.
///
/// A topic is created with the brokers that can take replicas at that moment. It gets its other replicas by ordinary
/// reassignments, which controllers of every version decide alike.
public final class InternalTopicRules {
    /// A coordinator replays its whole log, so segments are small and tombstones expire early. A replica that would
    /// miss a tombstone copies the log again, and a coordinator reloads it.
    public static final Compaction OF_OFFSETS = new Compaction(32 << 20, 600_000);
    /// This topic is compacted sooner, because each `Write` call leaves a tombstone in it.
    public static final Compaction OF_TRANSACTIONS = new Compaction(4 << 20, 60_000);
    /// This topic is compacted sooner, because each lease and each settlement of a job rewrites a key.
    public static final Compaction OF_QUEUES = new Compaction(8 << 20, 60_000);
    /// Few keys of this topic are ever rewritten.
    public static final Compaction OF_SCHEMAS = new Compaction(32 << 20, 600_000);

    /// Older versions created `__offsets` and `__transactions` with this size, and without `delete.retention.ms`.
    private static final String FORMER_SEGMENT_BYTES = Integer.toString(32 << 20);

    public static final int REPLICAS = 3;
    public static final int MIN_IN_SYNC = 2;

    public record Compaction(int segmentBytes, long deleteRetentionMillis) {
        public Map<String, String> configs() {
            return Map.of(
                    TopicConfigs.SEGMENT_BYTES,
                    Integer.toString(segmentBytes),
                    TopicConfigs.DELETE_RETENTION_MS,
                    Long.toString(deleteRetentionMillis));
        }
    }

    private InternalTopicRules() {}

    /// The internal topics that exist.
    public static List<TopicImage> topics(MetadataImage image) {
        return ReservedTopics.ALL.stream()
                .filter(name -> InternalTopics.isInternal(name))
                .flatMap(name -> image.topic(name).stream())
                .toList();
    }

    /// The topics of clients that get replicas as the internal ones do.
    public static Stream<TopicImage> growing(MetadataImage image) {
        return image.topics().stream().filter(topic -> topic.configs().containsKey(TopicConfigs.REPLICAS_GROW));
    }

    /// Returns the moves to begin for growing topics, by their names.
    ///
    /// @param topicsMax how many topics may be copied at once
    public static Map<String, MetadataCommand> growths(MetadataImage image, int topicsMax, Supplier<RequestId> ids) {
        long moving = growing(image)
                .filter(topic -> topic.partitions().stream()
                        .anyMatch(one -> one.reassignment().isPresent()))
                .count();
        var growths = new TreeMap<String, MetadataCommand>();
        for (var topic : growing(image).toList()) {
            if (moving + growths.size() < topicsMax) {
                growth(image, topic, ids.get()).ifPresent(command -> growths.put(topic.name(), command));
            }
        }
        return growths;
    }

    /// Returns the configs of a restored topic, which grows back if it gets too few replicas for want of brokers.
    public static Map<String, String> restored(
            MetadataImage image, Map<String, String> configs, int replicas, int formerReplicas) {
        var marked = new TreeMap<>(configs);
        if (replicas < REPLICAS && formerReplicas >= REPLICAS && image.state().has(Feature.ONE_SET_OF_DEFAULTS)) {
            marked.put(TopicConfigs.REPLICAS_GROW, "true");
        }
        return marked;
    }

    /// Describes how an internal or growing topic is less safe than the uncordoned brokers allow; empty if it is not.
    public static Optional<String> shortfall(MetadataImage image, TopicImage topic) {
        long wanted = Math.min(
                REPLICAS,
                image.brokers().stream().filter(broker -> !broker.isCordoned()).count());
        int fewest = topic.partitions().stream()
                .mapToInt(partition -> partition.settledReplicas().size())
                .min()
                .orElseThrow();
        if (fewest < wanted) {
            return Optional.of("%s has %d of %d replicas".formatted(topic.name(), fewest, wanted));
        }
        return InternalTopics.isInternal(topic.name()) && wanted == REPLICAS && minInSync(topic) < MIN_IN_SYNC
                ? Optional.of("%s has min.insync.replicas=%d".formatted(topic.name(), minInSync(topic)))
                : Optional.empty();
    }

    /// Returns the moves that bring any topic nearer to three replicas; empty if it needs none, or none is possible.
    private static Optional<MetadataCommand> growth(MetadataImage image, TopicImage topic, RequestId request) {
        var moves = ReassignmentPlan.growth(image.state(), topic, REPLICAS).stream()
                .limit(MetadataLimits.MOVES_PER_COMMAND_MAX)
                .map(move -> ReplicaMove.planned(
                        move.partition(),
                        topic.partitions().get(move.partition().partition()),
                        move.target()))
                .toList();
        return moves.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterReassignments(request, moves, true));
    }

    /// The next change of the topic; empty if it needs none, or none is possible now.
    public static Optional<MetadataCommand> nextChange(MetadataImage image, TopicImage topic, RequestId request) {
        return growth(image, topic, request).or(() -> configChange(topic, request));
    }

    private static Optional<MetadataCommand> configChange(TopicImage topic, RequestId request) {
        var missing = new TreeMap<>(compactionUpgrade(topic));
        if (minInSync(topic) < MIN_IN_SYNC && isFullyInSync(topic)) {
            missing.put(TopicConfigs.MIN_INSYNC_REPLICAS, Integer.toString(MIN_IN_SYNC));
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterTopicConfigs(
                        request, new TopicRef.ById(topic.id()), missing, Set.of()));
    }

    /// Returns the compaction configs that a topic of an older version lacks. Values that an operator set are kept.
    private static Map<String, String> compactionUpgrade(TopicImage topic) {
        var isOlder =
                topic.name().equals(InternalTopics.OFFSETS) || topic.name().equals(InternalTopics.TRANSACTIONS);
        if (!isOlder || topic.configs().containsKey(TopicConfigs.DELETE_RETENTION_MS)) {
            return Map.of();
        }
        var configs =
                new TreeMap<>((topic.name().equals(InternalTopics.OFFSETS) ? OF_OFFSETS : OF_TRANSACTIONS).configs());
        if (!FORMER_SEGMENT_BYTES.equals(topic.configs().get(TopicConfigs.SEGMENT_BYTES))) {
            configs.remove(TopicConfigs.SEGMENT_BYTES);
        }
        return configs;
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
