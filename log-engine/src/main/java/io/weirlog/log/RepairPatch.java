package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Collects the batches that other replicas supply for the holes of one segment, in a file of its own. The segment is
/// written anew only when all of them are there.
final class RepairPatch implements AutoCloseable {
    private final LogContext context;
    private final LogView view;
    private final List<OffsetRange> holes;
    private final long ownDeletesEnd;
    private final long uncleanedFrom;
    private final boolean hasGaps;
    private final Path path;

    /// The offsets that this patch replaces, ascending.
    private List<OffsetRange> ranges;

    /// The offsets within `ranges` that were given up, ascending.
    private final List<OffsetRange> skipped = new ArrayList<>();

    private RepairScope scope = RepairScope.HOLES;
    private long otherDeletesEnd;
    /// The patch is complete up to this offset.
    private long next;

    private long sizeBytes;
    /// The size of the patch before the first batch of the current range.
    private long rangeStartBytes;

    private Storage.@Nullable WritableFile file;

    /// @param holes the damaged ranges of one segment, ascending
    RepairPatch(LogContext context, LogView view, RepairTarget target, List<OffsetRange> holes, long uncleanedFrom) {
        this.context = context;
        this.view = view;
        this.holes = withDeletedFront(holes);
        this.ranges = this.holes;
        this.ownDeletesEnd = target.deletes().end().value();
        this.uncleanedFrom = uncleanedFrom;
        this.hasGaps = context.offsetsMayHaveGaps();
        this.path = context.file(LogFileNames.REPAIR_PATCH);
        this.next = view.logStartOffset();
    }

    /// Extends a hole before the log start back to its segment's base. Those offsets need no repair, but their epochs
    /// are forgotten, so an empty batch can replace them only at the front of the segment.
    private List<OffsetRange> withDeletedFront(List<OffsetRange> found) {
        var joined = new ArrayList<OffsetRange>();
        for (var hole : found) {
            if (hole.from().value() < view.logStartOffset()) {
                joined.clear();
                joined.add(OffsetRange.of(baseOf(hole.from().value()), hole.to().value()));
            } else {
                joined.add(hole);
            }
        }
        return List.copyOf(joined);
    }

    private long baseOf(long offset) {
        return view.segment(view.segmentIndexOf(offset)).baseOffset();
    }

    List<OffsetRange> ranges() {
        return ranges;
    }

    RepairScope scope() {
        return scope;
    }

    /// Returns [DroppedDeletes#end] of the replica whose answer widened the [RepairScope].
    long otherDeletesEnd() {
        return otherDeletesEnd;
    }

    Path path() {
        return path;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    private Optional<OffsetRange> current() {
        return ranges.stream().filter(range -> range.to().value() > next).findFirst();
    }

    /// Returns the next request for another replica; empty once the patch is complete.
    Optional<RepairRequest> wanted() {
        return current().map(range -> {
            var from = new Offset(Math.max(next, range.from().value()));
            var epoch = view.epochs().epochAt(from).orElse(new LeaderEpoch(0));
            var to = Math.min(
                    range.to().value(), view.endOfEpoch(epoch).endOffset().value());
            return new RepairRequest(OffsetRange.of(from.value(), to), epoch, hasGaps && from.value() < uncleanedFrom);
        });
    }

    /// Gives up the wanted offsets before `end`.
    void skip(Offset end) {
        var wanted = wanted().orElseThrow().range();
        var range = new OffsetRange(wanted.from(), end.isBefore(wanted.to()) ? end : wanted.to());
        var joins = !skipped.isEmpty() && skipped.getLast().to().equals(range.from());
        skipped.add(joins ? skipped.removeLast().span(range) : range);
        next = range.to().value();
    }

    /// Returns whether the patch replaces an intact batch of the damaged log. The batch stays if no replica
    /// supplies a replacement.
    boolean replaces(OffsetRange batch) {
        return ranges.stream().anyMatch(batch::overlaps) && skipped.stream().noneMatch(range -> range.encloses(batch));
    }

    /// Whether an answer's log has dropped the same deletes as the one that widened the scope, if any did.
    boolean suits(RepairAnswer.Batches answer) {
        return scope == RepairScope.HOLES || answer.droppedDeletesEnd().value() == otherDeletesEnd;
    }

    /// Estimates the new segment's size as the damaged segment plus the fetched bytes.
    long rewrittenBytes() {
        return view.endPosition(view.segmentIndexOf(holes.getFirst().from().value())) + sizeBytes;
    }

    /// Applies the answer to [#wanted]. Returns false, and changes nothing, if the answer does not fit this log.
    boolean accept(RepairAnswer.Batches answer) throws IOException {
        var request = wanted().orElseThrow();
        var end = answer.next();
        if (!end.isAfter(request.range().from()) || end.isAfter(request.range().to())) {
            return false;
        }
        if (!suits(answer)) {
            return false;
        }
        var otherEnd = answer.droppedDeletesEnd().value();
        var needed = RepairScope.of(holes.getFirst().from().value(), ownDeletesEnd, otherEnd);
        if (hasGaps && scope != needed) {
            widen(needed, otherEnd);
            return true;
        }
        List<ByteBuffer> batches;
        try {
            batches = validated(answer.bytes().duplicate(), request, end.value());
        } catch (MalformedBatchException e) {
            return false;
        }
        rangeStartBytes = sizeBytes - suppliedBytes();
        for (var batch : batches) {
            write(batch);
        }
        next = end.value();
        return true;
    }

    private long suppliedBytes() {
        return next > current().orElseThrow().from().value() ? sizeBytes - rangeStartBytes : 0;
    }

    /// See [SegmentRepair#acceptUnfiltered].
    boolean acceptUnfiltered(RepairAnswer.Batches answer) throws IOException {
        // The segment gets its own bytes back, so the deletes that the supplier has dropped do not matter.
        return fillsExactly(answer)
                && accept(new RepairAnswer.Batches(answer.bytes(), answer.next(), new Offset(ownDeletesEnd)));
    }

    /// See [SegmentRepair#fillsExactly].
    boolean fillsExactly(RepairAnswer.Batches answer) throws IOException {
        var hole = current().orElseThrow();
        return scope == RepairScope.HOLES
                && answer.next().equals(hole.to())
                && hasBytes(hole, suppliedBytes() + answer.bytes().remaining());
    }

    private boolean hasBytes(OffsetRange hole, long expectedBytes) throws IOException {
        var index = view.segmentIndexOf(hole.from().value());
        if (!view.segment(index).retain()) {
            return false;
        }
        try {
            var cursor = new SalvageCursor(context, view, index, false);
            var bytes = 0L;
            while (cursor.nextOffset() < hole.to().value() && cursor.next()) {
                bytes += cursor.nextOffset() > hole.from().value() ? cursor.sizeBytes() : 0;
            }
            return bytes == expectedBytes;
        } finally {
            view.segment(index).release();
        }
    }

    private void widen(RepairScope needed, long otherEnd) {
        var all = holes.getFirst().span(holes.getLast());
        var also = needed == RepairScope.FROM_START
                ? view.segment(0).baseOffset()
                : view.endOffset(view.segmentIndexOf(ownDeletesEnd - 1)) - 1;
        ranges = List.of(all.span(OffsetRange.at(new Offset(also))));
        scope = needed;
        otherDeletesEnd = otherEnd;
        next = view.logStartOffset();
        sizeBytes = 0;
        skipped.clear();
    }

    private List<ByteBuffer> validated(ByteBuffer bytes, RepairRequest request, long end)
            throws MalformedBatchException {
        var from = request.range().from().value();
        var lowest = lowestBase(from);
        // If the supplier's log starts inside a batch, that batch begins among the offsets that were skipped.
        var lowestWithRecords = skipped.isEmpty() || skipped.getLast().to().value() != from
                ? lowest
                : lowestBase(skipped.getLast().from().value());
        var batches = new ArrayList<ByteBuffer>();
        var checked = new CheckedBatches(bytes, from, Long.MAX_VALUE);
        var reached = from;
        while (checked.hasNext()) {
            var batch = checked.next();
            var fits = batch.baseOffset() >= (batch.recordCount() > 0 ? lowestWithRecords : lowest)
                    && batch.nextOffset() <= end
                    && batch.leaderEpoch() == request.epoch().value();
            // A batch that overlaps this log's own batches was never in this log, so it may be skipped. Records of
            // another epoch are never skipped, because the epoch checkpoint and its copy may both be damaged.
            var mayBeLeftOut = batch.recordCount() == 0
                    || (hasGaps && batch.leaderEpoch() == request.epoch().value() && !overlapsSuccessor(batch, end));
            if (batch.nextOffset() <= from || (!hasGaps && batch.baseOffset() > reached) || !(fits || mayBeLeftOut)) {
                throw new MalformedBatchException(batch + " does not continue offset " + reached);
            }
            if (fits) {
                batches.add(batch.slice());
            }
            reached = batch.nextOffset();
        }
        if (!hasGaps && reached < end) {
            throw new MalformedBatchException("the batches end at offset " + reached + ", not at " + end);
        }
        return batches;
    }

    /// Whether a supplied batch reaches into the batch behind a hole, whose base offset must then be wrong. A segment's
    /// last offset does not count: a batch without records may stand in for it.
    private boolean overlapsSuccessor(RecordBatch batch, long end) {
        return batch.nextOffset() > end && end + 1 < view.endOffset(view.segmentIndexOf(end - 1));
    }

    /// Returns the lowest valid base offset for the batch with a wanted offset. A log may start inside a batch.
    private long lowestBase(long offset) {
        return offset == view.logStartOffset() ? current().orElseThrow().from().value() : offset;
    }

    private void write(ByteBuffer batch) throws IOException {
        if (file == null) {
            file = context.storage().openForWrite(path);
        }
        var bytes = batch.remaining();
        file.write(sizeBytes, batch);
        sizeBytes += bytes;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            context.storage().delete(path);
        }
    }
}
