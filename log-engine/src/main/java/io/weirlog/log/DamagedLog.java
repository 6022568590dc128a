package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The directory of a log that damage keeps from being opened (L3). It can be repaired, and it supplies its sound
/// batches to the repairs of other replicas. It serves no reader: its producers and transactions are unknown.
///
/// Its view ends at the synced offset, or at a later end that its opener knows. The sound batches that follow are
/// supplied too, and the repair of the last segment keeps them.
///
/// A *remnant* has lost its first segment or its epochs. It cannot be repaired, but it still supplies its batches.
public final class DamagedLog implements AutoCloseable {
    private final LogContext context;
    private final LogState state;
    private final LogRepair repair;
    private final boolean wasClosedCleanly;
    private final long syncedEnd;
    private final boolean isRemnant;
    /// The last result of [#runFrom], which reads a whole segment.
    private volatile @Nullable RepairRequest lastRun;

    private DamagedLog(LogContext context, LogView view, long syncedEnd, boolean isRemnant) throws IOException {
        this.isRemnant = isRemnant;
        this.context = context;
        this.syncedEnd = syncedEnd;
        this.state = new LogState(context.identity(), view);
        this.wasClosedCleanly =
                CleanShutdownMarker.read(context.storage(), context.directory()).isPresent();
        var firstDirty = OffsetFile.FIRST_DIRTY
                .read(context.storage(), context.directory())
                .orElse(0);
        var deletes = new DroppedDeletes(context, state, firstDirty);
        if (!isRemnant) { // A remnant may only look empty, until an operator puts its front back.
            deletes.forgetIfEmpty();
        }
        this.repair = new LogRepair(context, state, new Target(deletes));
    }

    /// Returns empty if no segment is left.
    ///
    /// @param writtenEnd the log had all batches before it; see [LogOpenFailure.CorruptMiddle#syncedEnd]
    public static Optional<DamagedLog> open(
            Storage storage, Path directory, PartitionIdentity identity, LogConfig config, Offset writtenEnd)
            throws IOException {
        var context = new LogContext(storage, directory, identity, config, DelayedTasks.AT_ONCE);
        var names = storage.list(context.directory());
        JournalMember.requireLeft(context.directory(), names);
        var all = bases(names);
        var storedEpochs = EpochFile.read(storage, context.directory());
        if (all.isEmpty()) {
            return Optional.empty();
        }
        var epochs = storedEpochs.orElse(EpochHistory.EMPTY);
        var epochsStart = epochs.start().map(Offset::value).orElse(Long.MAX_VALUE);
        var start =
                OffsetFile.LOG_START.read(storage, context.directory()).orElse(Math.min(all.getFirst(), epochsStart));
        var syncedEnd = LogRecovery.syncedEnd(context, all, CleanShutdownMarker.read(storage, context.directory()));
        var isRemnant = storedEpochs.isEmpty() || all.getFirst() > start;
        var knownEnd = Math.max(start, Math.max(syncedEnd, writtenEnd.value()));
        var end = isRemnant ? Math.max(knownEnd, all.getLast()) : knownEnd;
        var bases = all.stream().filter(base -> base <= end).toList();
        var view = viewOf(context, bases, Math.max(start, all.getFirst()), end, epochs);
        return Optional.of(new DamagedLog(context, view, syncedEnd, isRemnant));
    }

    private static LogView viewOf(LogContext context, List<Long> bases, long start, long end, EpochHistory epochs)
            throws IOException {
        var segments = new Segment[bases.size()];
        for (var i = 0; i < segments.length; i++) {
            var sizeBytes = context.storage().sizeBytes(context.segmentFile(bases.get(i), LogFileNames.LOG));
            segments[i] = Segment.completed(
                    context,
                    bases.get(i),
                    (int) Math.min(sizeBytes, Integer.MAX_VALUE),
                    i + 1 < segments.length ? bases.get(i + 1) : end);
        }
        var view = LogView.of(
                segments, end, segments[segments.length - 1].completedBytes(), epochs.from(new Offset(start)));
        return view.startingAt(start, view.segmentIndexOf(start));
    }

    public LogRepair repair() {
        return repair;
    }

    public boolean isRemnant() {
        return isRemnant;
    }

    public Offset end() {
        return new Offset(state.view().logEndOffset());
    }

    public Optional<LeaderEpoch> latestEpoch() {
        return state.view().epochs().latest();
    }

    /// See [PartitionLog#endOffsetForEpoch].
    public EpochEnd endOffsetForEpoch(LeaderEpoch epoch) {
        return state.view().endOfEpoch(epoch);
    }

    /// Whether a power failure can explain damage at this offset, because no sync of it is recorded (L2).
    public boolean mayBeTornAt(Offset offset) {
        return offset.value() >= syncedEnd;
    }

    /// The bytes that [#copyTail] writes.
    public long bytesFrom(Offset from) throws IOException {
        var bytes = 0L;
        for (var base : basesFrom(from)) {
            bytes += context.storage().sizeBytes(context.segmentFile(base, LogFileNames.LOG));
        }
        return bytes;
    }

    /// Works like [PartitionLog#copyTail], but copies whole segments, because damage may hide the offset's position.
    /// Unreadable sectors become zeros.
    public void copyTail(Offset from, Path directory) throws IOException {
        state.checkOpen();
        LogTail.copySegments(context, basesFrom(from), from.value(), directory);
    }

    /// Returns the base offsets of the segment that holds `from` and of all later ones, even beyond the view.
    private List<Long> basesFrom(Offset from) throws IOException {
        var view = state.view();
        var first = view.segment(view.segmentIndexOf(from.value())).baseOffset();
        return bases(context.storage().list(context.directory())).stream()
                .filter(base -> base >= first)
                .toList();
    }

    private static List<Long> bases(List<String> names) {
        return names.stream()
                .flatMap(name ->
                        LogFileNames.baseOffset(name, LogFileNames.LOG).stream().boxed())
                .toList();
    }

    /// The bytes of the segments in the log's view.
    public long sizeBytes() {
        var view = state.view();
        return IntStream.range(0, view.segmentCount())
                .mapToLong(view::endPosition)
                .sum();
    }

    /// Returns a request for another replica's copy of this log, from an offset to the end of its epoch.
    ///
    /// @return empty if this log supplies nothing from there on
    public Optional<RepairRequest> requestFrom(Offset offset) throws IOException {
        var view = state.view();
        var from = new Offset(Math.max(offset.value(), view.logStartOffset()));
        if (isRemnant && latestEpoch().isEmpty()) {
            if (lastRun == null || !lastRun.range().contains(from)) {
                lastRun = runFrom(view, from.value());
            }
            return Optional.ofNullable(lastRun)
                    .map(run -> run.range().contains(from)
                            ? new RepairRequest(
                                    new OffsetRange(from, run.range().to()), run.epoch(), false)
                            : run);
        }
        var epoch = view.epochs().epochAt(from).orElse(new LeaderEpoch(0));
        var to = view.epochs().endOf(epoch, new Offset(Long.MAX_VALUE)).endOffset();
        if (!from.isBefore(to)) {
            return Optional.empty();
        }
        var request = new RepairRequest(new OffsetRange(from, to), epoch, false);
        var hasEnded = from.value() >= view.logEndOffset() && repair.read(request, 1) instanceof RepairAnswer.Absent;
        return hasEnded ? Optional.empty() : Optional.of(request);
    }

    /// Returns the next sound batches that are in one segment, and have the same epoch in their headers.
    private @Nullable RepairRequest runFrom(LogView view, long from) throws IOException {
        RepairRequest run = null;
        for (var i = view.segmentIndexOf(from); i < view.segmentCount() && run == null; i++) {
            if (!view.segment(i).retain()) {
                throw new IOException("the log is closed");
            }
            try {
                var cursor = new SalvageCursor(context, view, i, !wasClosedCleanly && i == view.segmentCount() - 1);
                while (cursor.next()) {
                    if (cursor.hole().isEmpty()
                            && cursor.nextOffset() > from
                            && cursor.batch().leaderEpoch() >= 0) {
                        var epoch = new LeaderEpoch(cursor.batch().leaderEpoch());
                        if (run != null && !run.epoch().equals(epoch)) {
                            break;
                        }
                        var batch = OffsetRange.of(cursor.batch().baseOffset(), cursor.nextOffset());
                        run = new RepairRequest(
                                run == null ? batch : run.range().span(batch), epoch, false);
                    }
                }
            } finally {
                view.segment(i).release();
            }
        }
        return run;
    }

    /// Lets the trash take the deleted records that a repair leaves out of the first segment.
    public void useTrash(LogTrash trash) {
        context.useTrash(trash);
    }

    /// Moves the start past damaged records that another replica has deleted, so that nobody has to supply them.
    /// The owner thread calls it between repairs.
    ///
    /// The log forgets the producers of the deleted batches, like one that starts over. These batches may differ
    /// from the leader's, and no truncation could undo them any more.
    ///
    /// @param start within the view
    public void deleteRecordsBefore(Offset start) throws IOException {
        state.checkOpen();
        var view = state.view();
        if (start.value() > view.logStartOffset()) {
            context.trash().skipFrom(new Offset(view.logStartOffset()));
            removeSnapshotsBefore(start.value() + 1);
            OffsetFile.LOG_START.write(context.storage(), context.directory(), start.value());
            EpochFile.write(
                    context.storage(), context.directory(), view.epochs().from(start));
            reload(start.value());
        }
    }

    private void removeSnapshotsBefore(long offset) throws IOException {
        new RecoveryPoints(context).delete(); // They hold the same producers.
        new ProducerSnapshots(context, context.storage().list(context.directory())).removeBefore(offset);
        context.storage().syncDirectory(context.directory());
    }

    /// Rebuilds the view, but keeps the log end offset and the epochs from memory. Their files may have been damaged
    /// since the log was opened, and a repair never extends the log.
    private void reload(long start) throws IOException {
        var before = state.view();
        var bases = IntStream.range(0, before.segmentCount())
                .mapToObj(i -> before.segment(i).baseOffset())
                .toList();
        state.publish(viewOf(context, bases, start, before.logEndOffset(), before.epochs()));
        leave(before);
    }

    /// Closes the log, and makes the next opening truncate the damage at `from` as a torn tail.
    public void closeAndGiveUp(Offset from) throws IOException {
        close();
        var synced = new SyncedOffsetFile(context.storage(), context.directory());
        try {
            synced.lowerTo(Math.min(from.value(), syncedEnd));
        } finally {
            synced.close();
        }
        CleanShutdownMarker.delete(context.storage(), context.directory());
    }

    @Override
    public void close() {
        if (state.close()) {
            leave(state.view());
        }
    }

    private static void leave(LogView view) {
        for (var i = 0; i < view.segmentCount(); i++) {
            view.segment(i).leave();
        }
    }

    /// Nothing but the repair changes these files.
    private final class Target implements RepairTarget {
        private final DroppedDeletes deletes;

        Target(DroppedDeletes deletes) {
            this.deletes = deletes;
        }

        @Override
        public boolean hasTail(LogView view, int index) {
            return !wasClosedCleanly && index == view.segmentCount() - 1;
        }

        @Override
        public boolean isRemnant() {
            return isRemnant;
        }

        @Override
        public boolean isRecovered() {
            return false;
        }

        @Override
        public DroppedDeletes deletes() {
            return deletes;
        }

        /// Returns the last segment's base offset, because the next recovery rebuilds its transaction index.
        @Override
        public long uncleanedFrom(Offset highWatermark) {
            return state.view().active().baseOffset();
        }

        @Override
        public void closeSegmentsBefore(long end) {
            // A damaged log has no segment that accepts appends.
        }

        @Override
        public boolean tryLock() {
            return true;
        }

        @Override
        public void unlock() {
            // No compaction runs.
        }

        @Override
        public void sync() {
            // The view has synced batches only.
        }

        @Override
        public void markDirtyFrom(long offset) throws IOException {
            if (offset
                    < OffsetFile.FIRST_DIRTY
                            .read(context.storage(), context.directory())
                            .orElse(0)) {
                OffsetFile.FIRST_DIRTY.write(context.storage(), context.directory(), offset);
            }
        }

        @Override
        public void removeSnapshotsBefore(long offset) throws IOException {
            DamagedLog.this.removeSnapshotsBefore(offset);
        }

        @Override
        public boolean replace(Segment old, long endOffset, CleanedSegment repaired) throws IOException {
            state.checkOpen();
            SegmentSwap.moveFiles(
                    context,
                    List.of(old),
                    new LogFileNames.SwapRange(old.baseOffset(), endOffset),
                    state.view().logStartOffset());
            DeletedSegment.unlinkLater(context, old.baseOffset(), 0);
            reload(state.view().logStartOffset());
            return true;
        }
    }
}
