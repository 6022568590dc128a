package io.weirlog.cli.migrate;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.Groups;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/// Copies the committed offsets of groups, so that they resume in Weirlog where they stopped in Kafka.
final class GroupMigration {
    private static final String SKIP = "; --skip-group leaves a group behind";

    private final Groups groups;
    private final MigrationOptions options;
    private final Map<String, SortedMap<Integer, SourceRange>> topics;
    private final BiConsumer<String, String> notes;
    private final List<MigrationResult.Group> outcomes = new ArrayList<>();
    /// The reason why each unfinished topic stays closed, by topic name.
    private final Map<String, String> unfinished = new HashMap<>();
    /// The offsets that this run has copied, by group.
    private final Map<String, Map<PartitionRef, GroupPosition>> copied = new HashMap<>();

    /// @param topics the ranges of the topics that are moved, by name
    /// @param notes takes a topic and a sentence about it
    GroupMigration(
            WeirlogClient target,
            MigrationOptions options,
            Map<String, SortedMap<Integer, SourceRange>> topics,
            BiConsumer<String, String> notes) {
        this.groups = target.groups().withAnyId();
        this.options = options;
        this.topics = topics;
        this.notes = notes;
    }

    /// Copies the offsets that a group has committed for the topics, if there are any and the options say so.
    void take(SourceGroup group) {
        if (options.skippedGroups().test(group.name())) {
            skip(group);
        } else if (options.groups().test(group.name())) {
            move(group);
        } else {
            leaveOut(group);
        }
    }

    /// Reports the notes of [#take], and the problems that it would find once the group has stopped. Changes nothing.
    void foresee(SourceGroup group) {
        if (options.skippedGroups().test(group.name())) {
            skip(group);
            return;
        }
        if (!options.groups().test(group.name())) {
            leaveOut(group);
            return;
        }
        // Drop the notes about an active group: its offsets are newer than the known ranges, and will change again.
        var positions = GroupPositions.of(group, topics, group.active() ? (_, _) -> {} : notes);
        if (group.active()) {
            note(group, "group " + group.name() + " has members in Kafka: stop them before --finish");
        }
        try {
            if (!positions.isEmpty()) {
                committed(groups, group.name());
            }
        } catch (WeirlogException e) {
            keepClosed(positions, "group " + group.name() + " reads it, and cannot be moved: " + e.getMessage() + SKIP);
        }
    }

    private void skip(SourceGroup group) {
        note(group, "group " + group.name() + " is left behind, as --skip-group says");
    }

    private void note(SourceGroup group, String note) {
        group.offsets().keySet().stream().filter(topics::containsKey).forEach(topic -> notes.accept(topic, note));
    }

    private void move(SourceGroup group) {
        var positions = GroupPositions.of(group, topics, notes);
        if (positions.isEmpty()) {
            return;
        }
        var problem = group.active()
                ? Optional.of("it has members in Kafka, which still commit offsets: stop them, and run --finish again")
                : copy(group.name(), positions);
        outcomes.add(new MigrationResult.Group(group.name(), problem.isPresent() ? 0 : positions.size(), problem));
        if (problem.isPresent()) {
            keepClosed(positions, "group " + group.name() + " reads it, and was not moved" + SKIP);
        }
    }

    private Optional<String> copy(String group, Map<PartitionRef, GroupPosition> positions) {
        Map<PartitionRef, GroupPosition> pending;
        try {
            pending = MigratedOffsets.pending(groups, group, positions);
        } catch (WeirlogException e) {
            return Optional.of(e.getMessage());
        }
        var problem = commit(group, pending);
        if (problem.isEmpty()) {
            copied.put(group, pending);
        }
        return problem;
    }

    /// Notes the copied offsets of topics that stay closed, because the next run looks at their groups again.
    void mark(Set<String> closedTopics) {
        outcomes.replaceAll(outcome -> {
            var marks = new HashMap<>(copied.getOrDefault(outcome.name(), Map.of()));
            marks.keySet().removeIf(partition -> !closedTopics.contains(partition.topic()));
            return commit(MigratedOffsets.groupFor(outcome.name()), marks)
                    .map(why -> "its migration cannot be recorded, so the next run overwrites its offsets in Weirlog: "
                            + why)
                    .map(problem ->
                            new MigrationResult.Group(outcome.name(), outcome.partitions(), Optional.of(problem)))
                    .orElse(outcome);
        });
    }

    /// Keeps an excluded group's topics closed, unless an earlier run moved the group. Groups can no longer be moved
    /// once their topic is open.
    private void leaveOut(SourceGroup group) {
        var positions = GroupPositions.of(group, topics, (_, _) -> {});
        if (!positions.isEmpty() && (group.active() || !isMoved(group.name(), positions))) {
            keepClosed(
                    positions,
                    "group " + group.name() + " reads it, and --group excludes it: run --finish again with this group"
                            + SKIP);
        }
    }

    /// Returns whether the group was moved, or its offsets in Weirlog are at least those in Kafka. A moved group falls
    /// behind if it keeps consuming in Kafka.
    private boolean isMoved(String group, Map<PartitionRef, GroupPosition> positions) {
        try {
            var moved = committed(groups, group);
            return MigratedOffsets.pending(groups, group, positions).entrySet().stream()
                    .allMatch(position -> Optional.ofNullable(moved.get(position.getKey()))
                            .filter(there ->
                                    there.nextOffset() >= position.getValue().nextOffset())
                            .isPresent());
        } catch (WeirlogException refusedOrUnreachable) {
            return false; // Only its own topics stay closed. Moving the group reports the reason.
        }
    }

    /// Returns a group's committed offsets in Weirlog, or an empty map for an unknown group.
    static Map<PartitionRef, GroupPosition> committed(Groups groups, String group) {
        try {
            return groups.committed(group);
        } catch (WeirlogException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_GROUP) {
                return Map.of();
            }
            throw e;
        }
    }

    private void keepClosed(Map<PartitionRef, GroupPosition> positions, String why) {
        positions.keySet().forEach(partition -> unfinished.putIfAbsent(partition.topic(), why));
    }

    private Optional<String> commit(String group, Map<PartitionRef, GroupPosition> positions) {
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

    List<MigrationResult.Group> outcomes() {
        return outcomes;
    }

    /// Returns the reason why the topic must stay closed, if one of its groups was not moved.
    Optional<String> unfinished(String topic) {
        return Optional.ofNullable(unfinished.get(topic));
    }
}
