package io.weirlog.metadata.core;

import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.MetadataCommand.FinalizeWithRenames;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Renames the clients' topics whose names a higher feature level gives to internal topics (ADR 123).
///
/// A topic keeps its id, and with it its partitions, configs, archive and committed offsets. The new name begins with
/// the old one, so rules and quotas for prefixes still apply. Rules that name the topic move with it.
public final class ReservedNames {
    private static final String SUFFIX = ".renamed";
    private static final int CANDIDATES_MAX = 100;
    /// A node that supports this level can read the command, and renames its logs.
    private static final int NODE_LEVEL_MIN = 7;

    private ReservedNames() {}

    /// Returns the clients' topics whose names are internal at `level`.
    public static List<TopicImage> taken(MetadataState state, int level) {
        return ReservedTopics.ALL.stream()
                .filter(name -> state.featureLevel() < since(name) && since(name) <= level)
                .flatMap(name -> state.topics().byName(name).stream())
                .toList();
    }

    private static int since(String name) {
        return switch (name) {
            case ReservedTopics.TRANSACTIONS -> Feature.TRANSACTIONS.since();
            case ReservedTopics.QUEUES, ReservedTopics.DELAYED -> Feature.QUEUES.since();
            case ReservedTopics.SCHEMAS -> Feature.SCHEMAS.since();
            default -> FeatureRange.FIRST_LEVEL;
        };
    }

    /// Returns whether a topic has a name that a rename gives, so that logs may still have its former one.
    public static boolean hasRenamed(MetadataState state, String reserved) {
        return candidates(reserved).stream()
                .anyMatch(name -> state.topics().byName(name).isPresent());
    }

    static Decision finalizeLevel(MetadataState state, FinalizeWithRenames command) {
        var raise = FeatureGate.finalizeLevel(state, new FinalizeFeatureLevel(command.requestId(), command.level()));
        if (raise.reply() instanceof MetadataReply.Rejected) {
            return raise;
        }
        var problems = new CommandProblems();
        var events = new ArrayList<MetadataEvent>();
        for (var topic : taken(state, command.level())) {
            state.brokers().values().forEach(one -> check("broker " + one.id(), one.features(), topic, problems));
            state.controllers()
                    .values()
                    .forEach(one -> check("controller " + one.id(), one.features(), topic, problems));
            freeName(state, topic.name())
                    .ifPresentOrElse(
                            name -> events.addAll(renamed(state, topic, name)),
                            () -> problems.add(
                                    RejectReason.TOPIC_ALREADY_EXISTS,
                                    "topic %s needs another name, but topics or access rules claim %s and its"
                                            + " numbered forms: remove them with the former version",
                                    topic.name(),
                                    topic.name() + SUFFIX));
        }
        events.addAll(raise.events());
        return problems.rejection().map(Decision::reject).orElseGet(() -> new Decision(events, raise.reply()));
    }

    private static void check(String node, FeatureRange features, TopicImage topic, CommandProblems problems) {
        if (features.max() < NODE_LEVEL_MIN) {
            problems.add(
                    RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                    "%s is too old to rename topic %s, whose name is reserved: upgrade or unregister it",
                    node,
                    topic.name());
        }
    }

    /// A name is not free if a rule applies to it that does not apply to the old one, because the rights would change.
    private static Optional<String> freeName(MetadataState state, String old) {
        return candidates(old).stream()
                .filter(name -> state.topics().byName(name).isEmpty())
                .filter(name -> state.access()
                        .rules()
                        .map(AccessRule::resource)
                        .noneMatch(topics ->
                                topics.type() == ResourceType.TOPIC && topics.matches(name) && !topics.matches(old)))
                .findFirst();
    }

    private static List<String> candidates(String old) {
        return IntStream.rangeClosed(1, CANDIDATES_MAX)
                .mapToObj(number -> old + SUFFIX + (number == 1 ? "" : "-" + number))
                .toList();
    }

    /// The rules must not stay, because one for `__delayed` would open the internal topic.
    private static List<MetadataEvent> renamed(MetadataState state, TopicImage topic, String name) {
        var renamed = new MetadataEvent.TopicRenamed(topic.id(), name);
        var before = ResourcePattern.literal(ResourceType.TOPIC, topic.name());
        var after = ResourcePattern.literal(ResourceType.TOPIC, name);
        var removed = state.access()
                .rules()
                .filter(rule -> rule.resource().equals(before))
                .sorted()
                .toList();
        var added = removed.stream()
                .map(rule -> new AccessRule(
                        after, rule.principalType(), rule.principal(), rule.host(), rule.operation(), rule.allow()))
                .toList();
        return removed.isEmpty()
                ? List.of(renamed)
                : List.of(renamed, new MetadataEvent.AccessChanged(new AccessEvent.RulesChanged(removed, added)));
    }
}
