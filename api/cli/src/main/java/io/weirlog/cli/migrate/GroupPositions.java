package io.weirlog.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.kafka.share.GroupSettings;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Translates the offsets that a group has committed in Kafka into positions within the partitions.
final class GroupPositions {
    private static final long EARLIEST = -2;
    private static final int NOTE_BYTES_MAX = 4_096;

    private GroupPositions() {}

    /// The reasons why a committed offset is changed or omitted.
    private enum Change {
        NO_PARTITION("an offset for a partition that the topic does not have, which is left out"),
        EARLIEST("-2, which becomes the first offset"),
        NEGATIVE("a negative offset, which is left out: its consumers begin where auto.offset.reset says"),
        BEYOND_END("an offset beyond the end, which becomes the first offset"),
        REPEATED("acknowledgements beyond its start offset, so those records are delivered again"),
        LONG_NOTE("metadata of more than " + NOTE_BYTES_MAX + " bytes, which is left out");

        private final String words;

        Change(String words) {
            this.words = words;
        }
    }

    /// @param topics the ranges of the topics that are moved, by name
    /// @param notes takes a topic and a sentence for each kind of change in it
    static Map<PartitionRef, GroupPosition> of(
            SourceGroup group, Map<String, SortedMap<Integer, SourceRange>> topics, BiConsumer<String, String> notes) {
        var positions = new TreeMap<PartitionRef, GroupPosition>();
        group.offsets().forEach((topic, commits) -> {
            var ranges = topics.get(topic);
            if (ranges == null) {
                return;
            }
            var changed = new EnumMap<Change, List<Integer>>(Change.class);
            new TreeMap<>(commits)
                    .forEach((partition, commit) -> position(
                                    group.isShared() && commit.offset() < 0
                                            ? unread(group, ranges.get(partition))
                                            : commit,
                                    ranges.get(partition),
                                    change -> changed.computeIfAbsent(change, _ -> new ArrayList<>())
                                            .add(partition))
                            .ifPresent(position -> positions.put(new PartitionRef(topic, partition), position)));
            changed.forEach((change, partitions) -> notes.accept(
                    topic,
                    "in partition " + partitions.getFirst()
                            + (partitions.size() > 1 ? " and " + (partitions.size() - 1) + " more" : "") + ", group "
                            + group.name() + " has committed " + change.words));
            commits.values().stream()
                    .flatMap(commit -> commit.failure().stream())
                    .findFirst()
                    .ifPresent(cause -> notes.accept(
                            topic, "group " + group.name() + " may get acknowledged records again: " + cause));
        });
        return positions;
    }

    /// Returns where a share group begins in a partition from which it has never fetched. With a reset by duration it
    /// begins at the start, which skips nothing.
    private static SourceGroup.Position unread(SourceGroup group, @Nullable SourceRange range) {
        boolean atEnd = GroupSettings.beginsAtEnd(group.configs().orElse(Map.of()));
        return new SourceGroup.Position(range == null ? 0 : atEnd ? range.end() : range.start(), "");
    }

    private static Optional<GroupPosition> position(
            SourceGroup.Position commit, @Nullable SourceRange range, Consumer<Change> changes) {
        long offset = commit.offset();
        // Kafka answers -1 where nothing was committed, so a consumer cannot distinguish it from no commit.
        if (range == null || (offset < 0 && offset != EARLIEST)) {
            changes.accept(range == null ? Change.NO_PARTITION : Change.NEGATIVE);
            return Optional.empty();
        }
        if (commit.lag().equals(OptionalLong.of(0))) {
            offset = range.end();
        } else if (commit.lag().orElse(Long.MAX_VALUE) < range.end() - Math.max(offset, range.start())) {
            changes.accept(Change.REPEATED);
        } else if (offset == EARLIEST) {
            changes.accept(Change.EARLIEST);
            offset = range.start();
        } else if (offset > range.end()) {
            changes.accept(Change.BEYOND_END);
            offset = range.start();
        }
        if (commit.note().getBytes(UTF_8).length > NOTE_BYTES_MAX) {
            changes.accept(Change.LONG_NOTE);
            return Optional.of(GroupPosition.of(offset));
        }
        return Optional.of(new GroupPosition(offset, commit.note()));
    }
}
