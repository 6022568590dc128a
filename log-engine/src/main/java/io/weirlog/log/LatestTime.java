package io.weirlog.log;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordReader;
import java.io.IOException;

/// The latest time of the records that a view of a log has before some offset. A completed segment's last index entry
/// tells it; only where the log begins or where the offset is are headers walked over.
final class LatestTime {
    /// No record has a time.
    static final long NONE = BatchFormat.NO_TIMESTAMP;

    private final LogView view;
    private final long upTo;
    private final int decompressedBytesMax;

    LatestTime(LogView view, long upTo, int decompressedBytesMax) {
        this.view = view;
        this.upTo = upTo;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /// @param index of a segment that is held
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

    /// Of a batch that has records before the log's start.
    private long ofRecords(HeaderCursor headers) throws IOException {
        var latest = NONE;
        try {
            var records = RecordReader.open(headers.readBatch(), decompressedBytesMax);
            while (records.next()) {
                if (records.offset() >= view.logStartOffset()) {
                    latest = Math.max(latest, records.timestampMillis());
                }
            }
            return latest;
        } catch (MalformedBatchException e) {
            throw headers.corrupt(e);
        }
    }
}
