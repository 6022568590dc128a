package io.weirlog.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the segments of a range in steps, and marks their damaged offsets as soon as it finds them.
public final class LogVerification implements AutoCloseable {
    /// Further holes of a segment are joined to its last one.
    private static final int HOLES_MAX = 64;

    private final LogContext context;
    private final LogState state;
    private final RepairTarget target;
    private final long to;
    private long from;
    private @Nullable Walk walk;

    private record Walk(
            Segment retained, OffsetRange offsets, SalvageCursor cursor, List<OffsetRange> holes, int truncations) {}

    LogVerification(LogContext context, LogState state, RepairTarget target, OffsetRange range) {
        this.context = context;
        this.state = state;
        this.target = target;
        this.from = range.from().value();
        this.to = range.to().value();
    }

    public boolean isDone() {
        return from >= to;
    }

    /// Reads about `bytesMax` bytes, within one segment.
    ///
    /// @return how many it has read
    public long step(int bytesMax) throws IOException {
        state.checkOpen();
        var current = walk;
        if (current == null) {
            current = beginSegment();
        }
        var bytes = 0L;
        while (current != null && bytes < bytesMax) {
            if (!current.cursor().next()) {
                state.marks().replace(current.offsets(), current.holes(), current.truncations());
                // A truncation invalidates the findings, so the segment is then read again.
                if (state.marks().truncations() == current.truncations()) {
                    from = current.offsets().to().value();
                }
                close();
                break;
            }
            bytes += current.cursor().sizeBytes();
            var hole = current.cursor().hole();
            if (hole.isPresent()) {
                found(current, hole.get());
            }
        }
        return bytes;
    }

    private void found(Walk current, OffsetRange hole) {
        var holes = current.holes();
        var joins = holes.size() == HOLES_MAX
                || (!holes.isEmpty() && holes.getLast().to().equals(hole.from()));
        holes.add(joins ? holes.removeLast().span(hole) : hole);
        state.marks().replace(new OffsetRange(current.offsets().from(), hole.to()), holes, current.truncations());
    }

    /// Null if nothing is left, or the segment has just been replaced: the next step finds its successor.
    private @Nullable Walk beginSegment() {
        var truncations = state.marks().truncations();
        var view = state.view();
        var index = view.segmentIndexOf(from);
        var segment = view.segment(index);
        if (Math.max(from, segment.baseOffset()) >= Math.min(to, view.logEndOffset())) {
            from = to;
        } else if (segment.retain()) {
            walk = new Walk(
                    segment,
                    OffsetRange.of(segment.baseOffset(), view.endOffset(index)),
                    new SalvageCursor(context, view, index, target.hasTail(view, index)),
                    new ArrayList<>(),
                    truncations);
        }
        return walk;
    }

    @Override
    public void close() {
        if (walk != null) {
            walk.retained().release();
            walk = null;
        }
    }
}
