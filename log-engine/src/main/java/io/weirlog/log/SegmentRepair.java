package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The repair of one damaged segment, by one thread at a time.
///
/// 1. While it [wants][#wanted] batches, the caller fetches them from other replicas, or gives their offsets up.
/// 2. [#rewrite] writes the segment anew beside the old one, with new indexes.
/// 3. The owner [installs][#install] it ([SegmentSwap]). A compacted log may need more segments ([RepairScope]).
///
/// A crash leaves the old segment or the new one. A truncation or retention meanwhile makes the repair fail. The
/// restored batches are those that the log had, so its producers and aborted transactions stay valid.
public final class SegmentRepair implements AutoCloseable {
    private final LogContext context;
    private final LogState state;
    private final RepairTarget target;
    private final RepairPatch patch;
    private final int truncations;

    private boolean rewrites;
    /// The offsets whose segments are not replaced yet. Set when the rewrite starts.
    private Optional<OffsetRange> remaining = Optional.empty();

    private @Nullable SegmentRewrite rewrite;

    /// Takes over the caller's lock on the target.
    SegmentRepair(LogContext context, LogState state, RepairTarget target, RepairPatch patch, int truncations) {
        this.context = context;
        this.state = state;
        this.target = target;
        this.patch = patch;
        this.truncations = truncations;
    }

    /// Returns the next request for another replica; empty once the repair has all batches.
    public Optional<RepairRequest> wanted() {
        return patch.wanted();
    }

    /// Applies the answer to [#wanted]. Returns false, and changes nothing, if the answer does not fit this log.
    public boolean accept(RepairAnswer.Batches answer) throws IOException {
        state.checkOpen();
        return patch.accept(answer);
    }

    /// Takes the wanted batches from a replica that cannot tell which of them were aborted. They must fill the hole to
    /// the byte: compaction has then removed none of them here, so this log still knows their transactions (P3).
    public boolean acceptUnfiltered(RepairAnswer.Batches answer) throws IOException {
        state.checkOpen();
        return patch.acceptUnfiltered(answer);
    }

    /// Whether the answer to [#wanted] completes its hole to the byte. Reads the segment up to that hole.
    public boolean fillsExactly(RepairAnswer.Batches answer) throws IOException {
        state.checkOpen();
        return patch.fillsExactly(answer);
    }

    /// False if the answer cannot be joined with earlier ones, because its log has dropped other deletes.
    public boolean suits(RepairAnswer.Batches answer) {
        return patch.suits(answer);
    }

    /// Estimates the additional disk space for the new segment.
    public long rewrittenBytes() {
        return patch.rewrittenBytes();
    }

    /// Gives up the wanted offsets before `end`: their records are lost, unless this log has them in sound batches.
    public void skip(Offset end) {
        patch.skip(end);
    }

    /// Whether a new segment waits for [#install].
    public boolean isReady() {
        return rewrite != null && rewrite.isFinished();
    }

    /// Whether the segment that is ready is certain to end where the damaged one did. A shortened segment of a
    /// [DamagedLog] may have had acknowledged batches beyond the synced offset, which no repair asks for.
    public boolean keepsTail() {
        return rewrite != null && rewrite.keepsTail();
    }

    /// Whether the segment that is ready leaves out bad bytes among the unsynced batches of a [DamagedLog]. They may be
    /// the only sign that the replica lacks acknowledged records.
    public boolean cutsTail() {
        return rewrite != null && rewrite.cutsTail();
    }

    /// Whether everything is installed.
    public boolean isDone() {
        return rewrites && remaining.isEmpty();
    }

    /// Copies about `bytesMax` bytes into the new segment.
    ///
    /// @return how many it has read
    /// @throws IOException also if the log no longer has the segment
    public long rewrite(int bytesMax) throws IOException {
        state.checkOpen();
        if (!rewrites) {
            target.sync();
            rewrites = true;
            remaining =
                    Optional.of(patch.ranges().getFirst().span(patch.ranges().getLast()));
        }
        if (rewrite == null) {
            rewrite = beginSegment(remaining.orElseThrow());
        }
        return rewrite.step(bytesMax);
    }

    private SegmentRewrite beginSegment(OffsetRange left) throws IOException {
        var view = state.view();
        var offset = patch.scope() == RepairScope.TO_LAST_DROPPED
                ? left.to().value() - 1
                : left.from().value();
        var index = view.segmentIndexOf(offset);
        var segment = view.segment(index);
        if (offset < segment.baseOffset()
                || offset >= view.endOffset(index)
                || !segment.isCompleted()
                || !segment.retain()) {
            throw overtaken();
        }
        try {
            return new SegmentRewrite(context, view, index, target, patch);
        } catch (IOException | RuntimeException | InternalError e) {
            segment.release();
            throw e;
        }
    }

    /// Puts the new segment in place of the old one, and serves its offsets again. Owner thread only.
    ///
    /// @throws IOException also if the log no longer has the segment
    public void install() throws IOException {
        state.checkWritable();
        var ready = Objects.requireNonNull(rewrite, "a segment that is ready");
        var offsets = ready.offsets();
        if (state.marks().truncations() != truncations) {
            throw overtaken();
        }
        // The new batches may have records that compaction had removed here. It must see them before it drops a delete.
        target.markDirtyFrom(offsets.from().value());
        var start = state.view().logStartOffset();
        if (offsets.from().value() < start && patch.ranges().getFirst().from().value() < start) {
            // The new segment lacks deleted batches, which may have ended the transactions of an earlier snapshot.
            target.removeSnapshotsBefore(start);
        }
        var lacksDeletes = patch.scope() == RepairScope.FROM_START;
        var deletesEnd = Math.min(patch.otherDeletesEnd(), offsets.to().value());
        if (lacksDeletes) {
            // Record `deletesEnd - 1` until the swap is durable. Otherwise a repair after a crash would assume that
            // both replicas have dropped the same deletes.
            target.deletes().noteUpTo(new Offset(deletesEnd - 1));
        }
        if (!ready.install()) {
            throw overtaken();
        }
        if (lacksDeletes) {
            target.deletes().noteUpTo(new Offset(deletesEnd));
        }
        state.marks().replace(offsets, List.of(), truncations);
        remaining = without(remaining.orElseThrow(), offsets);
        rewrite = null;
        ready.close();
    }

    /// @param done covers one end of `left`, or both
    private static Optional<OffsetRange> without(OffsetRange left, OffsetRange done) {
        if (done.encloses(left)) {
            return Optional.empty();
        }
        return Optional.of(
                done.contains(left.from())
                        ? new OffsetRange(done.to(), left.to())
                        : new OffsetRange(left.from(), done.from()));
    }

    private IOException overtaken() {
        return new IOException("truncation or retention has changed " + context.directory() + " during its repair");
    }

    @Override
    public void close() throws IOException {
        try (patch) {
            if (rewrite != null) {
                rewrite.close();
            }
        } finally {
            target.unlock();
        }
    }
}
