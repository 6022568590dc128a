package io.weirlog.log;

import io.weirlog.common.Offset;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The offsets that a log does not serve, because a verification found their batches damaged (L3). They are kept in
/// memory only. Thread-safe: the lock orders a verification's marks with the owner's truncations.
final class DamageMarks {
    /// The damaged ranges in ascending order.
    private volatile List<OffsetRange> ranges = List.of();

    private volatile int truncations;

    List<OffsetRange> ranges() {
        return ranges;
    }

    /// Returns the number of truncations. After a truncation, the same offsets may hold different batches.
    int truncations() {
        return truncations;
    }

    /// Replaces the marks within a range, unless the log was truncated since they were found.
    synchronized void replace(OffsetRange within, List<OffsetRange> found, int truncationsBefore) {
        if (truncations == truncationsBefore) {
            ranges = Stream.concat(ranges.stream().filter(mark -> !mark.overlaps(within)), found.stream())
                    .sorted(Comparator.comparing(OffsetRange::from))
                    .toList();
        }
    }

    /// Removes the marks from `end` on, after the log was truncated there.
    synchronized void cutTo(Offset end) {
        truncations = truncations + 1;
        ranges = ranges.stream()
                .filter(mark -> mark.from().isBefore(end))
                .map(mark -> mark.to().isAfter(end) ? new OffsetRange(mark.from(), end) : mark)
                .toList();
    }

    /// Returns the offset at which a read must stop to avoid marked damage.
    ///
    /// @param marks taken before the view, because a repair replaces the segment first and its marks second
    /// @throws CorruptLogException if the offset itself is marked
    static long limit(List<OffsetRange> marks, LogView view, long from, long upTo) throws CorruptLogException {
        for (var mark : marks) {
            if (from < upTo && from < mark.to().value()) {
                if (from >= mark.from().value()) {
                    throw new CorruptLogException(
                            view.segment(view.segmentIndexOf(from)).file(), mark);
                }
                return Math.min(upTo, mark.from().value());
            }
        }
        return upTo;
    }
}
