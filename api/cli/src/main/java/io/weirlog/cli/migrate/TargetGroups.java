package io.weirlog.cli.migrate;

import io.weirlog.client.Admin;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.Groups;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.QueueStatus;
import io.weirlog.client.Queues;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.kafka.share.GroupSettings;
import io.weirlog.v1.ErrorReason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The counterparts of Kafka's groups in Weirlog: a group for a consumer group, and a queue for a share group.
final class TargetGroups {
    private final Groups groups;
    private final Queues queues;
    private final Admin admin;

    TargetGroups(WeirlogClient target) {
        this.groups = target.groups().withAnyId();
        this.queues = target.queues();
        this.admin = target.admin();
    }

    /// Returns a group's committed offsets in Weirlog, or an empty map for an unknown group.
    static Map<PartitionRef, GroupPosition> committed(Groups groups, String group) {
        return unless(ErrorReason.ERROR_REASON_UNKNOWN_GROUP, () -> groups.committed(group))
                .orElse(Map.of());
    }

    private static <T> Optional<T> unless(ErrorReason missing, Supplier<T> lookup) {
        try {
            return Optional.of(lookup.get());
        } catch (WeirlogException e) {
            if (e.reason() == missing) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<QueueStatus> queue(SourceGroup group) {
        return unless(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE, () -> queues.status(group.name()));
    }

    /// Returns where the group stands in Weirlog.
    Map<PartitionRef, GroupPosition> positions(SourceGroup group) {
        if (!group.isShared()) {
            return committed(groups, group.name());
        }
        var starts = new HashMap<PartitionRef, GroupPosition>();
        for (var one :
                queue(group).map(queue -> queue.description().partitions()).orElse(List.of())) {
            one.startOffset().ifPresent(start -> starts.put(one.partition(), GroupPosition.of(start)));
        }
        return starts;
    }

    /// Fails where [#move] would fail at once after the group has stopped, and reports its notes. Changes nothing.
    ///
    /// @param planned the topics that will exist by then
    void validate(SourceGroup group, Set<PartitionRef> partitions, Set<String> planned, Consumer<String> notes)
            throws MigrationFailed {
        if (group.isShared() && group.configs().isEmpty()) {
            throw new MigrationFailed(
                    "its configs are unknown, because this user lacks DESCRIBE_CONFIGS on the group in Kafka");
        }
        if (group.type() == SourceGroup.Type.STREAMS) {
            notes.accept("group " + group.name() + " has group.protocol=streams: restart its programs with classic");
        }
        var committed = committed(groups, group.name());
        if (!group.isShared()) {
            var _ = consumerSettings(group, notes);
            return;
        }
        var queue = queue(group);
        if (!isRealQueue(queue) && !committed.isEmpty()) {
            throw new MigrationFailed("it is a share group, and Weirlog has a consumer group of that name");
        }
        if (queue.isPresent() && !GroupSettings.isOfKafka(queue.get().shareConfigs())) {
            if (!missingTopics(queue, partitions).isEmpty()) {
                throw new MigrationFailed("Weirlog has a queue of that name with other topics");
            }
            notes.accept("queue " + group.name() + " exists, and keeps its settings");
            return;
        }
        var dead = settings(group, notes).getDeadTopic();
        if (!dead.isEmpty()
                && !planned.contains(dead)
                && unless(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, () -> admin.describeTopic(dead))
                        .isEmpty()) {
            throw new MigrationFailed("Weirlog lacks its dead topic " + dead + ": move that too, or create it");
        }
    }

    private static io.weirlog.v1.QueueSettings settings(SourceGroup group, Consumer<String> notes) {
        return GroupSettings.ofShareGroup(group.configs().orElseThrow(), leftOut(group, notes));
    }

    /// Returns the settings to store. They only set timeouts, so the group also moves without them.
    private Optional<QueueSettings> consumerSettings(SourceGroup group, Consumer<String> notes) {
        var omission = "the configs of group " + group.name() + " are left out, because ";
        if (group.configs().isEmpty()) {
            notes.accept(omission + "this user lacks DESCRIBE_CONFIGS on the group in Kafka");
            return Optional.empty();
        }
        var settings = GroupSettings.ofConsumerGroup(group.configs().get(), leftOut(group, notes));
        if (settings.isPresent() && isRealQueue(queue(group))) {
            notes.accept(omission + "Weirlog has a queue of that name");
            return Optional.empty();
        }
        return settings.map(QueueSettings::of);
    }

    private static boolean isRealQueue(Optional<QueueStatus> queue) {
        return queue.isPresent() && !GroupSettings.isOnlyConfigs(queue.get().shareConfigs());
    }

    private static Consumer<String> leftOut(SourceGroup group, Consumer<String> notes) {
        return config -> notes.accept("the config " + config + " of group " + group.name() + " is left out");
    }

    /// Returns the topics that the queue does not read yet, with their priority.
    private static Map<String, Integer> missingTopics(Optional<QueueStatus> queue, Set<PartitionRef> partitions) {
        var topics = new HashMap<String, Integer>();
        partitions.forEach(partition -> topics.put(partition.topic(), 0));
        queue.ifPresent(known ->
                topics.keySet().removeAll(known.description().summary().topics().keySet()));
        return topics;
    }

    /// Gives the group its configs and these positions.
    void move(SourceGroup group, Map<PartitionRef, GroupPosition> positions, Consumer<String> notes)
            throws MigrationFailed {
        if (group.active()) {
            throw new MigrationFailed(
                    "it has members in Kafka, which still commit offsets: stop them, and run --finish again");
        }
        validate(group, positions.keySet(), Set.of(), notes);
        if (group.isShared()) {
            moveShareGroup(group, positions);
            return;
        }
        consumerSettings(group, _ -> {}).ifPresent(settings -> configure(group, Set.of(), settings));
        var problem = commit(group.name(), positions);
        if (problem.isPresent()) {
            throw new MigrationFailed(problem.get());
        }
    }

    private void configure(SourceGroup group, Set<PartitionRef> partitions, QueueSettings settings) {
        var queue = queue(group);
        var topics = missingTopics(queue, partitions);
        // The broker's warnings concern settings that the group had in Kafka too.
        if (queue.isEmpty()) {
            queues.create(group.name(), topics, settings, _ -> {});
        } else if (GroupSettings.isOfKafka(queue.get().shareConfigs())) {
            queues.alter(group.name(), topics, Set.of(), settings, _ -> {});
        }
    }

    private void moveShareGroup(SourceGroup group, Map<PartitionRef, GroupPosition> positions) {
        configure(group, positions.keySet(), QueueSettings.of(settings(group, _ -> {})));
        if (positions.isEmpty()) {
            return;
        }
        var starts = queues.planSeek(group.name(), Optional.empty(), OptionalInt.empty(), StartAt.earliest());
        var offsets = new HashMap<PartitionRef, Long>();
        positions.forEach((partition, position) ->
                offsets.put(partition, Math.max(position.nextOffset(), starts.getOrDefault(partition, 0L))));
        queues.seek(group.name(), offsets);
    }

    /// Returns why the offsets of a consumer group were refused.
    Optional<String> commit(String group, Map<PartitionRef, GroupPosition> positions) {
        if (positions.isEmpty()) {
            return Optional.empty();
        }
        try {
            return groups.commit(group, positions).entrySet().stream()
                    .findFirst()
                    .map(refused -> refused.getKey() + ": " + refused.getValue().getMessage());
        } catch (WeirlogException e) {
            return Optional.of(e.getMessage());
        }
    }
}
