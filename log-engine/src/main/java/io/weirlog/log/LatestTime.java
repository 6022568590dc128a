package io.weirlog.log;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordReader;
import java.io.IOException;

/// Finds the largest record timestamp before an offset. A completed segment has it in its last time index entry. Batch
/// headers are scanned in the segments that hold the log start or the offset.
final class LatestTime {
    /// No record has a time.
    static final long NONE = BatchFormat.NO_TIMESTAMP;

    private final LogView view;
    private final long upTo;
    private final LeasedUnpacking unpacking;

    LatestTime(LogView view, long upTo, LeasedUnpacking unpacking) {
        this.view = view;
        this.upTo = upTo;
        this.unpacking = unpacking;
    }

    /// @param index the index of a segment that the caller has retained
    /// @return in milliseconds, or [#NONE]
    long ofSegment(int index) throws IOException {
        var lookup = SegmentLookup.in(view, index);
        if (view.segment(index).baseOffset() < view.logStartOffset()) {
            return walk(lookup.walkFrom(view.logStartOffset()));
        }
        return index < view.segmentCount() - 1 && view.endOffset(index) <= upTo
                ? lookup.latestTimestampMillis().orElse(NONE)
                : walk(lookup.before(upTo).walkFromTime(Long.MAX_VALUE));
    }

    private long walk(HeaderCursor walk) throws IOException {
        var latest = NONE;
        try (var headers = walk) {
            while (headers.next() && headers.header().baseOffset() < upTo) {
                headers.validateCrc();
                var header = headers.header();
                if (header.lastOffset() >= view.logStartOffset() && header.maxTimestamp() > latest) {
                    latest = header.baseOffset() < view.logStartOffset()
                            ? Math.max(latest, ofRecords(headers))
                            : header.maxTimestamp();
                }
            }
        }
        return latest;
    }

    /// Returns the largest timestamp in a batch that spans the log start, ignoring the records before the start.
    private long ofRecords(HeaderCursor headers) throws IOException {
        try {
            return unpacking.read(headers.header(), bytesMax -> {
                var latest = NONE;
                var records = RecordReader.open(headers.readBatch(), bytesMax);
                while (records.next()) {
                    if (records.offset() >= view.logStartOffset()) {
                        latest = Math.max(latest, records.timestampMillis());
                    }
                }
                return latest;
            });
        } catch (MalformedBatchException e) {
            throw headers.corrupt(e);
        }
    }
}
