package io.weirlog.log;

import io.weirlog.common.Offset;

public sealed interface CleaningResult {
    /// The log is clean up to an offset.
    ///
    /// @param bytesRead the bytes read in both passes
    /// @param segmentsBefore the number of input segments
    /// @param segmentsAfter the number of output segments
    record Cleaned(
            Offset firstDirtyOffset,
            long bytesRead,
            long bytesWritten,
            long recordsRead,
            long recordsKept,
            int segmentsBefore,
            int segmentsAfter)
            implements CleaningResult {}

    /// There is nothing that may be cleaned.
    record NothingToClean() implements CleaningResult {}

    /// The log was truncated, or lost segments to retention, while it was cleaned. It is to be tried again.
    record Overtaken() implements CleaningResult {}
}
