package io.weirlog.log;

import io.weirlog.common.Bisection;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.OffsetGaps;
import java.util.Arrays;
import java.util.OptionalLong;

/// An immutable snapshot of a log. The owner publishes a new one after each change, and any thread may read it.
final class LogView {
    private final Segment[] segments;
    private final long logStartOffset;
    private final long logEndOffset;
    private final int activeBytes;
    private final long completedBytes;
    private final EpochHistory epochs;
    private final OptionalLong firstOpenTransaction;
    private final Place latest;

    /// The base offset and file position of a batch in the active segment.
    record Place(long baseOffset, int position) {}

    private LogView(
            Segment[] segments,
            long logStartOffset,
            long logEndOffset,
            int activeBytes,
            long completedBytes,
            EpochHistory epochs,
            OptionalLong firstOpenTransaction) {
        this(
                segments,
                logStartOffset,
                logEndOffset,
                activeBytes,
                completedBytes,
                epochs,
                firstOpenTransaction,
                new Place(logEndOffset, activeBytes));
    }

    private LogView(
            Segment[] segments,
            long logStartOffset,
            long logEndOffset,
            int activeBytes,
            long completedBytes,
            EpochHistory epochs,
            OptionalLong firstOpenTransaction,
            Place latest) {
        this.segments = segments;
        this.logStartOffset = logStartOffset;
        this.logEndOffset = logEndOffset;
        this.activeBytes = activeBytes;
        this.completedBytes = completedBytes;
        this.epochs = epochs;
        this.firstOpenTransaction = firstOpenTransaction;
        this.latest = latest;
    }

    /// @param segments at least one, of which the last is the active one
    static LogView of(Segment[] segments, long logEndOffset, int activeBytes, EpochHistory epochs) {
        var completedBytes = 0L;
        for (var i = 0; i < segments.length - 1; i++) {
            completedBytes += segments[i].completedBytes();
        }
        return new LogView(
                segments,
                segments[0].baseOffset(),
                logEndOffset,
                activeBytes,
                completedBytes,
                epochs,
                OptionalLong.empty());
    }

    /// @param baseOffset the first new batch's base offset, which exceeds the previous end if the leader's log has
    ///     a gap
    LogView appended(long baseOffset, long newLogEndOffset, int newActiveBytes, OptionalLong newFirstOpenTransaction) {
        return new LogView(
                segments,
                logStartOffset,
                newLogEndOffset,
                newActiveBytes,
                completedBytes,
                epochs,
                newFirstOpenTransaction,
                new Place(baseOffset, activeBytes));
    }

    LogView withFirstOpenTransaction(OptionalLong newFirstOpenTransaction) {
        return new LogView(
                segments, logStartOffset, logEndOffset, activeBytes, completedBytes, epochs, newFirstOpenTransaction);
    }

    LogView withEpochs(EpochHistory newEpochs) {
        return new LogView(
                segments, logStartOffset, logEndOffset, activeBytes, completedBytes, newEpochs, firstOpenTransaction);
    }

    LogView rolled(Segment newActive) {
        var longer = Arrays.copyOf(segments, segments.length + 1);
        longer[segments.length] = newActive;
        return new LogView(
                longer, logStartOffset, logEndOffset, 0, completedBytes + activeBytes, epochs, firstOpenTransaction);
    }

    /// Returns a view that starts at an offset, without the oldest segments.
    LogView startingAt(long newLogStartOffset, int goneSegments) {
        var newCompletedBytes = completedBytes;
        for (var i = 0; i < goneSegments; i++) {
            newCompletedBytes -= segments[i].completedBytes();
        }
        var shorter = Arrays.copyOfRange(segments, goneSegments, segments.length);
        return new LogView(
                shorter, newLogStartOffset, logEndOffset, activeBytes, newCompletedBytes, epochs, firstOpenTransaction);
    }

    /// Returns a view with a complete segment inserted at the front.
    LogView prepended(Segment first, long newLogStartOffset) {
        var longer = new Segment[segments.length + 1];
        longer[0] = first;
        System.arraycopy(segments, 0, longer, 1, segments.length);
        return new LogView(
                longer,
                newLogStartOffset,
                logEndOffset,
                activeBytes,
                completedBytes + first.completedBytes(),
                epochs,
                firstOpenTransaction);
    }

    /// Returns a view in which one segment replaces `count` completed ones. The log end does not change.
    LogView replaced(int from, int count, Segment by) {
        var shorter = new Segment[segments.length - count + 1];
        System.arraycopy(segments, 0, shorter, 0, from);
        shorter[from] = by;
        System.arraycopy(segments, from + count, shorter, from + 1, segments.length - from - count);
        var newCompletedBytes = completedBytes + by.completedBytes();
        for (var i = from; i < from + count; i++) {
            newCompletedBytes -= segments[i].completedBytes();
        }
        return new LogView(
                shorter, logStartOffset, logEndOffset, activeBytes, newCompletedBytes, epochs, firstOpenTransaction);
    }

    /// Returns a view truncated at a position in one segment, which becomes the active segment.
    LogView cutTo(
            int segmentIndex,
            Segment newActive,
            long newLogEndOffset,
            int newActiveBytes,
            OptionalLong newFirstOpenTransaction) {
        var shorter = Arrays.copyOf(segments, segmentIndex + 1);
        shorter[segmentIndex] = newActive;
        var newCompletedBytes = completedBytes;
        for (var i = segmentIndex; i < segments.length - 1; i++) {
            newCompletedBytes -= segments[i].completedBytes();
        }
        var newLogStartOffset = Math.min(logStartOffset, newLogEndOffset);
        return new LogView(
                shorter,
                newLogStartOffset,
                newLogEndOffset,
                newActiveBytes,
                newCompletedBytes,
                epochs,
                newFirstOpenTransaction);
    }

    int segmentCount() {
        return segments.length;
    }

    Segment segment(int index) {
        return segments[index];
    }

    Segment active() {
        return segments[segments.length - 1];
    }

    /// Which segment an offset of this log is in, or would be.
    int segmentIndexOf(long offset) {
        return Bisection.first(1, segments.length, i -> segments[i].baseOffset() > offset) - 1;
    }

    /// Returns the file position after a segment's last batch in this view.
    int endPosition(int segmentIndex) {
        return segmentIndex == segments.length - 1 ? activeBytes : segments[segmentIndex].completedBytes();
    }

    /// The offset at which a segment ends, as far as this view goes.
    long endOffset(int segmentIndex) {
        return segmentIndex == segments.length - 1 ? logEndOffset : segments[segmentIndex + 1].baseOffset();
    }

    long logStartOffset() {
        return logStartOffset;
    }

    long logEndOffset() {
        return logEndOffset;
    }

    int activeBytes() {
        return activeBytes;
    }

    /// Returns the start of the last write, a shortcut for caught-up readers; the log end if it is unknown.
    Place latest() {
        return latest;
    }

    long sizeBytes() {
        return completedBytes + activeBytes;
    }

    /// See [PartitionLog#bytesFrom].
    long bytesFrom(long offset, OffsetGaps gaps) {
        var bytes = 0L;
        for (var i = segments.length - 1; i >= 0 && endOffset(i) > offset; i--) {
            var base = segments[i].baseOffset();
            var share = offset <= base
                    ? 1
                    : (double) gaps.between(offset, endOffset(i)) / Math.max(1, gaps.between(base, endOffset(i)));
            bytes += (long) Math.ceil(Math.min(1, share) * endPosition(i));
        }
        return bytes;
    }

    EpochHistory epochs() {
        return epochs;
    }

    /// Returns the high watermark or the start of the first open transaction, whichever is lower (P3).
    long lastStableOffset(long highWatermark) {
        // A transaction may have begun before the log's start once records were deleted by request.
        return Math.min(highWatermark, Math.max(logStartOffset, firstOpenTransaction.orElse(highWatermark)));
    }

    OptionalLong firstOpenTransaction() {
        return firstOpenTransaction;
    }

    EpochEnd endOfEpoch(LeaderEpoch epoch) {
        return epochs.endOf(epoch, new Offset(logEndOffset));
    }
}
