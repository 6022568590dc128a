package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataCommand.CreatePartitions;
import io.weirlog.metadata.command.MetadataCommand.CreateTopic;
import io.weirlog.metadata.command.MetadataCommand.CreateTopics;
import io.weirlog.metadata.command.MetadataCommand.DeleteTopic;
import io.weirlog.metadata.command.MetadataCommand.DeleteTopics;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Creates and deletes topics, and adds partitions to them.
public final class TopicRules {
    private TopicRules() {}

    /// Returns the highest replication factor up to `wanted` that a new topic with these configs can get; 0 if none.
    public static int placeableReplicas(MetadataState state, int wanted, Map<String, String> configs) {
        var checked = TopicConfigs.withoutMarks(configs);
        checked.remove(TopicConfigs.REPLICAS_GROW);
        return new NewPartitions(0, 1, wanted, List.of(), checked).placeableReplicas(state);
    }

    static Decision create(MetadataState state, CreateTopic command) {
        return createInSite(state, command.topic());
    }

    static Decision createAll(MetadataState state, CreateTopics command) {
        return Batch.decide(
                state, command.topics(), "topics", MetadataLimits.TOPICS_PER_COMMAND_MAX, TopicRules::createInSite);
    }

    /// Only the mirror gives its topics a mark. Any other would take records that the primary never sees.
    private static Decision createInSite(MetadataState state, NewTopic topic) {
        return state.site().isClosed()
                        && SiteImage.isShared(topic.name())
                        && !topic.configs().containsKey(TopicConfigs.MIRROR)
                        && state.topics().byName(topic.name()).isEmpty()
                ? Decision.reject(
                        RejectReason.NOT_PRIMARY,
                        "no topic can be created, because " + state.site().whyNotPrimary())
                : create(state, topic);
    }

    static Decision delete(MetadataState state, DeleteTopic command) {
        return delete(state, command.topic(), command.requestId());
    }

    static Decision deleteAll(MetadataState state, DeleteTopics command) {
        return Batch.decide(
                state,
                command.topics(),
                "topics",
                MetadataLimits.TOPICS_PER_COMMAND_MAX,
                (now, topic) -> delete(now, topic, command.requestId()));
    }

    static Decision create(MetadataState state, NewTopic topic) {
        var problems = new CommandProblems();
        var checked = new TreeMap<>(topic.configs());
        if (state.has(Feature.ONE_SET_OF_DEFAULTS)) {
            checked.remove(TopicConfigs.REPLICAS_GROW);
        }
        var partitions = new NewPartitions(0, topic.partitions(), topic.replicationFactor(), topic.replicas(), checked);
        checkName(state, topic, problems);
        HistoryRules.checkNewTopic(state, topic.name(), problems);
        partitions.check(state, problems);
        ConfigRules.check(state, checked, topic.replicationFactor(), problems);
        ConfigRules.checkLength(state, Map.of(), checked, topic.partitions(), problems);
        ArchiveRules.checkConfigs(state, topic.name(), Map.of(), topic.configs(), problems);
        CapacityRules.checkPartitions(state, topic.name(), topic.partitions(), problems);
        return problems.refusal().orElseGet(() -> {
            var configs = SafeDefaults.marked(state, topic.name(), topic.configs());
            ConfigRules.markCompression(state, configs);
            var image = new TopicImage(topic.name(), topic.topicId(), partitions.create(state, List.of()), configs);
            var reply = new MetadataReply.TopicCreated(image.id(), state.index());
            return CapacityRules.withinRoom(state, new Decision(List.of(new MetadataEvent.TopicCreated(image)), reply));
        });
    }

    private static Decision delete(MetadataState state, TopicRef ref, RequestId request) {
        var user = state.has(Feature.BOUNDED_METADATA) ? request.owner() : OptionalLong.empty();
        return state.topics()
                .find(ref)
                .map(topic -> new Decision(
                        List.of(new MetadataEvent.TopicDeleted(topic.id(), topic.name(), user)),
                        new MetadataReply.TopicDeleted(topic.id(), state.index())))
                .orElseGet(() -> notFound(ref));
    }

    /// Adds partitions. The count cannot shrink, because records never move between partitions.
    static Decision grow(MetadataState state, CreatePartitions command) {
        var found = state.topics().find(command.topic());
        if (found.isEmpty()) {
            return notFound(command.topic());
        }
        var topic = found.get();
        var mismatch = mirrorMismatch(topic, command.ifMirror());
        if (mismatch.isPresent()) {
            return mismatch.get();
        }
        int before = topic.partitions().size();
        if (command.partitions() <= before) {
            return Decision.reject(
                    RejectReason.INVALID_PARTITIONS,
                    "topic \"%s\" has %s partitions: it can have more, not %s"
                            .formatted(topic.name(), before, command.partitions()));
        }
        var added = new NewPartitions(
                before, command.partitions() - before, topic.replicationFactor(), command.replicas(), topic.configs());
        var problems = new CommandProblems();
        added.check(state, problems);
        CapacityRules.checkPartitions(state, topic.name(), added.count(), problems);
        return problems.refusal().orElseGet(() -> {
            var event = new MetadataEvent.PartitionsCreated(
                    topic.id(), topic.name(), added.create(state, topic.partitions()));
            var events = Stream.concat(SafeDefaults.growing(state, topic).stream(), Stream.of(event));
            return CapacityRules.withinRoom(
                    state, new Decision(events.toList(), new MetadataReply.Done(state.index())));
        });
    }

    static Optional<Decision> mirrorMismatch(TopicImage topic, Optional<String> expected) {
        return expected.flatMap(mark -> TopicConfigs.mirrorMismatch(topic.name(), topic.configs(), mark))
                .map(message -> Decision.reject(RejectReason.MIRROR_MISMATCH, message));
    }

    static Decision notFound(TopicRef topic) {
        var message = switch (topic) {
            case TopicRef.ByName(var name) -> TopicNames.problem(name).orElse("there is no topic \"" + name + "\"");
            case TopicRef.ById(var id) -> "there is no topic with the id " + id;
        };
        return Decision.reject(RejectReason.TOPIC_NOT_FOUND, message);
    }

    private static void checkName(MetadataState state, NewTopic topic, CommandProblems problems) {
        var illegal = TopicNames.problem(topic.name());
        if (illegal.isPresent()) {
            problems.add(RejectReason.INVALID_TOPIC_NAME, "%s", illegal.get());
            return;
        }
        var other = Feature.NAMES_DIFFER_BY_A_DOT.isIn(state.featureLevel())
                ? state.topics().byName(topic.name()).map(TopicImage::name)
                : state.topics().collision(topic.name());
        other.ifPresent(taken -> {
            if (taken.equals(topic.name())) {
                problems.add(RejectReason.TOPIC_ALREADY_EXISTS, "topic \"%s\" exists already", taken);
            } else {
                problems.add(
                        RejectReason.TOPIC_NAME_COLLISION,
                        "topic name \"%s\" collides with topic \"%s\": metrics cannot tell '.' from '_'",
                        topic.name(),
                        taken);
            }
        });
        if (state.topics().byId(topic.topicId()).isPresent()) {
            problems.add(RejectReason.TOPIC_ID_IN_USE, "topic id %s is in use: draw another", topic.topicId());
        }
    }
}
