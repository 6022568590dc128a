package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads a log's segments and indexes from the disk and validates them, one small step at a time (L3). One thread at a
/// time may use it, concurrently with the owner.
///
/// It opens each file by name for each read and retains no segment, so it delays no deletion or truncation, however
/// slowly it runs. A read may therefore meet another segment's file, or none. But the log marks or drops a segment
/// before it changes the segment's files. So a finding counts only if the segment is still in the log after the read.
public final class LogScrub {
    /// The size of one read. A multiple of the block sizes of file systems, which uncached reads need.
    static final int CHUNK_BYTES = 1 << 20;
    /// Compaction may replace a segment faster than it is read.
    private static final int ATTEMPTS_MAX = 3;

    private final LogContext context;
    private final LogState state;
    private final long endOffset;
    private long position;
    private int attempts;
    private @Nullable SegmentScrub current;

    /// The result of one step.
    ///
    /// @param reads the number of disk reads
    /// @param endsSegment whether a segment is finished, sound or not
    public record Step(int reads, long bytes, boolean endsSegment, Optional<ScrubFinding> finding) {}

    LogScrub(LogContext context, LogState state, Offset from, Offset to) {
        this.context = context;
        this.state = state;
        this.position = from.value();
        this.endOffset = to.value();
    }

    /// Memory for [#step], outside the heap. Scrubs on one thread can share it.
    public static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect(2 * CHUNK_BYTES - 1).alignedSlice(CHUNK_BYTES);
    }

    /// The segments before this offset are finished.
    public Offset position() {
        return new Offset(position);
    }

    public boolean isLogClosed() {
        return state.isClosed();
    }

    /// Whether all segments are finished, or the log is closed.
    public boolean isDone() {
        var view = state.view();
        var next = Math.max(position, view.segment(0).baseOffset());
        return state.isClosed() || next >= Math.min(endOffset, view.logEndOffset());
    }

    /// Validates the next mebibyte of batches. The first step in a segment also reads its indexes.
    ///
    /// @throws IOException if no more files can be opened or the thread is interrupted; the step can be repeated
    public Step step(ByteBuffer buffer) throws IOException {
        var view = state.view();
        var scrub = current != null ? current : new SegmentScrub(context, view, view.segmentIndexOf(position));
        current = scrub;
        // An uncached read would hold up the appends to a busy segment, whose pages are in the cache anyway.
        var isBusy = scrub.growthBytes(view) > CHUNK_BYTES;
        var reads = new ScrubReads(context.storage(), buffer, isBusy);
        var finding = advance(scrub, reads);
        if (!isInLog(scrub.segment())) {
            current = null;
            if (++attempts == ATTEMPTS_MAX) {
                moveBehind(scrub);
            }
            return new Step(reads.count(), reads.bytes(), false, Optional.empty());
        }
        var endsSegment = finding.isPresent() || scrub.isDone();
        if (endsSegment) {
            moveBehind(scrub);
        }
        return new Step(reads.count(), reads.bytes(), endsSegment, finding);
    }

    private Optional<ScrubFinding> advance(SegmentScrub scrub, ScrubReads reads) throws IOException {
        try {
            scrub.advance(reads);
            return scrub.isDone() && isInLog(scrub.segment()) ? scrub.rejectWrongIndexes() : Optional.empty();
        } catch (DamagedLogException e) {
            return Optional.of(scrub.finding(ScrubFinding.Kind.BATCHES, String.valueOf(e.getMessage())));
        }
    }

    private boolean isInLog(Segment segment) {
        var view = state.view();
        return !state.isClosed()
                && !segment.isLeaving()
                && view.segment(view.segmentIndexOf(segment.baseOffset())).equals(segment);
    }

    private void moveBehind(SegmentScrub scrub) {
        position = Math.max(position, scrub.endOffset());
        attempts = 0;
        current = null;
    }
}
