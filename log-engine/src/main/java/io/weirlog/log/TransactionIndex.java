package io.weirlog.log;

import io.weirlog.common.Bisection;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// `.txnindex` of one segment: the aborted transactions whose markers are in it, in the order of the markers. An index
/// without entries has no file. One entry:
///
/// ```
/// byte 0         2             10             18            26
///      ┌─────────┬─────────────┬──────────────┬─────────────┬────────────────────┐
///      │ version │ producer id │ first offset │ last offset │ last stable offset │
///      │ 0, i16  │ i64         │ i64          │ i64         │ i64                │
///      └─────────┴─────────────┴──────────────┴─────────────┴────────────────────┘
/// ```
///
/// Lookups may come from any thread, appends from the one that owns the segment, [#sync] from another.
/// Each lookup validates the entries that it reads ([BlockChecksums]).
public final class TransactionIndex {
    public static final int ENTRY_BYTES = 34;
    private static final short VERSION = 0;

    /// [#decode] refuses this entry, so an opening rebuilds its file. A missing file would mean "no aborts" (P3).
    static final AbortedTransaction INVALID_ENTRY = new AbortedTransaction(0, 0, 0, 0);

    private final LogContext context;
    private final long baseOffset;

    /// Written by the owner, after the entry itself.
    private volatile BlockChecksums checksums;
    /// Whether the file has lost or changed entries, or cannot be read.
    private volatile boolean damaged;
    /// Set by the owner after an append, and cleared by the syncing thread before its sync.
    private volatile boolean dirty;

    private Storage.@Nullable ReadableFile reader;
    private Storage.@Nullable WritableFile writer;

    private TransactionIndex(LogContext context, long baseOffset, BlockChecksums checksums) {
        this.context = context;
        this.baseOffset = baseOffset;
        this.checksums = checksums;
        this.dirty = checksums.entries() > 0;
        if (checksums.entries() > 0) {
            context.noteAbort();
        }
    }

    /// The index of a segment whose file must hold these entries. They count as not yet synced.
    static TransactionIndex of(LogContext context, long baseOffset, List<AbortedTransaction> entries) {
        return new TransactionIndex(context, baseOffset, BlockChecksums.of(entries));
    }

    /// Opens an index and trusts the file's current contents.
    static TransactionIndex open(LogContext context, long baseOffset) throws IOException {
        var file = context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX);
        var count = context.storage().exists(file) ? context.storage().sizeBytes(file) / ENTRY_BYTES : 0;
        if (count == 0) {
            return of(context, baseOffset, List.of());
        }
        try (var in = context.storage().openForRead(file)) {
            var bytes = ByteBuffer.allocate(Math.toIntExact(count * ENTRY_BYTES));
            in.read(0, bytes);
            return of(context, baseOffset, entriesIn(bytes.flip()));
        }
    }

    /// Creates an empty index, deleting any existing file.
    static TransactionIndex create(LogContext context, long baseOffset) throws IOException {
        var file = context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX);
        context.storage().delete(file);
        return of(context, baseOffset, List.of());
    }

    /// Replaces an index's entries, or deletes its file if there are none. Syncs the file but not the directory.
    static void write(LogContext context, long baseOffset, List<AbortedTransaction> entries) throws IOException {
        var index = create(context, baseOffset);
        try {
            for (var entry : entries) {
                index.append(entry);
            }
            index.sync();
        } finally {
            index.close();
        }
    }

    /// The path is not kept: most indexes have no file, and it would take most of their heap.
    private Path file() {
        return context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX);
    }

    BlockChecksums checksums() {
        return checksums;
    }

    boolean isEmpty() {
        return checksums.entries() == 0;
    }

    boolean isDamaged() {
        return damaged;
    }

    /// Marks the file for a rebuild by the owner. Any thread may call it.
    void reject() {
        damaged = true;
    }

    /// @return whether this made the file, whose name is then not durable yet
    boolean append(AbortedTransaction aborted) throws IOException {
        context.noteAbort();
        var before = checksums;
        var entry = ByteBuffer.allocate(ENTRY_BYTES);
        put(entry, aborted);
        writer().write((long) before.entries() * ENTRY_BYTES, entry.flip());
        dirty = true;
        checksums = before.plus(entry.clear());
        return before.entries() == 0;
    }

    /// Adds the transactions that overlap [`from`, `to`).
    ///
    /// @return whether later segments can be skipped, because all transactions that began before `to` ended by here
    boolean collect(long from, long to, List<AbortedTransaction> found) throws IOException {
        var known = checksums;
        for (var block = blockOf(from, known); block < known.blocks(); block++) {
            for (var aborted : read(block, known)) {
                if (aborted.lastOffset() < from) {
                    continue;
                }
                if (aborted.firstOffset() < to) {
                    found.add(aborted);
                }
                if (aborted.lastStableOffset() >= to) {
                    return true;
                }
            }
        }
        return false;
    }

    /// All entries whose marker is before an offset.
    List<AbortedTransaction> endingBefore(long offset) throws IOException {
        return endingBetween(0, offset);
    }

    /// All entries whose marker is not before an offset.
    List<AbortedTransaction> endingFrom(long offset) throws IOException {
        return endingBetween(offset, Long.MAX_VALUE);
    }

    private List<AbortedTransaction> endingBetween(long from, long to) throws IOException {
        var known = checksums;
        var all = new ArrayList<AbortedTransaction>();
        for (var block = blockOf(from, known); block < known.blocks(); block++) {
            for (var aborted : read(block, known)) {
                if (aborted.lastOffset() >= to) {
                    return all;
                }
                if (aborted.lastOffset() >= from) {
                    all.add(aborted);
                }
            }
        }
        return all;
    }

    /// The first block with a marker that is not before an offset, or the last block; by bisection.
    private int blockOf(long offset, BlockChecksums known) throws IOException {
        return Bisection.first(
                0, known.blocks() - 1, i -> read(i, known).getLast().lastOffset() >= offset);
    }

    private List<AbortedTransaction> read(int block, BlockChecksums known) throws IOException {
        var position = (long) block * BlockChecksums.BLOCK_BYTES;
        var bytes = ByteBuffer.allocate(known.bytesOf(block));
        try {
            reader().read(position, bytes);
        } catch (IOException e) {
            throw unreadable(position, e);
        }
        if (!known.fits(block, bytes.flip())) {
            reject();
            throw new CorruptLogException(file(), position, "the entries are not those that were written");
        }
        return entriesIn(bytes);
    }

    private IOException unreadable(long position, IOException failure) {
        if (failure instanceof SystemLimitException || failure instanceof ClosedChannelException) {
            return failure;
        }
        reject();
        return new UnreadableLogException(file(), position, failure);
    }

    private static List<AbortedTransaction> entriesIn(ByteBuffer bytes) {
        var all = new ArrayList<AbortedTransaction>(bytes.remaining() / ENTRY_BYTES);
        while (bytes.hasRemaining()) {
            bytes.getShort();
            all.add(new AbortedTransaction(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        return all;
    }

    static void put(ByteBuffer target, AbortedTransaction aborted) {
        target.putShort(VERSION)
                .putLong(aborted.producerId())
                .putLong(aborted.firstOffset())
                .putLong(aborted.lastOffset())
                .putLong(aborted.lastStableOffset());
    }

    /// Decodes a whole file. Returns empty if it is malformed or does not fit a segment with these offsets.
    ///
    /// @param endOffset one past the segment's last offset
    public static Optional<List<AbortedTransaction>> decode(ByteBuffer bytes, long baseOffset, long endOffset) {
        if (bytes.remaining() % ENTRY_BYTES != 0) {
            return Optional.empty();
        }
        var all = new ArrayList<AbortedTransaction>();
        var previousEnd = baseOffset - 1;
        while (bytes.hasRemaining()) {
            var version = bytes.getShort();
            var entry = new AbortedTransaction(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
            if (version != VERSION
                    || entry.lastOffset() <= previousEnd
                    || entry.lastOffset() >= endOffset
                    || entry.firstOffset() < 0
                    || entry.firstOffset() >= entry.lastOffset()
                    || entry.lastStableOffset() < 0
                    || entry.lastStableOffset() > entry.lastOffset() + 1) {
                return Optional.empty();
            }
            previousEnd = entry.lastOffset();
            all.add(entry);
        }
        return Optional.of(List.copyOf(all));
    }

    /// Syncs the entries appended before the call. For a new file the caller must also sync the directory.
    void sync() throws IOException {
        if (dirty) {
            var open = writer();
            // Cleared before the sync, so that a concurrent append is synced next time.
            dirty = false;
            open.syncData();
        }
    }

    /// Keeps the file open for readers, so that it can be renamed or unlinked.
    void openForReaders() throws IOException {
        if (!isEmpty()) {
            try {
                reader().keepOpen();
            } catch (SystemLimitException e) {
                throw e;
            } catch (IOException e) {
                reject(); // Must not block the deletion. Readers validate any file that later has this name.
            }
        }
    }

    /// Opens or creates the file in advance, so that the next append needs no new file descriptor.
    void openForAppend() throws IOException {
        writer();
    }

    /// Opens the file on first use. The lock ensures that only one thread opens it.
    private synchronized Storage.ReadableFile reader() throws IOException {
        var open = reader;
        if (open == null) {
            open = context.storage().openForRead(file());
            reader = open;
        }
        return open;
    }

    /// Opens the file on first use. The lock ensures that the owner and the sync thread share one handle.
    private synchronized Storage.WritableFile writer() throws IOException {
        var open = writer;
        if (open == null) {
            open = context.openKept(file());
            writer = open;
        }
        return open;
    }

    /// Closes the file for writing; nothing will be appended or synced any more.
    synchronized void closeWriter() throws IOException {
        var open = writer;
        if (open != null) {
            writer = null;
            context.closeKept(open);
        }
    }

    synchronized void close() throws IOException {
        closeWriter();
        closeReaderIf(() -> true);
    }

    /// The next lookup opens the file again. No lookup gets the file while `isUnused` is checked.
    synchronized void closeReaderIf(BooleanSupplier isUnused) throws IOException {
        var open = reader;
        if (open != null && isUnused.getAsBoolean()) {
            reader = null;
            open.close();
        }
    }
}
