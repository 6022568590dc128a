package io.weirlog.log;

import io.weirlog.common.Offset;

public sealed interface ReadResult {
    /// Whole batches, starting with the one that holds the requested offset. The caller must close the slice.
    record Slice(LogSlice slice) implements ReadResult {}

    /// The log has no such offset: it goes from `start` up to, not including, `end`.
    record OutOfRange(Offset start, Offset end) implements ReadResult {}
}
