package io.weirlog.cli.migrate;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.Groups;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Copies the committed offsets of groups, so that they go on in Weirlog where they were in Kafka.
final class GroupMoves {
    private final WeirlogClient target;
    private final List<Outcome.Group> outcomes = new ArrayList<>();
    /// Why topics stay closed, by name.
    private final Map<String, String> unfinished = new HashMap<>();
    /// The offsets that this run has copied, by group.
    private final Map<String, Map<PartitionRef, GroupPosition>> copied = new HashMap<>();

    GroupMoves(WeirlogClient target) {
        this.target = target;
    }

    /// Copies the offsets that a group has committed for these topics, if there are any.
    void move(SourceGroup group, Set<String> topics) {
        var positions = positions(group, topics);
        if (positions.isEmpty()) {
            return;
        }
        var problem = group.active()
                ? Optional.of("it has members in Kafka, which go on committing: stop them, and finish again")
                : copy(group.name(), positions);
        outcomes.add(new Outcome.Group(group.name(), problem.isPresent() ? 0 : positions.size(), problem));
        if (problem.isPresent()) {
            keepClosed(positions, "group " + group.name() + " reads it, and was not moved");
        }
    }

    private Optional<String> copy(String group, Map<PartitionRef, GroupPosition> positions) {
        Map<PartitionRef, GroupPosition> pending;
        try {
            pending = MovedMarks.pending(target.groups(), group, positions);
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
            return commit(MovedMarks.groupFor(outcome.name()), marks)
                    .map(why -> "its move cannot be noted, so the next run overwrites its offsets in Weirlog: " + why)
                    .map(problem -> new Outcome.Group(outcome.name(), outcome.partitions(), Optional.of(problem)))
                    .orElse(outcome);
        });
    }

    /// Keeps the topics of a group closed that is not to be moved now, unless an earlier run has moved it. Once a topic
    /// is open, its groups are not moved any more.
    void leaveOut(SourceGroup group, Set<String> topics) {
        var positions = positions(group, topics);
        if (!positions.isEmpty() && (group.active() || !isMoved(group.name(), positions))) {
            keepClosed(
                    positions,
                    "group " + group.name() + " reads it, and --group leaves that out: finish again with this group, or"
                            + " delete it in Kafka");
        }
    }

    private static Map<PartitionRef, GroupPosition> positions(SourceGroup group, Set<String> topics) {
        var positions = new HashMap<PartitionRef, GroupPosition>();
        group.offsets().forEach((topic, partitions) -> {
            if (topics.contains(topic)) {
                partitions.forEach((partition, position) -> positions.put(
                        new PartitionRef(topic, partition), new GroupPosition(position.offset(), position.note())));
            }
        });
        return positions;
    }

    /// Whether the group was moved, or is at least as far in Weirlog. It is behind if it has gone on in Kafka since.
    private boolean isMoved(String group, Map<PartitionRef, GroupPosition> positions) {
        var moved = committed(target.groups(), group);
        return MovedMarks.pending(target.groups(), group, positions).entrySet().stream()
                .allMatch(position -> Optional.ofNullable(moved.get(position.getKey()))
                        .filter(there ->
                                there.nextOffset() >= position.getValue().nextOffset())
                        .isPresent());
    }

    /// What a group has committed in Weirlog; nothing if it is not there.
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
            return target.groups().commit(group, positions).entrySet().stream()
                    .findFirst()
                    .map(refused -> refused.getKey() + ": " + refused.getValue().getMessage());
        } catch (WeirlogException e) {
            return Optional.of(e.getMessage());
        }
    }

    List<Outcome.Group> outcomes() {
        return outcomes;
    }

    /// Why the topic has to stay closed: a group that reads it was not moved.
    Optional<String> unfinished(String topic) {
        return Optional.ofNullable(unfinished.get(topic));
    }
}
