package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Finds the damaged batches of one log, keeps readers from them, and replaces them by those of another replica (L3).
///
/// One thread at a time verifies or repairs. Any thread may report, ask what is damaged, or read for another replica.
public final class LogRepair {
    private final LogContext context;
    private final LogState state;
    private final RepairTarget target;

    LogRepair(LogContext context, LogState state, RepairTarget target) {
        this.context = context;
        this.state = state;
        this.target = target;
    }

    public Path directory() {
        return context.directory();
    }

    /// Passes a range to the [listener][#onReport], as the log's own steps do when they meet damage.
    public void report(OffsetRange range) {
        context.damage().report(range);
    }

    /// @param listener is called on any thread, and must not block
    public void onReport(Consumer<OffsetRange> listener) {
        context.damage().listen(listener);
    }

    /// The offsets that the last verification of their segment found damaged, ascending.
    public List<OffsetRange> damaged() {
        var first = state.view().segment(0).baseOffset();
        return state.marks().ranges().stream()
                .filter(mark -> mark.to().value() > first)
                .toList();
    }

    /// The offsets of the segments that hold a range; empty if the log has none of them.
    public Optional<OffsetRange> segmentsOf(OffsetRange range) {
        var view = state.view();
        var from = Math.max(range.from().value(), view.segment(0).baseOffset());
        var to = Math.min(range.to().value(), view.logEndOffset());
        return from < to
                ? Optional.of(OffsetRange.of(
                        view.segment(view.segmentIndexOf(from)).baseOffset(),
                        view.endOffset(view.segmentIndexOf(to - 1))))
                : Optional.empty();
    }

    /// Returns where the records of an epoch end in this log.
    public Offset endOf(LeaderEpoch epoch) {
        return state.view().endOfEpoch(epoch).endOffset();
    }

    /// Begins to read the segments of a range. Their [marks][#damaged] are updated with the findings.
    public LogVerification verify(OffsetRange range) {
        return new LogVerification(context, state, target, range);
    }

    /// Closes the active segment if the repair of a marked range may have to replace it. Owner thread only.
    public void prepare(OffsetRange mark) throws IOException {
        target.closeSegmentsBefore(
                Math.max(mark.to().value(), target.deletes().end().value()));
    }

    /// Begins to repair the segment of a marked range, after [#prepare].
    ///
    /// @return empty if compaction is running, or the segment has no marks any more
    public Optional<SegmentRepair> begin(OffsetRange mark, Offset highWatermark) throws IOException {
        state.checkWritable();
        var truncations = state.marks().truncations();
        var holes = segmentsOf(OffsetRange.at(mark.from())).stream()
                .flatMap(segment -> damaged().stream().filter(segment::overlaps))
                .toList();
        if (holes.isEmpty() || !target.tryLock()) {
            return Optional.empty();
        }
        var patch = new RepairPatch(context, state.view(), target, holes, target.uncleanedFrom(highWatermark));
        return Optional.of(new SegmentRepair(context, state, target, patch, truncations));
    }

    /// Reads validated batches for the repair of another replica. Damage that it meets is reported.
    ///
    /// @param bytesMax the answer ends with the batch that reaches it
    public RepairAnswer read(RepairRequest request, int bytesMax) throws IOException {
        state.checkOpen();
        return new RepairRead(context, state.view(), target, request).answer(bytesMax);
    }
}
