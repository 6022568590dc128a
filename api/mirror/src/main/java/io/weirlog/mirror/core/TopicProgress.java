package io.weirlog.mirror.core;

import io.weirlog.common.OffsetGaps;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.DeleteRecordsPartition;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Measures one topic's copy against the source's offsets, for checkpoints and metrics.
final class TopicProgress {
    private static final long LAG_STEP = OffsetGaps.UNIT / 4;

    private final String name;
    private final TopicLanes lanes;
    private Optional<Extent> originalExtent = Optional.empty();
    private Optional<Extent> copyExtent = Optional.empty();
    private OffsetGaps gaps = OffsetGaps.NONE;

    /// The time of the last checkpoint that has included the topic.
    private long checkpointMillis;

    TopicProgress(String name, MirroredTopic stored, MirrorState state, TopicLanes lanes) {
        this.name = name;
        this.lanes = lanes;
        // The ends of an idle topic keep their time, so only the checkpoint shows that it has included them again.
        long includedMillis = state.get(Kind.CHECKPOINT)
                .filter(last -> stored.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING
                        && !last.getStoppedTopicsList().contains(name))
                .map(MirrorCheckpoint::getRecoveryMillis)
                .orElse(0L);
        checkpointMillis = state.get(Kind.ENDS, name)
                .filter(ends -> ends.getTopicId().equals(stored.getTopicId()))
                .map(ends -> Math.max(ends.getMillis(), includedMillis))
                .orElse(0L);
    }

    void surveyed(TopicRules rules) {
        originalExtent = rules.source().extent(name);
        copyExtent = rules.target().extent(name);
        gaps = rules.source().topic(name).map(TopicView::gaps).orElse(OffsetGaps.NONE);
    }

    /// Returns how far the source is ahead, with its gaps. The number is coarse, so that the entry seldom changes.
    Optional<Long> lagOffsets(boolean hasCopy) {
        var own = copyExtent.map(Extent::ends).orElse(List.of());
        return originalExtent
                .filter(_ -> !hasCopy || copyExtent.isPresent())
                .map(original -> IntStream.range(0, original.ends().size())
                                .mapToLong(number ->
                                        original.ends().get(number) - (number < own.size() ? own.get(number) : 0))
                                .reduce(0, Math::max)
                        / LAG_STEP
                        * LAG_STEP);
    }

    /// @param recoveryMillis 0 for a copy that no checkpoint has included
    void includedAt(long recoveryMillis) {
        checkpointMillis = recoveryMillis;
    }

    /// Returns whether the copy has all records and no deleted key of a reading.
    ///
    /// @param sinceMillis when the copy began
    boolean hasReached(
            long reading, TopicView original, Extent extent, long sinceMillis, Time now, List<Effect> effects) {
        int count = extent.ends().size();
        if (lanes.count() < count
                || !IntStream.range(0, count)
                        .allMatch(one ->
                                lanes.partition(one).hasReached(extent.ends().get(one)))) {
            return false;
        }
        // Half of the time allows for the clocks of the source and of earlier processes.
        boolean isOverdue = original.wasCompacted()
                && now.wallMillis() - Math.max(checkpointMillis, sinceMillis)
                        >= Long.parseLong(original.config(TopicConfigs.DELETE_RETENTION_MS)) / 2;
        boolean isWhole = true;
        for (int number = 0; number < count; number++) {
            isWhole &= lanes.partition(number).hasNoDeletedKeys(reading, isOverdue, effects);
        }
        return isWhole;
    }

    /// Returns the partitions whose copies end before this extent.
    IntStream behind(Extent extent) {
        return IntStream.range(0, extent.ends().size())
                .filter(number -> number >= lanes.count()
                        || lanes.partition(number).checked.getCheckedOffset()
                                < extent.ends().get(number));
    }

    /// Returns what a reading with this extent waits for.
    Optional<String> awaited(Extent extent) {
        return behind(extent)
                .mapToObj(number -> "offset " + (extent.ends().get(number) - 1) + " of partition " + number
                        + " of topic " + name + ": the copy lags, or a transaction is open at the source")
                .findFirst()
                .or(() -> Optional.of("the key check of topic " + name)
                        .filter(_ -> lanes.partitions().anyMatch(FollowedPartition::isComparingKeys)));
    }

    /// Returns the deletions that move the copy's starts to those of a checkpoint.
    List<DeleteRecordsPartition> deletions(CopiedTopic topic) {
        var starts = topic.extent().starts();
        return IntStream.range(0, starts.size())
                .filter(number -> starts.get(number) > start(number))
                .mapToObj(number -> CopiedTopic.deletion(topic.copy(), number, starts.get(number)))
                .toList();
    }

    private long start(int number) {
        return copyExtent
                .filter(one -> number < one.starts().size())
                .map(one -> one.starts().get(number))
                .orElse(0L);
    }

    Progress.Offsets offsets(long missed) {
        long total = 0;
        long lag = 0;
        var extent = originalExtent.orElse(new Extent(List.of(), List.of()));
        for (int number = 0; number < extent.ends().size(); number++) {
            long start = extent.starts().get(number);
            long end = extent.ends().get(number);
            long copied =
                    number < lanes.count() ? lanes.partition(number).checked.getCheckedOffset() : 0;
            total += gaps.of(number).between(start, end);
            lag += gaps.of(number).between(Math.max(start, copied), end);
        }
        return new Progress.Offsets(total, lag, missed);
    }
}
