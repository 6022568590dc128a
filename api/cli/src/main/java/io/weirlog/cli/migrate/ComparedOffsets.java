package io.weirlog.cli.migrate;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.Groups;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.Polling;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Records how far each copy has been compared with its original. The marks are a group's committed offsets in Weirlog,
/// so the next run can start on any machine. Each offset's note holds the original topic's id.
final class ComparedOffsets {
    static final String GROUP = "weirlog-migrate";

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Groups groups;
    private final String group;
    private final Map<PartitionRef, GroupPosition> known;

    private ComparedOffsets(Groups groups, String group, Map<PartitionRef, GroupPosition> known) {
        this.group = group;
        this.groups = groups;
        this.known = known;
    }

    static ComparedOffsets read(Groups groups) {
        return read(groups, GROUP);
    }

    /// Reads the marks of another check.
    static ComparedOffsets read(Groups groups, String group) {
        return new ComparedOffsets(groups, group, TargetGroups.committed(groups, group));
    }

    long of(PartitionRef partition) {
        return Optional.ofNullable(known.get(partition))
                .map(GroupPosition::nextOffset)
                .orElse(0L);
    }

    /// Whether a copy of the partition was begun.
    boolean has(PartitionRef partition) {
        return known.containsKey(partition);
    }

    /// Whether the partition is a copy of an earlier topic of the same name.
    boolean isOfAnother(PartitionRef partition, String originalId) {
        return Optional.ofNullable(known.get(partition))
                .filter(mark -> !mark.note().equals(originalId))
                .isPresent();
    }

    /// Notes the id of the original for partitions that have no mark yet.
    void begin(Iterable<PartitionRef> partitions, String originalId) throws MigrationFailed {
        var marks = new HashMap<PartitionRef, GroupPosition>();
        for (var partition : partitions) {
            if (!has(partition)) {
                marks.put(partition, new GroupPosition(0, originalId));
            }
        }
        put(marks);
    }

    void compared(PartitionRef partition, long end, String originalId) throws MigrationFailed {
        put(Map.of(partition, new GroupPosition(end, originalId)));
    }

    private void put(Map<PartitionRef, GroupPosition> marks) throws MigrationFailed {
        var polling = Polling.every(PAUSE, PATIENCE);
        var refused = groups.commit(group, marks).values();
        while (refused.stream().anyMatch(ComparedOffsets::isNotKnownYet) && !polling.isOver()) {
            polling.pause();
            refused = groups.commit(group, marks).values();
        }
        var why = refused.stream().findFirst();
        if (why.isPresent()) {
            throw new MigrationFailed(
                    "its progress cannot be saved: " + why.get().getMessage());
        }
    }

    /// The group's coordinator may learn of a new topic slightly later than other brokers.
    private static boolean isNotKnownYet(WeirlogException refused) {
        return refused.reason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC
                || refused.reason() == ErrorReason.ERROR_REASON_UNKNOWN_PARTITION;
    }
}
