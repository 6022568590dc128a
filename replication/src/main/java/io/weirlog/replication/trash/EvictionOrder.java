package io.weirlog.replication.trash;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Ranks the items of the trash for one eviction, by how much a user would miss them (ADR 106).
final class EvictionOrder {
    /// No person deletes a partition's records this often in `trash.keep.ms`.
    private static final int STEADY_PURGES_MIN = 10;

    /// The lowest rank leaves first.
    enum Rank {
        /// Finished jobs, and copies of records that the archive still serves. Their eviction is not reported.
        ROUTINE,
        REPARTITION,
        /// The logs of a topic that has no records here. It may have some elsewhere, and a restore then needs these
        /// logs to prove that it is complete.
        EMPTY,
        /// The records of a partition from which a program deletes steadily.
        PURGED,
        MISTAKE,
        BEING_RESTORED
    }

    private final Trash trash;
    private final TrashPolicy policy;
    private final Set<TopicId> withRecords;
    private final Map<TopicPartition, Deletions> deletions = new HashMap<>();

    private record Deletions(List<TrashItem.Range> all, List<TrashItem.Range> unexpected, boolean areSteady) {}

    EvictionOrder(Trash trash) {
        this.trash = trash;
        policy = trash.policy();
        withRecords = trash.online().stream()
                .flatMap(folder -> folder.all().stream())
                .filter(item -> TrashFolder.bytesOf(item) > 0)
                .map(item -> item.id().topicId())
                .collect(Collectors.toSet());
    }

    Rank of(TrashItem item) {
        var topic = item.id().topicId();
        if (policy.restored().contains(topic)) {
            return Rank.BEING_RESTORED;
        }
        return switch (item) {
            case TrashItem.Range range -> range.cause().isRoutine() ? Rank.ROUTINE : ofDeleted(item);
            case TrashItem.Segment segment
            when !segment.isInLog() -> isNeedless(segment) ? Rank.ROUTINE : ofDeleted(item);
            case TrashItem.Segment _, TrashItem.Log _ ->
                isRepartition(item) ? Rank.REPARTITION : withRecords.contains(topic) ? Rank.MISTAKE : Rank.EMPTY;
        };
    }

    private boolean isRepartition(TrashItem item) {
        return policy.topic(item.id().topicId()).isRepartition();
    }

    private Rank ofDeleted(TrashItem item) {
        if (isRepartition(item)) {
            return Rank.REPARTITION;
        }
        return deletions(item.id()).areSteady() ? Rank.PURGED : Rank.MISTAKE;
    }

    private boolean isNeedless(TrashItem.Segment segment) {
        var from = segment.batches().baseOffset();
        var to = segment.batches().endOffset();
        var deletions = deletions(segment.id());
        // A segment outside all ranges has the markers of an earlier one.
        if (deletions.all().stream().noneMatch(range -> range.overlaps(from, to))) {
            return deletions.unexpected().stream().noneMatch(range -> range.start() < from);
        }
        return deletions.unexpected().stream().noneMatch(range -> range.overlaps(from, to))
                || policy.archived(segment.id())
                        .filter(head ->
                                head.start().value() <= from && to <= head.end().value())
                        .isPresent();
    }

    private Deletions deletions(TopicPartition id) {
        return deletions.computeIfAbsent(id, _ -> {
            var all = trash.items(id).ranges();
            var ranges =
                    all.stream().filter(range -> !range.cause().isRoutine()).toList();
            var purges =
                    ranges.stream().mapToLong(range -> range.cause().purges()).sum();
            return new Deletions(all, ranges, purges >= STEADY_PURGES_MIN);
        });
    }
}
