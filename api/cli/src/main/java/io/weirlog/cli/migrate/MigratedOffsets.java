package io.weirlog.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.Groups;
import io.weirlog.client.PartitionRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/// The offsets with which a group was moved, for topics that stayed closed. They are the committed offsets of a second
/// group in Weirlog.
///
/// A moved group may read on in Weirlog, and a later run must not set it back. Its own offsets cannot show that it was
/// moved: a trial with the copy commits offsets too, and keeping those would skip records.
final class MigratedOffsets {
    private static final String PREFIX = ComparedOffsets.GROUP + ".";
    private static final int GROUP_CHARS_MAX = 249;

    private MigratedOffsets() {}

    /// The group that holds the marks of `group`.
    static String groupFor(String group) {
        var name = PREFIX + group;
        return name.length() <= GROUP_CHARS_MAX ? name : PREFIX + UUID.nameUUIDFromBytes(group.getBytes(UTF_8));
    }

    /// The positions that still have to be copied.
    ///
    /// @param inKafka the group's committed offsets in Kafka
    /// @param inWeirlog its positions in Weirlog
    static Map<PartitionRef, GroupPosition> pending(
            Groups groups,
            String group,
            Map<PartitionRef, GroupPosition> inKafka,
            Map<PartitionRef, GroupPosition> inWeirlog) {
        if (inKafka.keySet().stream().noneMatch(inWeirlog::containsKey)) {
            return inKafka;
        }
        var pending = new HashMap<>(inKafka);
        TargetGroups.committed(groups, groupFor(group)).forEach((partition, mark) -> {
            var original = inKafka.get(partition);
            var copy = inWeirlog.get(partition);
            if (original != null && copy != null && isSettled(mark, original, copy)) {
                pending.remove(partition);
            }
        });
        return pending;
    }

    /// Returns the partitions for which only a trial has committed, in topics with which the group is moved for the
    /// first time.
    static Set<PartitionRef> ofTrials(
            Groups groups,
            String group,
            Map<PartitionRef, GroupPosition> inKafka,
            Map<PartitionRef, GroupPosition> inWeirlog) {
        var topics = topics(inKafka);
        var surplus = new HashSet<>(inWeirlog.keySet());
        surplus.removeIf(partition -> inKafka.containsKey(partition) || !topics.contains(partition.topic()));
        if (!surplus.isEmpty()) {
            var moved = topics(TargetGroups.committed(groups, groupFor(group)));
            surplus.removeIf(partition -> moved.contains(partition.topic()));
        }
        return surplus;
    }

    private static Set<String> topics(Map<PartitionRef, GroupPosition> positions) {
        return positions.keySet().stream().map(PartitionRef::topic).collect(Collectors.toSet());
    }

    /// Returns whether the group's offset in Kafka is unchanged since the move, or its offset in Weirlog is further
    /// ahead.
    private static boolean isSettled(GroupPosition mark, GroupPosition original, GroupPosition copy) {
        return original.equals(mark) || copy.nextOffset() > Math.max(mark.nextOffset(), original.nextOffset());
    }
}
