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

    public static OffsetRange at(Offset offset) {
        return of(offset.value(), offset.value() + 1);
    }

    public boolean contains(Offset offset) {
        return !offset.isBefore(from) && offset.isBefore(to);
    }

    public boolean overlaps(OffsetRange other) {
        return from.isBefore(other.to) && other.from.isBefore(to);
    }

    public boolean encloses(OffsetRange other) {
        return !other.from.isBefore(from) && !other.to.isAfter(to);
    }

    /// The smallest range that encloses both.
    public OffsetRange span(OffsetRange other) {
        return of(Math.min(from.value(), other.from.value()), Math.max(to.value(), other.to.value()));
    }

    @Override
    public String toString() {
        return from.value() + " to " + (to.value() - 1);
    }
}
