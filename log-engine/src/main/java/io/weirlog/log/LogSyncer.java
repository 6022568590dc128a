package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a log durable. Any thread may sync, concurrently with the owner's appends.
final class LogSyncer {
    private static final Logger LOG = LoggerFactory.getLogger(LogSyncer.class);
    private static final int UNNOTED_BYTES_MAX = 64 << 10;

    private final LogContext context;
    private final LogState state;
    private final SyncedOffsetFile syncedOffsetFile;
    private final UnsyncedFiles snapshots;
    private final TransactionChecksums checksums;

    /// Counts new files in the directory. The owner increments it before it publishes a new segment.
    private final AtomicInteger directoryChanges = new AtomicInteger();
    /// The number of directory changes that are durable. Guarded by the lock.
    private int directoryChangesSynced;
    /// Written under the lock only.
    private volatile long syncedOffset;

    /// Owner thread only.
    private boolean cleanMarkerPresent;
    /// Whether the clean-shutdown marker is valid and nothing was written since. Owner thread only.
    private boolean endsCleanly;

    /// The active segment's size when the synced offset was last written to its file. Guarded by the lock.
    private int notedActiveBytes;
    /// The number of syncs in progress.
    private final AtomicInteger underWay = new AtomicInteger();
    /// Counts the log's truncations and resets. Guarded by the lock.
    private long cuts;

    /// The log at its latest sync since it was opened or cut. Written under the lock.
    private volatile @Nullable LogView syncedView;
    /// The end of the latest abort marker, whose index entry no journal holds. Written by the owner.
    private volatile long abortedEnd;
    /// Guarded by the lock.
    private @Nullable JournalMember member;
    /// Held while a checkpoint syncs the segment. Taken only under the lock.
    private final ReentrantLock checkpointing = new ReentrantLock();

    /// The log state that a pending sync of the file system or the journal will make durable.
    record Covered(
            LogView view,
            int directoryChanges,
            long cuts,
            List<Segment> completed,
            List<Path> snapshots,
            Optional<TransactionChecksums.Staged> checksums) {}

    LogSyncer(LogContext context, LogState state, LogRecovery.Recovered recovered) {
        this.context = context;
        this.state = state;
        this.snapshots = recovered.producers().unsynced();
        this.checksums = recovered.producers().checksums();
        this.cleanMarkerPresent = recovered.cleanMarkerPresent();
        this.endsCleanly = cleanMarkerPresent && recovered.report().clean();
        // After an unclean shutdown the directory may be unsynced.
        this.directoryChanges.set(endsCleanly ? 0 : 1);
        this.syncedOffset = recovered.syncedOffset();
        this.syncedOffsetFile = new SyncedOffsetFile(context.storage(), context.directory());
    }

    void directoryChanged() {
        directoryChanges.incrementAndGet();
    }

    /// The owner calls this before it publishes an abort marker that ends at the offset.
    void aborted(long end) {
        abortedEnd = end;
    }

    private boolean isDurable(LogView view) {
        return syncedOffset >= view.logEndOffset() && directoryChanges.get() == directoryChangesSynced;
    }

    long syncedOffset() {
        return syncedOffset;
    }

    /// Deletes the clean-shutdown marker before the first write (L4). Owner thread only.
    void beforeWrite() throws IOException {
        if (cleanMarkerPresent) {
            CleanShutdownMarker.delete(context.storage(), context.directory());
            cleanMarkerPresent = false;
            endsCleanly = false;
        }
    }

    /// Closes the active segment's file if all its bytes are durable. Through a new descriptor, the kernel might not
    /// report that it has failed to write older bytes (L6). Owner thread only.
    ///
    /// @param syncBytesMax the most unsynced bytes of that segment for which the owner waits
    void closeWriterIfSynced(int syncBytesMax) throws IOException {
        var view = state.view();
        if (view.activeBytes() - syncedBytes(view).orElse(0) < syncBytesMax) {
            sync();
        } else if (isUnderWay()) {
            return;
        }
        synchronized (this) {
            if (syncedOffset >= view.logEndOffset() && !state.isPoisoned()) {
                if (member != null) {
                    checkpoint(member, member.journaledEnd(), false);
                }
                view.active().closeWriter();
            }
        }
    }

    /// Owner thread only.
    boolean isMarkedClean() {
        return cleanMarkerPresent;
    }

    /// Whether the log was shut down cleanly and has not been written since. Owner thread only.
    boolean endsCleanly() {
        return endsCleanly;
    }

    /// Runs a truncation step of the owner under the sync lock. Shared syncs that began earlier no longer count.
    synchronized void exclusively(IoAction step) throws IOException {
        cuts++;
        notedActiveBytes = 0;
        syncedView = null;
        abortedEnd = 0;
        beforeRewrite();
        step.run();
    }

    /// Durably lowers the synced offset to `end`. Must precede the truncation, or recovery would report lost records.
    synchronized void lowerTo(long end) throws IOException {
        syncedOffset = Math.min(syncedOffset, end);
        syncedOffsetFile.lowerTo(syncedOffset);
    }

    /// Sets the synced offset of a log that is durably empty and starts at `start`.
    synchronized void startAt(long start) throws IOException {
        syncedOffset = start;
        syncedOffsetFile.lowerTo(start);
    }

    /// Holds the lock, because concurrent syncs of one file gain nothing. A waiting caller either finds its data
    /// covered by the previous sync, or syncs for all callers that arrived meanwhile.
    ///
    /// @return everything before this offset is durable, at least what was in the log at the time of the call
    synchronized Offset sync() throws IOException {
        awaitCheckpoint();
        state.checkWritable();
        var view = state.view();
        if (isDurable(view)) {
            return new Offset(syncedOffset);
        }
        underWay.incrementAndGet();
        try {
            syncFiles(view);
            filesSynced(view);
            writing(() -> syncedOffsetFile.write(syncedOffset));
            notedActiveBytes = view.activeBytes();
        } catch (IOException e) {
            throw syncFailed(e);
        } finally {
            underWay.decrementAndGet();
        }
        return new Offset(syncedOffset);
    }

    /// Runs a write that is part of a sync. A full disk fails it like any other write: the kernel has given up no
    /// pages, so the log may be reopened once there is room.
    private void writing(IoAction write) throws IOException {
        try {
            write.run();
        } catch (IOException e) {
            throw DiskFull.isCauseOf(e) ? state.poison(e) : e;
        }
    }

    /// Poisons the log after a failure in a sync of its own files. It counts as a failed sync (L6) unless it is known
    /// to come from another call. The JDK throws [FileSystemException] for calls that take a name, such as the
    /// creation of a lost index, and never for a sync.
    private IOException syncFailed(IOException failure) {
        if (failure instanceof SystemLimitException || failure instanceof LogPoisonedException) {
            return failure;
        }
        return failure instanceof FileSystemException && DiskFull.isCauseOf(failure)
                ? state.poison(failure)
                : state.poisonBySync(failure);
    }

    /// Prepares for a sync of the whole file system. The caller reports the outcome to [#endShared] or [#failShared].
    ///
    /// @return empty if there is nothing to be made durable
    synchronized Optional<Covered> beginShared() throws IOException {
        state.checkWritable();
        var view = state.view();
        if (isDurable(view)) {
            return Optional.empty();
        }
        try {
            syncedOffsetFile.open();
            // The state is captured before the sync, so later writes are left to the next one.
            var changes = directoryChanges.get();
            var staged = checksums.stageDue();
            var completed = new ArrayList<Segment>();
            for (var i = firstToSync(view); i < view.segmentCount(); i++) {
                if (view.segment(i).isCompleted()) {
                    completed.add(view.segment(i));
                }
            }
            underWay.incrementAndGet();
            return Optional.of(new Covered(view, changes, cuts, completed, snapshots.all(), staged));
        } catch (IOException e) {
            throw state.failed(e);
        }
    }

    /// Renames the checksums that a shared sync has covered. Another one must precede [#endShared]. An exception ends
    /// this log's part in the sync.
    synchronized void installShared(TransactionChecksums.Staged staged) throws IOException {
        var isInstalled = false;
        try {
            state.checkWritable();
            checksums.install(staged);
            isInstalled = true;
        } catch (LogPoisonedException e) {
            throw e;
        } catch (IOException e) {
            throw state.failed(e);
        } finally {
            if (!isInstalled) {
                underWay.decrementAndGet();
            }
        }
    }

    /// Completes a shared sync. The lock is not held during that sync, so that a truncation need not wait for the disk.
    /// If the log was truncated meanwhile, the captured state is stale and the log syncs its own files.
    ///
    /// @return as [#sync]
    synchronized Offset endShared(Covered covered) throws IOException {
        awaitCheckpoint();
        try {
            state.checkWritable();
            if (covered.cuts() != cuts) {
                return sync();
            }
            for (var segment : covered.completed()) {
                segment.syncedWithOthers();
            }
            snapshots.synced(covered.snapshots());
            directoryChangesSynced = Math.max(directoryChangesSynced, covered.directoryChanges());
            var rises = covered.view().logEndOffset() > syncedOffset;
            filesSynced(covered.view());
            if (rises) {
                noteIfFarBehind(covered);
            }
        } catch (LogPoisonedException e) {
            throw e;
        } catch (IOException e) {
            throw state.failed(e);
        } finally {
            underWay.decrementAndGet();
        }
        return new Offset(syncedOffset);
    }

    /// Writes the synced offset only after a roll or enough new bytes. One dirty page per log and sync would double the
    /// next sync's writes. The file's lag is bounded, and so is the scan in recovery.
    private void noteIfFarBehind(Covered covered) throws IOException {
        if (!covered.completed().isEmpty() || covered.view().activeBytes() - notedActiveBytes >= UNNOTED_BYTES_MAX) {
            syncedOffsetFile.write(syncedOffset);
            notedActiveBytes = covered.view().activeBytes();
        }
    }

    /// Poisons the log, because a failed shared sync leaves its state on disk unknown (L6).
    LogPoisonedException failShared(IOException failure) {
        try {
            return state.poisonBySync(failure);
        } finally {
            underWay.decrementAndGet();
        }
    }

    private void filesSynced(LogView view) {
        advanceTo(view);
        if (member != null) {
            member.filesSynced(view.logEndOffset());
        }
    }

    private void advanceTo(LogView view) {
        if (view.logEndOffset() >= syncedOffset) {
            syncedOffset = view.logEndOffset();
            syncedView = view;
        }
    }

    /// See [Journal#suits].
    boolean suitsJournal() {
        var view = state.view();
        return view.activeBytes() - syncedBytes(view).orElse(0) <= Journal.APPEND_BYTES_MAX;
    }

    /// The durable length of the active segment; empty unless the latest sync reached that segment.
    private OptionalInt syncedBytes(LogView view) {
        var synced = syncedView;
        return synced != null && synced.active().equals(view.active())
                ? OptionalInt.of(synced.activeBytes())
                : OptionalInt.empty();
    }

    /// Adds the unsynced bytes to the journal's next write. Returns empty if the log has to sync its own files.
    synchronized Optional<Covered> beginJournaled(Journal journal, SharedSync.Waiter waiter) {
        if (state.isPoisoned() || state.isClosed()) {
            return Optional.empty();
        }
        var view = state.view();
        var covered =
                Optional.of(new Covered(view, directoryChangesSynced, cuts, List.of(), List.of(), Optional.empty()));
        if (isDurable(view)) {
            return covered;
        }
        if (member == null) {
            join(journal, waiter);
            return Optional.empty();
        }
        var from = syncedBytes(view);
        // A sync concurrent with a roll may have covered the new file's name, but not the old segment's last bytes.
        var onlyGrew = from.isPresent()
                && directoryChanges.get() == directoryChangesSynced
                && firstToSync(view) == view.segmentCount() - 1
                && abortedEnd <= syncedOffset;
        return onlyGrew && member.stage(view, from.getAsInt(), syncedOffset) ? covered : Optional.empty();
    }

    private void join(Journal journal, SharedSync.Waiter waiter) {
        try {
            member = new JournalMember(context, state, journal, waiter);
            directoryChanged();
        } catch (IOException e) {
            LOG.debug("{} cannot use the journal", context.directory(), e);
        }
    }

    /// Returns false if the journal's write does not count, because the log was cut or has failed meanwhile.
    synchronized boolean endJournaled(Covered covered) {
        var counts = covered.cuts() == cuts && !state.isPoisoned();
        if (counts) {
            advanceTo(covered.view());
        }
        return counts;
    }

    /// Makes the log's own files durable before `end`, so that its journal entries up to there can be overwritten.
    /// The journal goes on taking the log's appends meanwhile.
    ///
    /// @param isSynced whether a sync of the whole file system has covered them
    void checkpoint(JournalMember due, long end, boolean isSynced) throws IOException {
        long syncedEnd;
        synchronized (this) {
            if (!due.equals(member)) {
                return;
            }
            syncedEnd = isSynced ? end : due.journaledEnd();
            checkpointing.lock();
        }
        try {
            due.checkpoint(isSynced);
        } finally {
            checkpointing.unlock();
        }
        synchronized (this) {
            if (due.equals(member)) {
                due.filesSynced(syncedEnd);
                syncedOffsetFile.raiseTo(end);
            }
        }
    }

    /// Must precede any other sync of a segment, and the closing of its file. The kernel reports a failure to only one
    /// of two concurrent syncs (L6). Requires the lock, so no further checkpoint begins.
    @SuppressWarnings("LockNotBeforeTry") // The lock is only a barrier here.
    private void awaitCheckpoint() {
        checkpointing.lock();
        checkpointing.unlock();
    }

    /// Syncs a segment before this offset whose newest bytes are durable only in the journal. A replay would not reach
    /// it in the trash.
    synchronized void syncJournaledBefore(long offset) throws IOException {
        if (member != null && member.isUnsyncedBefore(offset)) {
            checkpoint(member, member.journaledEnd(), false);
        }
    }

    /// Records that a sync which was to cover this log has failed (L6).
    LogPoisonedException poison(IOException failure) {
        return state.poisonBySync(failure);
    }

    /// L8: voids the log's entries in the journal, durably, before written bytes are cut or replaced.
    synchronized void beforeRewrite() throws IOException {
        if (leaveJournal()) {
            context.storage().syncDirectory(context.directory());
        }
    }

    private boolean leaveJournal() throws IOException {
        var leaving = member;
        if (leaving != null) {
            checkpoint(leaving, leaving.journaledEnd(), false);
            member = null;
            leaving.leave();
        }
        return leaving != null;
    }

    /// Whether a sync is in progress. Any thread may call it.
    boolean isUnderWay() {
        return underWay.get() > 0;
    }

    private static int firstToSync(LogView view) {
        var first = view.segmentCount() - 1;
        while (first > 0 && !view.segment(first - 1).isDurable()) {
            first--;
        }
        return first;
    }

    /// Syncs the segments completed since the last sync, then the active one. The oldest goes first, so that the
    /// durable part is a prefix of the log.
    private void syncFiles(LogView view) throws IOException {
        for (var i = firstToSync(view); i < view.segmentCount(); i++) {
            syncUnlessDeleted(view.segment(i));
        }
        // Read before the sync: a segment that is created meanwhile is synced next time.
        var changes = directoryChanges.get();
        checksums.storeDue();
        var files = snapshots.sync();
        if (changes != directoryChangesSynced || !files.isEmpty()) {
            writing(syncedOffsetFile::open);
            context.storage().syncDirectory(context.directory());
            syncedOffsetFile.sync();
            snapshots.synced(files);
            directoryChangesSynced = changes;
        }
    }

    /// Retains the segment during the sync. The owner can then delete it without waiting for the disk, and without
    /// closing its files in mid-sync, which would look like a disk failure.
    private static void syncUnlessDeleted(Segment segment) throws IOException {
        if (!segment.retain()) {
            return;
        }
        try {
            segment.sync();
        } finally {
            segment.release();
        }
    }

    /// Syncs all files at a clean shutdown, after the active segment's indexes were completed.
    synchronized void closeClean() throws IOException {
        awaitCheckpoint();
        state.checkNotPoisoned();
        var view = state.view();
        try {
            syncFiles(view);
        } catch (IOException e) {
            // Never retry: the sync would succeed without writing, and the log would drop its journal entries (L8).
            throw syncFailed(e);
        }
        SegmentIndexes.sync(context, view.active().baseOffset());
        closeSynced();
        syncedOffsetFile.sync();
    }

    /// Records at a clean shutdown that all files are durable. It leaves the synced offset's file unsynced.
    synchronized void closeSynced() throws IOException {
        filesSynced(state.view());
        leaveJournal(); // This becomes durable with the marker's deletion, before the next write (L4).
        syncedOffsetFile.write(syncedOffset);
    }

    /// Leaves the journal and closes the synced-offset file. Waits for a sync that holds the lock.
    synchronized void release() throws IOException {
        try {
            beforeRewrite(); // The next opener may truncate the log, and does not know the journal key.
        } catch (IOException e) {
            LOG.warn("{} depends on the journal until the node starts again", context.directory(), state.poison(e));
        }
        syncedOffsetFile.close();
    }
}
