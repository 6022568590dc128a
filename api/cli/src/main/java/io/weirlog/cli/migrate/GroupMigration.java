package io.weirlog.cli.migrate;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.Groups;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.kafka.migrate.SourceRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/// Copies the committed offsets of groups, so that they resume in Weirlog where they stopped in Kafka.
final class GroupMigration {
    static final String SKIP = "; --skip-group leaves a group behind";

    private final Groups groups;
    private final TargetGroups targets;
    private final MigrationOptions options;
    private final Map<String, SortedMap<Integer, SourceRange>> topics;
    private final BiConsumer<String, String> notes;
    private final List<MigrationResult.Group> outcomes = new ArrayList<>();
    /// The reason why each unfinished topic stays closed, by topic name.
    private final Map<String, String> unfinished = new HashMap<>();
    /// The offsets that this run has copied, by group.
    private final Map<String, Map<PartitionRef, GroupPosition>> copied = new HashMap<>();

    /// The groups that are moved, by topic.
    private final Map<String, Set<String>> readers = new HashMap<>();

    /// @param topics the ranges of the topics that are moved, by name
    /// @param notes takes a topic and a sentence about it
    GroupMigration(
            WeirlogClient target,
            MigrationOptions options,
            Map<String, SortedMap<Integer, SourceRange>> topics,
            BiConsumer<String, String> notes) {
        this.groups = target.groups().withAnyId();
        this.targets = new TargetGroups(target);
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
                targets.validate(group, positions.keySet(), topics.keySet(), text -> note(group, text));
            }
        } catch (WeirlogException | MigrationFailed e) {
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
        var problem = copy(group, positions);
        outcomes.add(new MigrationResult.Group(group.name(), problem.isPresent() ? 0 : positions.size(), problem));
        if (problem.isPresent()) {
            keepClosed(positions, "group " + group.name() + " reads it, and was not moved" + SKIP);
        } else {
            moved(group, positions);
        }
    }

    private void moved(SourceGroup group, Map<PartitionRef, GroupPosition> positions) {
        positions
                .keySet()
                .forEach(partition -> readers.computeIfAbsent(partition.topic(), _ -> new HashSet<>())
                        .add(group.name()));
    }

    private Optional<String> copy(SourceGroup group, Map<PartitionRef, GroupPosition> positions) {
        try {
            var present = targets.positions(group);
            var pending = MigratedOffsets.pending(groups, group.name(), positions, present);
            targets.move(group, pending, text -> note(group, text));
            if (!group.isShared()) {
                groups.deleteOffsets(group.name(), MigratedOffsets.ofTrials(groups, group.name(), positions, present));
            }
            copied.put(group.name(), pending);
            return Optional.empty();
        } catch (WeirlogException | MigrationFailed e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// Notes the copied offsets of topics that stay closed, because the next run looks at their groups again.
    void mark(Set<String> closedTopics) {
        outcomes.replaceAll(outcome -> {
            var marks = new HashMap<>(copied.getOrDefault(outcome.name(), Map.of()));
            marks.keySet().removeIf(partition -> !closedTopics.contains(partition.topic()));
            return targets.commit(MigratedOffsets.groupFor(outcome.name()), marks)
                    .map(why -> "its migration cannot be recorded, so the next run overwrites its offsets in Weirlog: "
                            + why)
                    .map(problem ->
                            new MigrationResult.Group(outcome.name(), outcome.partitions(), Optional.of(problem)))
                    .orElse(outcome);
        });
    }

    /// Keeps an excluded group's topics closed, unless an earlier run moved the group.
    private void leaveOut(SourceGroup group) {
        var positions = GroupPositions.of(group, topics, (_, _) -> {});
        if (!positions.isEmpty() && (group.active() || !isMoved(group, positions))) {
            keepClosed(
                    positions,
                    "group " + group.name() + " reads it, and --group excludes it: run --finish again with this group"
                            + SKIP);
        } else {
            moved(group, positions);
        }
    }

    /// Returns whether the group was moved, or its offsets in Weirlog are at least those in Kafka. A moved group falls
    /// behind if it keeps consuming in Kafka.
    private boolean isMoved(SourceGroup group, Map<PartitionRef, GroupPosition> positions) {
        try {
            var moved = targets.positions(group);
            return MigratedOffsets.pending(groups, group.name(), positions, moved).entrySet().stream()
                    .allMatch(position -> Optional.ofNullable(moved.get(position.getKey()))
                            .filter(there ->
                                    there.nextOffset() >= position.getValue().nextOffset())
                            .isPresent());
        } catch (WeirlogException refusedOrUnreachable) {
            return false; // Only its own topics stay closed. Moving the group reports the reason.
        }
    }

    private void keepClosed(Map<PartitionRef, GroupPosition> positions, String why) {
        positions.keySet().forEach(partition -> unfinished.putIfAbsent(partition.topic(), why));
    }

    Set<String> readers(String topic) {
        return readers.getOrDefault(topic, Set.of());
    }

    List<MigrationResult.Group> outcomes() {
        return outcomes;
    }

    /// Returns the reason why the topic must stay closed, if one of its groups was not moved.
    Optional<String> unfinished(String topic) {
        return Optional.ofNullable(unfinished.get(topic));
    }
}
