package io.weirlog.log;

import io.weirlog.common.Offset;

/// The offsets from `from` up to, but not including, `to`. Never empty.
public record OffsetRange(Offset from, Offset to) {
    public OffsetRange {
        if (!from.isBefore(to)) {
            throw new IllegalArgumentException("the range from " + from + " to " + to + " is empty");
        }
    }

    public static OffsetRange of(long from, long to) {
        return new OffsetRange(new Offset(from), new Offset(to));
    }

    /// The range of one offset.
    public static OffsetRange at(Offset offset) {
        return of(offset.value(), offset.value() + 1);
    }

    @Override
    public String toString() {
        return from.value() + " to " + (to.value() - 1);
    }
}
