package io.weirlog.server.trash;

import com.google.common.collect.Iterators;
import io.weirlog.common.OffsetGaps;
import io.weirlog.coordinator.queue.message.LostJobs;
import io.weirlog.coordinator.queue.message.LostJobs.Range;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.QueueLossRecord;
import io.weirlog.v1.ConsumedRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The offsets of one partition of a restored topic. It decides where a queue begins, and counts what a reader skips
/// or repeats. The counts include offsets without a record, such as transaction markers. Pure.
///
/// @param gaps the offsets that the trash lacks, disjoint
/// @param skipped those of failovers, which no count includes
public record RestoredOffsets(long start, long end, List<TrashedPartition.Gap> gaps, OffsetGaps skipped) {
    public RestoredOffsets(long start, long end, List<TrashedPartition.Gap> gaps) {
        this(start, end, gaps, OffsetGaps.NONE);
    }

    /// @param firstOffset `retention.queue` deletes nothing while the partition has records before it
    /// @param repeated the finished jobs from `offset` on
    /// @param missing the unfinished jobs that the restored topic lacks
    public record QueueStart(long offset, long firstOffset, long repeated, long missing) {}

    /// The offsets from `start` to before `end`, which may be none.
    public record Span(long start, long end) {
        /// Narrows the span to its first and last record that the other log lacks. Both streams ascend.
        public Span unknownTo(Stream<ConsumedRecord> records, Stream<ConsumedRecord> others) {
            var known = Iterators.peekingIterator(others.iterator());
            var unknown = records.filter(record -> record.getOffset() >= start)
                    .takeWhile(record -> record.getOffset() < end)
                    .filter(record -> {
                        while (known.hasNext() && known.peek().getOffset() < record.getOffset()) {
                            known.next();
                        }
                        return !known.hasNext() || !known.peek().equals(record);
                    })
                    .mapToLong(ConsumedRecord::getOffset)
                    .summaryStatistics();
            return unknown.getCount() == 0 ? new Span(0, 0) : new Span(unknown.getMin(), unknown.getMax() + 1);
        }
    }

    public long clamp(long offset) {
        return Math.clamp(offset, start, end);
    }

    /// Returns how many of the offsets from `from` to before `to` are restored.
    public long present(long from, long to) {
        long first = clamp(from);
        long last = Math.max(first, clamp(to));
        long inGaps = gaps.stream()
                .mapToLong(gap -> skipped.between(Math.max(first, gap.start()), Math.min(last, gap.end())))
                .sum();
        return Math.max(0, skipped.between(first, last) - inGaps);
    }

    /// Returns how many of these offsets are not restored, although they lie before the end.
    public long missing(long from, long to) {
        return Math.max(0, skipped.between(from, Math.min(to, end)) - present(from, to));
    }

    /// A queue has one position, and runs all jobs from there on. So it begins at its oldest unfinished job, and
    /// repeats the finished ones that follow.
    ///
    /// @param now the queue's position in the source, if it still has one
    /// @param unknown the queue has got all jobs outside of these offsets from an earlier copy
    public QueueStart queueStart(
            Optional<CheckpointPosition> now, QueueLossRecord loss, Span unknown, boolean isDeleted) {
        var unfinished = unfinished(now, loss);
        var ranges = unfinished.stream()
                .filter(range -> Math.max(range.from(), unknown.start()) < Math.min(range.to(), unknown.end()))
                .map(range -> new Range(Math.max(range.from(), unknown.start()), Math.min(range.to(), unknown.end())))
                .toList();
        long offset = ranges.isEmpty() ? end : clamp(ranges.getFirst().from());
        // A second topic is not meant to have the jobs that were deleted before its own.
        long missing = unfinished.stream()
                .filter(range -> range.to() > start)
                .mapToLong(range -> missing(isDeleted ? range.from() : clamp(range.from()), range.to()))
                .sum();
        long began = now.filter(_ -> loss.getRangesCount() == 0)
                .map(CheckpointPosition::getFirstOffset)
                .orElse(loss.getFirstOffset());
        return new QueueStart(offset, began, finishedFrom(offset, ranges), missing);
    }

    /// Returns ascending ranges that are apart. Without any knowledge, all jobs count as unfinished.
    private static List<Range> unfinished(Optional<CheckpointPosition> now, QueueLossRecord loss) {
        var lost = loss.getRangesList().stream()
                .map(range -> new Range(range.getFromOffset(), range.getToOffset()))
                .toList();
        if (now.isEmpty() && !lost.isEmpty()) {
            return lost;
        }
        return LostJobs.joined(
                lost, new Range(now.map(CheckpointPosition::getOffset).orElse(0L), Long.MAX_VALUE));
    }

    private long finishedFrom(long offset, List<Range> unfinished) {
        return present(offset, end)
                - unfinished.stream()
                        .mapToLong(range -> present(Math.max(offset, range.from()), range.to()))
                        .sum();
    }
}
