package io.weirlog.log.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.record.BatchFormat;

/// An object as a manifest lists it. It holds the records from `start` up to, not including, `end`.
///
/// @param key the whole key in the store
/// @param sizeBytes including the footer
/// @param latestTimestampMillis −1 if no record has a time, as in a batch's header
public record ArchivedObject(
        String key, Offset start, Offset end, long sizeBytes, int footerBytes, long latestTimestampMillis) {
    /// Returns the entry for records that were lost and given up. It has no object, and readers skip it.
    public static ArchivedObject gap(OffsetRange offsets) {
        return new ArchivedObject("", offsets.from(), offsets.to(), 0, 0, BatchFormat.NO_TIMESTAMP);
    }

    public boolean isGap() {
        return key.isEmpty();
    }

    public OffsetRange offsets() {
        return new OffsetRange(start, end);
    }
}
