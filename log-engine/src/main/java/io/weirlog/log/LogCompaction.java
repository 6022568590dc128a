package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.IoCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/// Compacts one log: each key's latest record stays, at its original offset (C1).
///
/// The log has a clean part, with at most one record per key, followed by a dirty part. A cleaning maps the dirty
/// part's keys to their latest offsets, as many as fit in memory. It then rewrites both parts without the superseded
/// records. The active segment is never cleaned.
///
/// Only one thread at a time may clean; any thread may query. Only the steps that change the log run on its owner.
public final class LogCompaction {
    private final LogContext context;
    private final LogState state;
    private final LogSyncer syncer;
    private final LogProducers producers;
    private final LogReader reader;
    private final SegmentSwap swap;
    private final DroppedDeletes deletes;

    /// Written by the owner only.
    private volatile long firstDirtyOffset;

    /// See [#compactedEnd]. Owner thread only.
    private long compactedEnd;

    private final AtomicInteger truncations = new AtomicInteger();
    /// Whether a cleaning or a repair is writing segments.
    private final AtomicBoolean rewriting = new AtomicBoolean();
    /// Updated only by the one running cleaning.
    private volatile DeleteOrder.Late lateDeletes = DeleteOrder.Late.UNKNOWN;
    /// See [Swapping#resumeOffset]. Updated only by the one running cleaning.
    private volatile long resumeOffset;

    LogCompaction(LogContext context, LogState state, LogSyncer syncer, LogProducers producers, LogReader reader)
            throws IOException {
        this.context = context;
        this.state = state;
        this.syncer = syncer;
        this.producers = producers;
        this.reader = reader;
        this.swap = new SegmentSwap(context, state, syncer, producers.checksums());
        this.firstDirtyOffset = OffsetFile.FIRST_DIRTY
                .read(context.storage(), context.directory())
                .orElse(0);
        if (firstDirtyOffset > state.view().logEndOffset()) {
            // The log has lost its tail. New records will reuse those offsets, and must not count as clean.
            OffsetFile.FIRST_DIRTY.write(context.storage(), context.directory(), 0);
            firstDirtyOffset = 0;
        }
        this.compactedEnd = firstDirtyOffset;
        this.deletes = new DroppedDeletes(context, state, firstDirtyOffset);
        deletes.forgetIfEmpty();
        if (!deletes.isNoted() && context.offsetsMayHaveGaps()) {
            LateEpochs.mend(context, state);
        }
    }

    /// Returns how far compaction has dropped this log's tombstones and transaction markers.
    public DroppedDeletes deletes() {
        return deletes;
    }

    /// Returns the end of the records in favour of which compaction may have removed older ones. A truncation below it
    /// can leave a key without its latest record. Owner thread only.
    public Offset compactedEnd() {
        return new Offset(compactedEnd);
    }

    AtomicBoolean rewriting() {
        return rewriting;
    }

    SegmentSwap swap() {
        return swap;
    }

    long firstDirtyOffset() {
        return firstDirtyOffset;
    }

    /// See [RepairTarget#markDirtyFrom].
    void markDirtyFrom(long offset) throws IOException {
        if (offset < firstDirtyOffset) {
            note(offset);
        }
    }

    /// Returns how much of the log is dirty and may be cleaned.
    ///
    /// @param cleanPointMax the high watermark, below which nothing is ever truncated. Cleaning also stops at the
    ///     first open transaction (C2)
    public CompactionNeed need(Offset cleanPointMax, long nowMillis) throws IOException {
        state.checkOpen();
        try {
            return need(state.view(), cleanPointMax, nowMillis);
        } catch (DamagedLogException e) {
            context.damage().report(e);
            throw e;
        }
    }

    private CompactionNeed need(LogView view, Offset cleanPointMax, long nowMillis) throws IOException {
        var policy = new CompactionPolicy(context.config());
        var firstDirty = Math.max(firstDirtyOffset, view.logStartOffset());
        var firstDirtySegment = view.segmentIndexOf(firstDirty);
        var endOffsets = new ArrayList<Long>();
        for (var i = 0; i < view.segmentCount() - 1; i++) {
            endOffsets.add(view.endOffset(i));
        }
        var end = policy.cleanableSegments(
                endOffsets,
                firstDirtySegment,
                Math.min(
                        view.lastStableOffset(cleanPointMax.value()),
                        Math.min(producers.settledEnd(), state.holdOffset(context.config()))),
                segment -> latestTimestamp(view, segment),
                nowMillis);
        var cleanBytes = 0L;
        var dirtyBytes = 0L;
        for (var i = 0; i < end; i++) {
            if (i < firstDirtySegment) {
                cleanBytes += view.endPosition(i);
            } else {
                dirtyBytes += view.endPosition(i);
            }
        }
        var overdue = end > firstDirtySegment
                && context.config().compaction().lagMillisMax() < Long.MAX_VALUE
                && policy.isOverdue(firstTimestamp(view, firstDirtySegment), nowMillis);
        var cleanableEnd = end > firstDirtySegment ? view.endOffset(end - 1) : firstDirty;
        return new CompactionNeed(
                cleanBytes,
                dirtyBytes,
                new Offset(firstDirty),
                new Offset(Math.max(firstDirty, cleanableEnd)),
                overdue);
    }

    private static OptionalLong latestTimestamp(LogView view, int index) throws IOException {
        var segment = view.segment(index);
        if (!segment.retain()) {
            return OptionalLong.empty();
        }
        try {
            return SegmentLookup.in(view, index).latestTimestampMillis();
        } finally {
            segment.release();
        }
    }

    /// Falls back to the file's modification time if the first batch has no timestamp.
    private OptionalLong firstTimestamp(LogView view, int index) throws IOException {
        var segment = view.segment(index);
        if (!segment.retain()) {
            return OptionalLong.empty();
        }
        try (var headers = SegmentLookup.in(view, index).walk()) {
            return headers.next() && headers.header().maxTimestamp() >= 0
                    ? OptionalLong.of(headers.header().maxTimestamp())
                    : context.storage().lastModifiedMillis(segment.file());
        } finally {
            segment.release();
        }
    }

    /// Cleans the cleanable part of the log, as far as its keys fit in memory. The log always keeps each key's latest
    /// record, even after a crash (C1, C4). A failure leaves the log unchanged or partly cleaned.
    ///
    /// @param cleanPointMax as for [#need]
    /// @throws CorruptLogException if a batch is damaged or missing
    /// @throws InterruptedException if `pace` aborts the cleaning
    public CleaningResult clean(
            OwnerThread owner, CompactionMemory memory, CleaningPace pace, Offset cleanPointMax, long nowMillis)
            throws IOException, InterruptedException {
        if (!rewriting.compareAndSet(false, true)) {
            return new CleaningResult.Overtaken();
        }
        try {
            return cleanAlone(owner, memory, pace, cleanPointMax, nowMillis);
        } catch (DamagedLogException e) {
            context.damage().report(e);
            throw e;
        } finally {
            rewriting.set(false);
        }
    }

    private CleaningResult cleanAlone(
            OwnerThread owner, CompactionMemory memory, CleaningPace pace, Offset cleanPointMax, long nowMillis)
            throws IOException, InterruptedException {
        var truncationsBefore = truncations.get();
        // A record must be durable before the records that it supersedes are dropped.
        syncer.sync();
        var view = state.view();
        var need = need(view, cleanPointMax, nowMillis);
        if (need.dirtyBytes() == 0) {
            return new CleaningResult.NothingToClean();
        }
        var deleteLimits = new AtomicReference<DeleteOrder.Limits>();
        owner.run(() -> deleteLimits.set(deleteLimits(owner.copiedEnd(), nowMillis)));
        try (var segments = RetainedSegments.of(
                view, view.segmentIndexOf(need.cleanableEnd().value() - 1) + 1)) {
            return segments.isEmpty()
                    ? new CleaningResult.Overtaken()
                    : new Compactor(context, segments, transactions(owner, need), pace)
                            .clean(
                                    need,
                                    memory,
                                    deleteLimits.get(),
                                    new Swapping(owner, truncationsBefore, need.cleanableEnd()));
        }
    }

    private DeleteOrder.Limits deleteLimits(Offset copiedEnd, long nowMillis) {
        var horizonMillis = nowMillis + context.config().compaction().deleteRetentionMillis();
        return new DeleteOrder.Limits(
                copiedEnd.value(),
                deletes.end().value(),
                lateDeletes,
                nowMillis,
                // An overflow means that deletes never expire.
                horizonMillis < nowMillis ? Long.MAX_VALUE : horizonMillis);
    }

    private KnownTransactions transactions(OwnerThread owner, CompactionNeed need)
            throws IOException, InterruptedException {
        var live = new ArrayList<ProducerTable.Entry>();
        owner.run(() -> live.addAll(producers.entries()));
        var from = state.view().logStartOffset();
        return new KnownTransactions(
                live, reader.abortedTransactions(from, need.cleanableEnd().value()));
    }

    /// The steps of a cleaning that the owner does.
    final class Swapping {
        private final OwnerThread owner;
        private final int truncationsBefore;
        /// All in-sync replicas have the records before this offset.
        private final Offset committedEnd;

        private Swapping(OwnerThread owner, int truncationsBefore, Offset committedEnd) {
            this.owner = owner;
            this.truncationsBefore = truncationsBefore;
            this.committedEnd = committedEnd;
        }

        /// Swaps the cleaned segment in. Returns false if the log has changed meanwhile, or if a replica may still need
        /// the dropped deletes.
        boolean replace(List<Segment> old, long endOffset, CleanedSegment cleaned, DeleteOrder.Dropped dropped)
                throws IOException, InterruptedException {
            return byOwner(() -> {
                if (dropped.end() > 0) {
                    // Dropping a late delete must raise `DroppedDeletes.end`, so that replicas in mid-copy notice.
                    var end = dropped.late()
                            ? new Offset(Math.max(dropped.end(), deletes.end().value() + 1))
                            : new Offset(dropped.end());
                    if (end.isAfter(committedEnd) || end.isAfter(owner.copiedEnd())) {
                        return false;
                    }
                    deletes.noteUpTo(end);
                }
                compactedEnd = Math.max(compactedEnd, committedEnd.value());
                return swap.replace(old, endOffset, cleaned);
            });
        }

        /// Returns where the map of the last cleaning was full, if that cleaning skipped a batch, and otherwise 0. The
        /// log stays dirty from such a batch on, so the cleanings take turns at the later keys.
        long resumeOffset() {
            return resumeOffset;
        }

        /// Records that the log is clean up to an offset.
        boolean finish(long cleanEnd, long nextResumeOffset, DeleteOrder.Late late)
                throws IOException, InterruptedException {
            return byOwner(() -> {
                note(cleanEnd);
                resumeOffset = nextResumeOffset;
                lateDeletes = late;
                return true;
            });
        }

        private boolean byOwner(IoCall<Boolean> step) throws IOException, InterruptedException {
            var done = new boolean[1];
            owner.run(() -> done[0] = truncations.get() == truncationsBefore && step.run());
            return done[0];
        }
    }

    /// Must be called before a truncation. Otherwise a crash could leave the first dirty offset beyond the log end, and
    /// new records there would count as clean.
    void beforeTruncation(Offset offset) throws IOException {
        state.checkWritable();
        truncations.incrementAndGet();
        state.holdFrom(0);
        compactedEnd = Math.min(compactedEnd, offset.value());
        if (offset.value() < firstDirtyOffset) {
            try {
                note(0);
            } catch (IOException e) {
                throw state.failed(e);
            }
        }
    }

    private void note(long offset) throws IOException {
        state.checkWritable();
        try {
            OffsetFile.FIRST_DIRTY.write(context.storage(), context.directory(), offset);
        } catch (IOException e) {
            throw state.failed(e);
        }
        firstDirtyOffset = offset;
    }
}
