package io.weirlog.log;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

/// The parts of a segment's file that may have come from the disk, and that no read has validated since. Thread-safe.
final class UnvalidatedBytes {
    /// More ranges merge into one, so some bytes are validated twice.
    static final int RANGES_MAX = 64;

    private final RangeSet<Long> ranges = TreeRangeSet.create();

    /// Whether there are ranges. Readers of a file that has stayed in the page cache skip the lock.
    private volatile boolean any;

    synchronized void add(long from, long to) {
        if (from < to) {
            ranges.add(Range.closedOpen(from, to));
            changed();
        }
    }

    synchronized void remove(long from, long to) {
        ranges.remove(Range.closedOpen(from, to));
        changed();
    }

    private void changed() {
        if (ranges.asRanges().size() > RANGES_MAX) {
            ranges.add(ranges.span());
        }
        any = !ranges.isEmpty();
    }

    boolean overlaps(long from, long to) {
        if (!any) {
            return false;
        }
        synchronized (this) {
            return ranges.intersects(Range.closedOpen(from, to));
        }
    }
}
