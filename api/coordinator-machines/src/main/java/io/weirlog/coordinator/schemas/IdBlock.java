package io.weirlog.coordinator.schemas;

import io.weirlog.common.Invariant;
import java.util.OptionalLong;

/// The ids that the metadata have reserved for this machine. They are lost with it, so its successor repeats none of
/// them, whatever the log has lost (S5).
public final class IdBlock {
    public static final int IDS = 100;

    private static final long IDS_END = Integer.MAX_VALUE + 1L;

    private final SchemaStore store;
    private long first;
    private long end;

    /// The highest id that a request has needed.
    private long needed;

    IdBlock(SchemaStore store) {
        this.store = store;
    }

    /// Returns the lowest id of the next block, if this one is half used or lacks an imported id.
    public OptionalLong wanted() {
        long from = Math.max(next(), needed);
        return end < IDS_END && end - from < IDS / 2 ? OptionalLong.of(Math.max(end, from)) : OptionalLong.empty();
    }

    /// Takes the ids from `from` to before `to`, which lie beyond all earlier blocks.
    public void add(long from, long to) {
        Invariant.check(from >= end && to >= from, "S5: the ids from %s to %s follow those up to %s", from, to, end);
        first = from == end ? first : from;
        end = to;
    }

    long next() {
        return Math.max(first, store.nextId());
    }

    /// Returns whether the metadata know the id as taken. If not, the next block will reach it.
    public boolean covers(int id) {
        needed = Math.max(needed, id);
        return id < end;
    }
}
