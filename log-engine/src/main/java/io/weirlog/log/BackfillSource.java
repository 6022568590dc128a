package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;
import java.util.List;

/// The archived records before a log. A call may fail until a download has ended, and is then repeated.
public interface BackfillSource {
    /// @param slice the receiver closes it. An empty one names the end of a gap
    /// @param aborted the aborted transactions that touch the slice
    record Read(LogSlice slice, List<AbortedTransaction> aborted) {}

    /// Some whole batches, or a gap without bytes.
    ///
    /// @param latestTimestampMillis −1 if no record has a time
    record Extent(Offset start, Offset end, int sizeBytes, long latestTimestampMillis) {}

    Read read(Offset from, int maxBytes, Offset upTo) throws IOException;

    Extent extentAt(Offset offset) throws IOException;

    /// Returns the epoch that wrote an offset, and its end. An end at or after `upTo` may be too early.
    EpochEnd epochOf(Offset offset, Offset upTo) throws IOException;
}
