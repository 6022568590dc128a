package io.weirlog.server.trash;

import io.weirlog.coordinator.queue.message.LostJobs;
import io.weirlog.coordinator.queue.message.LostJobs.Range;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.QueueLossRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The offsets of one partition of a restored topic. It decides where a queue begins, and counts what a reader skips
/// or repeats. The counts include offsets without a record, such as transaction markers. Pure.
///
/// @param gaps the offsets that the trash lacks, disjoint
public record RestoredOffsets(long start, long end, List<TrashedPartition.Gap> gaps) {
    /// @param firstOffset `retention.queue` deletes nothing while the partition has records before it
    /// @param skipped the restored jobs before `offset` that were deleted unfinished
    /// @param repeated the finished jobs from `offset` on
    /// @param missing the unfinished jobs that the restored topic lacks
    public record QueueStart(long offset, long firstOffset, long skipped, long repeated, long missing) {}

    /// The offsets from `start` to before `end`, which may be none.
    public record Span(long start, long end) {
        static final Span NONE = new Span(0, 0);

        Span joined(Span other) {
            return new Span(Math.min(start, other.start), Math.max(end, other.end));
        }
    }

    boolean isWithin(Span span) {
        return present(span.start(), span.end()) == present(start, end);
    }

    public long clamp(long offset) {
        return Math.clamp(offset, start, end);
    }

    /// Returns how many of the offsets from `from` to before `to` are restored.
    public long present(long from, long to) {
        long first = clamp(from);
        long last = Math.max(first, clamp(to));
        long inGaps = gaps.stream()
                .mapToLong(gap -> Math.max(0, Math.min(last, gap.end()) - Math.max(first, gap.start())))
                .sum();
        return last - first - inGaps;
    }

    /// Returns how many of these offsets are not restored, although they lie before the end.
    public long missing(long from, long to) {
        return Math.max(0, Math.min(to, end) - from) - present(from, to);
    }

    /// A queue has one position, and runs all jobs from there on. In a deleted topic it goes back to jobs that were
    /// deleted earlier only if it repeats no finished job on its way. A second topic exists only for such jobs, so
    /// there it begins at the oldest, unless that would repeat the jobs of an earlier copy.
    ///
    /// @param now the queue's position in the source, if it still has one
    /// @param taken the queue has got these jobs from an earlier copy
    public QueueStart queueStart(
            Optional<CheckpointPosition> now, QueueLossRecord loss, Span taken, boolean isDeleted) {
        var ranges = unfinished(now, loss).stream()
                .flatMap(range -> Stream.of(
                        new Span(range.from(), Math.min(range.to(), taken.start())),
                        new Span(Math.max(range.from(), taken.end()), range.to())))
                .filter(part -> part.end() > Math.max(start, part.start()))
                .map(part -> new Range(part.start(), part.end()))
                .toList();
        long offset = ranges.stream()
                .map(Range::from)
                .filter(from -> (!isDeleted && from >= taken.end()) || finishedFrom(from, ranges) == 0)
                .findFirst()
                .orElse(end);
        long skipped = 0;
        long missing = 0;
        for (var range : ranges) {
            skipped += present(range.from(), Math.min(range.to(), offset));
            missing += missing(isDeleted ? range.from() : clamp(range.from()), range.to());
        }
        long began = now.filter(_ -> loss.getRangesCount() == 0)
                .map(CheckpointPosition::getFirstOffset)
                .orElse(loss.getFirstOffset());
        // Jobs that an earlier copy has skipped are not finished, so `retention.queue` must not delete them here.
        boolean skips = skipped > 0
                || (!taken.equals(Span.NONE)
                        && queueStart(now, loss, Span.NONE, isDeleted).skipped() > 0);
        return new QueueStart(
                clamp(offset), skips ? clamp(offset) : began, skipped, finishedFrom(offset, ranges), missing);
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
