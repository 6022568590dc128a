package io.weirlog.common;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The offsets that failovers have skipped in a topic, so that lags and counts can leave them out (ADR 182).
///
/// ```
/// partition 0   records │ ─────────── size ─────────── │ records
/// partition 1   records          │ ─────────── size ─────────── │ records
///                                                      ▲ boundary
/// ```
///
/// One failover skips equally many offsets in each partition. So the `boundary` lies after all older records, and not
/// after any newer one. Three numbers therefore describe the gaps of any number of partitions.
///
/// @param gaps the oldest first
public record OffsetGaps(List<Gap> gaps) {
    public static final OffsetGaps NONE = new OffsetGaps(List.of());

    /// The size of a gap is a multiple of this. One batch without records takes so many offsets.
    public static final int UNIT = 1 << 30;

    /// Bounds the text. Older gaps count like offsets that compaction has freed.
    private static final int GAPS_MAX = 32;

    private static final Pattern GAP = Pattern.compile("(\\d{1,9})/(\\d{1,18})/(\\d{1,17})");

    /// @param partitions how many the topic had. Those that were added later have no gap
    public record Gap(int partitions, long boundary, long size) {
        /// Returns the smallest gap that leaves the former primary at least half a unit for unknown records.
        ///
        /// @param ends of the partitions before the gap
        /// @param lagOffsets the most by which one of them is known to lag behind the former primary
        public static Gap after(List<Long> ends, long lagOffsets) {
            long first = Collections.min(ends);
            long needed = Math.max(Collections.max(ends) - first, lagOffsets + UNIT / 2);
            long size = (needed / UNIT + 1) * UNIT;
            return new Gap(ends.size(), first + size, size);
        }
    }

    public OffsetGaps {
        gaps = List.copyOf(gaps);
    }

    /// Reads [#text]. Returns empty if the text is invalid.
    public static Optional<OffsetGaps> parse(String text) {
        if (text.isEmpty()) {
            return Optional.of(NONE);
        }
        var gaps = new ArrayList<Gap>();
        for (var one : text.split(",", -1)) {
            var parts = GAP.matcher(one);
            if (!parts.matches() || gaps.size() == GAPS_MAX) {
                return Optional.empty();
            }
            gaps.add(new Gap(
                    Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))));
        }
        return Optional.of(new OffsetGaps(gaps));
    }

    /// Returns `PARTITIONS/BOUNDARY/SIZE` for each gap, separated by commas.
    public String text() {
        return gaps.stream()
                .map(gap -> gap.partitions() + "/" + gap.boundary() + "/" + gap.size())
                .collect(Collectors.joining(","));
    }

    /// Leaves out the gaps that logs with this end do not have, such as a copy that has lagged.
    public OffsetGaps before(long end) {
        return new OffsetGaps(gaps.stream().filter(gap -> gap.boundary() <= end).toList());
    }

    public OffsetGaps with(Gap newest) {
        var all = new ArrayList<>(gaps);
        all.add(newest);
        return new OffsetGaps(all.subList(Math.max(0, all.size() - GAPS_MAX), all.size()));
    }

    /// Returns the gaps of one partition, with which the methods below count.
    public OffsetGaps of(int partition) {
        return gaps.isEmpty()
                ? this
                : new OffsetGaps(gaps.stream()
                        .filter(gap -> partition < gap.partitions())
                        .toList());
    }

    /// Counts the offsets from `from` to before `to` that lie in no gap; 0 if the range is empty. If `from` lies inside
    /// a gap, the count is too low by its distance from the gap's beginning.
    public long between(long from, long to) {
        return Math.max(0, to - from) - skipped(from, to);
    }

    /// Counts the other offsets of the range.
    public long skipped(long from, long to) {
        if (!mayInclude(to - from)) {
            return 0;
        }
        long skipped = 0;
        for (var gap : gaps) {
            skipped += from < gap.boundary() && gap.boundary() <= to ? gap.size() : 0;
        }
        return Math.min(skipped, to - from);
    }

    /// Whether so many consecutive offsets can include a gap. A log that was restored to a time before its failover has
    /// records where the gap was, and its shorter ranges still count in full.
    public static boolean mayInclude(long offsets) {
        return offsets >= UNIT / 2;
    }
}
