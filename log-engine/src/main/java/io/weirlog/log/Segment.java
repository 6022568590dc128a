package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.log.storage.MappedIndexes;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One file of batches with its indexes. Files are opened when they are first needed.
///
/// Readers take a reference with [#retain]. Files and mappings stay open until the last reference is released, so
/// neither deleting nor closing the log interrupts a read. Only the last segment, the active one, is written.
final class Segment implements MappedIndexes.Owner, LogSlice.Pin {
    private static final Logger LOG = LoggerFactory.getLogger(Segment.class);
    /// Limits how often a segment's indexes are rebuilt on a disk that keeps damaging them.
    private static final int REPLACEMENTS_MAX = 8;

    private final LogContext context;
    private final long baseOffset;
    private final Path file;
    private final AtomicInteger references = new AtomicInteger(1);
    /// Sockets may still refer to the file's pages before this position, although their slices are closed.
    private final AtomicInteger transferredEnd = new AtomicInteger();

    /// Set when the segment takes no more batches.
    private volatile @Nullable Extent completed;
    /// The latest time of a completed segment's batches; null until it is known.
    private volatile @Nullable OptionalLong latestTimestampMillis;
    /// Whether all of the completed segment is on stable storage, indexes included. Only under the log's sync
    /// lock.
    private boolean durable;
    /// Whether the file is longer than its batches. Owner thread only.
    private boolean preallocated;
    /// The active segment's extent at the clean shutdown; null unless its existing indexes are reused.
    private final @Nullable Extent cleanEnd;

    private final IndexFiles indexFiles;
    private volatile @Nullable SegmentIndexes indexes;
    /// Whether the index files are known to be wrong.
    private volatile boolean indexesDamaged;
    /// Whether the batches could not be indexed anew. The segment then keeps its indexes: lookups validate each entry.
    private volatile boolean batchesDamaged;
    /// Replaced indexes that readers may still use. Guarded by the segment's lock.
    private final List<SegmentIndexes> replacedIndexes = new ArrayList<>();
    /// Index mappings of a completed segment that new readers cannot reach, but earlier ones may still use. Guarded by
    /// the segment's lock.
    private final List<SegmentIndexes> leftIndexes = new ArrayList<>();

    private volatile boolean hasLeftIndexes;
    /// Whether the log has released the segment or is about to. Its files may then be renamed or unlinked, and all
    /// remaining references may belong to readers.
    private volatile boolean leaving;
    /// The failure to open a leaving segment's files. They must not be opened later, because another segment may have
    /// their names by then.
    private volatile @Nullable DamagedLogException unopenable;

    private volatile @Nullable TransactionIndex transactions;
    /// Damaged transaction indexes that readers or a sync may still use. Guarded by the segment's lock.
    private final List<TransactionIndex> replacedTransactions = new ArrayList<>();

    private volatile @Nullable SegmentFile reader;
    private volatile Storage.@Nullable WritableFile writer;

    private record Extent(int sizeBytes, long endOffset) {}

    private Segment(LogContext context, long baseOffset, @Nullable Extent cleanEnd) {
        this.context = context;
        this.baseOffset = baseOffset;
        this.cleanEnd = cleanEnd;
        this.file = context.segmentFile(baseOffset, LogFileNames.LOG);
        this.indexFiles = new IndexFiles(context, this);
    }

    static Segment active(LogContext context, long baseOffset, SegmentIndexes indexes) {
        var segment = new Segment(context, baseOffset, null);
        segment.indexes = indexes;
        return segment;
    }

    /// Returns the active segment after a clean shutdown. Its files are opened on first use.
    static Segment activeAfterCleanEnd(LogContext context, long baseOffset, int sizeBytes, long endOffset) {
        return new Segment(context, baseOffset, new Extent(sizeBytes, endOffset));
    }

    /// A segment that was completed and synced before the log was opened.
    static Segment completed(LogContext context, long baseOffset, int sizeBytes, long endOffset) {
        var segment = new Segment(context, baseOffset, null);
        segment.completed = new Extent(sizeBytes, endOffset);
        segment.durable = true;
        return segment;
    }

    long baseOffset() {
        return baseOffset;
    }

    DamageReports damage() {
        return context.damage();
    }

    Path file() {
        return file;
    }

    /// The segment must be completed.
    int completedBytes() {
        var extent = completed;
        Invariant.check(extent != null, "segment %s is not complete", baseOffset);
        return extent == null ? 0 : extent.sizeBytes();
    }

    /// Returns a completed segment's largest timestamp; empty if it has none. Cached, because it may take a scan.
    OptionalLong latestTimestampMillis(SegmentLookup lookup) throws IOException {
        var known = latestTimestampMillis;
        if (known == null) {
            known = lookup.findLatestTimestampMillis();
            latestTimestampMillis = known;
        }
        return known;
    }

    /// Takes a reference for a reader. Returns false if the segment is gone.
    @Override
    public boolean retain() {
        while (true) {
            var count = references.get();
            if (count == 0) {
                return false;
            }
            if (references.compareAndSet(count, count + 1)) {
                return true;
            }
        }
    }

    /// Releases a reader's or the log's reference. The last release closes the files.
    @Override
    public void release() {
        var count = references.decrementAndGet();
        Invariant.check(count >= 0, "segment %s was released %s times too often", baseOffset, -count);
        if (count == 0) {
            closeFiles();
        } else if (hasLeftIndexes) {
            closeLeftIndexes();
        }
    }

    /// Releases the log's reference. Readers may still hold theirs.
    void leave() {
        leaving = true;
        release();
    }

    /// Records that the bytes before a position are sent zero-copy, so a socket may still refer to them.
    @Override
    public void transferring(int endPosition) {
        transferredEnd.accumulateAndGet(endPosition, Math::max);
    }

    int transferredEnd() {
        return transferredEnd.get();
    }

    /// Releases the log's reference if it is the only one. Then no reader can retain the segment, and the file may be
    /// changed.
    boolean retireIfUnused() {
        if (!references.compareAndSet(1, 0)) {
            return false;
        }
        closeFiles();
        return true;
    }

    /// Whether the files may have been changed, renamed or unlinked, although a view still has the segment.
    boolean isLeaving() {
        return leaving || references.get() == 0;
    }

    /// Whether a reader holds a reference.
    boolean isRead() {
        return references.get() > 1;
    }

    /// Opens all files that a reader may need, so that they can be renamed or unlinked.
    void openForReaders() throws IOException {
        leaving = true;
        unopenable = null;
        try {
            keepOpen(reader());
            indexes();
        } catch (DamagedLogException e) {
            unopenable = e; // A damaged segment must be able to leave the log.
        }
        transactions().openForReaders();
    }

    private void keepOpen(SegmentFile open) throws IOException {
        try {
            open.keepOpen();
        } catch (UnreadableLogException e) {
            // A later read would open the name again, which may be another segment's by then.
            unopenable = e;
            reader = null;
            open.close();
            throw e;
        }
    }

    private void checkOpenable() throws DamagedLogException {
        var failure = unopenable;
        if (failure != null) {
            throw new UnreadableLogException(file, 0, failure);
        }
    }

    /// Keeps the log file readable, if it is open. Call it before the file is renamed or unlinked.
    void keepReaderOpen() throws IOException {
        var open = reader;
        if (open != null) {
            open.keepOpen();
        }
    }

    /// Opens the log file and the indexes in advance, so that an append cannot run out of file descriptors midway.
    void openForAppends(int sizeBytes) throws IOException {
        writer();
        repairIndexes(sizeBytes);
        indexes();
    }

    /// Opens the file on first use. The lock ensures that only one thread opens it.
    SegmentFile reader() throws IOException {
        var open = reader;
        if (open == null) {
            synchronized (this) {
                open = reader;
                if (open == null) {
                    checkOpenable();
                    open = SegmentFile.open(context, file);
                    reader = open;
                }
            }
        }
        return open;
    }

    /// Opens the file on first use. The lock ensures that the owner and the sync thread share one handle.
    Storage.WritableFile writer() throws IOException {
        var open = writer;
        if (open == null) {
            synchronized (this) {
                open = writer;
                if (open == null) {
                    open = context.storage().openForWrite(file);
                    writer = open;
                }
            }
        }
        return open;
    }

    /// Opens or rebuilds the indexes on first use. The lock ensures that only one thread does so.
    SegmentIndexes indexes() throws IOException {
        var open = indexes;
        if (open == null) {
            synchronized (this) {
                open = indexes;
                if (open != null) {
                    return open;
                }
                checkOpenable();
                open = openIndexes();
                indexes = open;
            }
            if (completed != null) {
                context.storage().mappedIndexes().mapped(this);
            }
        }
        return open;
    }

    /// As [#indexes], for any reader's thread. The caller must not hold the segment's lock.
    SegmentIndexes indexesForLookup() throws IOException {
        var open = indexes;
        return open != null ? open : context.storage().readIndexes(file, this::indexes);
    }

    /// Unmaps a completed segment's indexes once no reader uses them. The next lookup maps the files again.
    @Override
    public synchronized void unmapIndexes() {
        var open = indexes;
        if (open != null && completed != null && !leaving && !indexesDamaged) {
            leftIndexes.add(open);
            hasLeftIndexes = true;
            indexes = null;
            closeLeftIndexes();
        }
    }

    /// If the log holds the only reference, no reader uses the old mappings, and later readers get new ones.
    private synchronized void closeLeftIndexes() {
        if (references.get() == 1 && !leaving) {
            leftIndexes.forEach(SegmentIndexes::close);
            leftIndexes.clear();
            hasLeftIndexes = false;
        }
    }

    /// Opens the transaction index on first use. The lock ensures that only one thread opens it.
    TransactionIndex transactions() throws IOException {
        var open = transactions;
        if (open == null) {
            synchronized (this) {
                open = transactions;
                if (open == null) {
                    open = TransactionIndex.open(context, baseOffset);
                    transactions = open;
                }
            }
        }
        return open;
    }

    /// Sets the entries that the file of the transaction index must hold, just after they were written or validated.
    synchronized void expectAborted(List<AbortedTransaction> entries) {
        var old = transactions;
        if (old != null) {
            replacedTransactions.add(old);
        }
        transactions = TransactionIndex.of(context, baseOffset, entries);
    }

    /// The transaction index, without opening it. One that has entries is open from the start.
    Optional<TransactionIndex> transactionsIfOpen() {
        return Optional.ofNullable(transactions);
    }

    /// Whether the transaction index waits for a rebuild.
    boolean hasDamagedTransactionIndex() {
        var open = transactions;
        return open != null && open.isDamaged() && isWorthAnotherTransactionIndex();
    }

    private synchronized boolean isWorthAnotherTransactionIndex() {
        return replacedTransactions.size() < REPLACEMENTS_MAX;
    }

    /// Whether the segment is known to have no aborted transaction. The caller needs no reference. False for a segment
    /// that is gone, because its index may have been unlinked before it was opened.
    boolean isKnownToAbortNothing() {
        var open = transactions;
        return open != null && open.isEmpty() && references.get() > 0;
    }

    private SegmentIndexes openIndexes() throws IOException {
        var extent = completed;
        if (extent != null) {
            return indexFiles.open(extent.sizeBytes(), extent.endOffset());
        }
        Invariant.check(cleanEnd != null, "the active segment %s has lost its indexes", baseOffset);
        return cleanEnd == null
                ? SegmentIndexes.create(context, baseOffset)
                : indexFiles.openToContinue(cleanEnd.sizeBytes(), cleanEnd.endOffset());
    }

    /// Whether the indexes are known to differ from the batches.
    boolean hasDoubtfulIndexes() {
        return indexesDamaged || batchesDamaged;
    }

    IndexFiles indexFiles() {
        return indexFiles;
    }

    /// Reports that the indexes `seen` do not match the batches. Any thread may call it. A completed segment's indexes
    /// are rebuilt at once, but only in memory, because another segment may have the file names by now. The owner
    /// later replaces the files in [#repairIndexes]. It also rebuilds the active segment's indexes, as their only
    /// writer.
    ///
    /// The lock ensures that only one of the threads that find the damage rebuilds them.
    void rejectIndexes(SegmentIndexes seen) throws IOException {
        reject(seen, "an index entry does not fit the log", null);
    }

    /// Rejects index files that do not match batches which were just validated.
    void rejectIndexFiles() throws IOException {
        batchesDamaged = false;
        reject(indexes(), "the index files do not fit the log", null);
        latestTimestampMillis = null; // The cached value may have come from a shortened time index.
    }

    /// Rejects indexes with a mapped page that cannot be read or written.
    ///
    /// @param error how the JVM reports that: at the access, or some calls later
    void rejectUnreadable(SegmentIndexes seen, InternalError error) throws IOException {
        reject(seen, "a page of an index cannot be read or written", error);
    }

    /// The rebuild runs on a thread that may wait for the disk. A client's thread would queue behind other readers for
    /// each header, while it holds a lock that the owner needs.
    private void reject(SegmentIndexes seen, String reason, @Nullable InternalError error) throws IOException {
        if (seen == indexes && !batchesDamaged) {
            var _ = context.storage().readIndexes(file, () -> {
                rebuildInMemory(seen, reason, error);
                return true;
            });
        }
    }

    private synchronized void rebuildInMemory(SegmentIndexes seen, String reason, @Nullable InternalError error)
            throws IOException {
        if (seen != indexes || batchesDamaged) {
            return;
        }
        if (!indexesDamaged) {
            LOG.warn("{}: {}; rebuilding the indexes", file, reason, error);
        }
        indexesDamaged = true;
        var extent = completed;
        if (extent == null || replacedIndexes.size() >= REPLACEMENTS_MAX) {
            return;
        }
        try {
            var rebuilt = indexFiles.buildInMemory(extent.sizeBytes());
            replacedIndexes.add(seen);
            indexes = rebuilt;
        } catch (DamagedLogException e) {
            keepIndexes(e);
        }
    }

    private void keepIndexes(DamagedLogException damage) {
        LOG.error("{}: cannot build an index: {}", file, damage.getMessage());
        context.damage().report(damage);
        batchesDamaged = true;
        indexesDamaged = false;
    }

    /// Replaces damaged index files with new ones, since the old ones may be mapped. Owner thread only. The segment
    /// must be in the log and have `sizeBytes`. While the disk is full, a completed segment keeps its indexes in
    /// memory, and the next call tries again.
    synchronized void repairIndexes(int sizeBytes) throws IOException {
        var old = indexes;
        if (!indexesDamaged || old == null || replacedIndexes.size() >= 2 * REPLACEMENTS_MAX) {
            return;
        }
        if (completed == null) {
            try {
                // The old index files are deleted first, so verify beforehand that the batches can be indexed.
                indexFiles.buildInMemory(sizeBytes).close();
            } catch (DamagedLogException e) {
                keepIndexes(e);
                return;
            }
        }
        indexFiles.delete();
        var rebuilt = completed == null ? Optional.of(indexFiles.build(sizeBytes)) : indexFiles.buildSynced(sizeBytes);
        if (rebuilt.isPresent()) {
            replacedIndexes.add(old);
            indexes = rebuilt.get();
            indexesDamaged = false;
        }
    }

    /// Closes the segment for appends. Owner thread only. Idempotent, and may be retried after a failure to open a
    /// file, which changes nothing.
    void complete(int sizeBytes, long endOffset) throws IOException {
        if (isCompleted()) {
            return;
        }
        finishIndexes(sizeBytes);
        trim(sizeBytes);
        var latest = indexes().largestTimestampMillis();
        latestTimestampMillis = latest < 0 ? OptionalLong.empty() : OptionalLong.of(latest);
        completed = new Extent(sizeBytes, endOffset);
        // Frees the mappings that accumulated, one for each time the indexes grew.
        unmapIndexes();
    }

    /// Finishes the active segment's indexes, rebuilding them first if they are damaged. Owner thread only.
    void finishIndexes(int sizeBytes) throws IOException {
        repairIndexes(sizeBytes);
        var ended = indexes();
        try {
            ended.finish();
        } catch (InternalError e) {
            rejectUnreadable(ended, e);
            repairIndexes(sizeBytes);
            indexes().finish();
        }
    }

    /// Truncates the unused preallocated space (KAFKA-5431).
    void trim(int sizeBytes) throws IOException {
        if (preallocated) {
            writer().truncate(sizeBytes);
            preallocated = false;
        }
    }

    boolean isDurable() {
        return durable;
    }

    /// Syncs the written batches, and also the indexes if the segment is completed. Requires the log's sync lock.
    void sync() throws IOException {
        // Read before the sync: a segment that is completed meanwhile is synced again, with its indexes.
        var complete = completed != null;
        writer().syncData();
        // Synced every time, because this segment's batches alone cannot rebuild the transaction index.
        transactions().sync();
        // Skips a segment that was deleted meanwhile, because syncing would recreate its index files.
        if (complete && context.storage().exists(file)) {
            SegmentIndexes.sync(context, baseOffset);
            durable = true;
            closeWriter();
        }
    }

    boolean isCompleted() {
        return completed != null;
    }

    /// Marks the completed segment as durable after a shared sync. Requires the log's sync lock.
    void syncedWithOthers() throws IOException {
        durable = true;
        closeWriter();
    }

    private synchronized void closeWriter() throws IOException {
        var open = writer;
        if (open != null) {
            writer = null;
            open.close();
        }
        var openTransactions = transactions;
        if (openTransactions != null) {
            openTransactions.closeWriter();
        }
    }

    private synchronized void closeFiles() {
        context.storage().mappedIndexes().closed(this);
        leftIndexes.forEach(SegmentIndexes::close);
        leftIndexes.clear();
        var openIndexes = indexes;
        if (openIndexes != null) {
            indexes = null;
            openIndexes.close();
        }
        replacedIndexes.forEach(SegmentIndexes::close);
        replacedIndexes.clear();
        try {
            closeWriter();
            var openTransactions = transactions;
            if (openTransactions != null) {
                openTransactions.close();
            }
            for (var replaced : replacedTransactions) {
                replaced.close();
            }
            var openReader = reader;
            if (openReader != null) {
                reader = null;
                openReader.close();
            }
        } catch (IOException e) {
            // Whatever had to be durable was synced before; a failing close loses nothing.
            LOG.warn("{}: cannot close", file, e);
        }
    }

    /// Makes the files of an empty segment.
    static Segment create(LogContext context, long baseOffset) throws IOException {
        var segment = active(context, baseOffset, SegmentIndexes.create(context, baseOffset));
        try {
            // An existing file of this name is left over from an undone roll, so its contents are discarded.
            segment.writer().truncate(0);
            segment.transactions = TransactionIndex.create(context, baseOffset);
            if (context.config().preallocate()) {
                segment.writer().write(context.config().rollBytes(0) - 1L, ByteBuffer.allocate(1));
                segment.preallocated = true;
            }
            return segment;
        } catch (IOException e) {
            segment.release();
            throw e;
        }
    }
}
