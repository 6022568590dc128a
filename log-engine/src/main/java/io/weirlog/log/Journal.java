package io.weirlog.log;

import static io.weirlog.log.JournalBlocks.BLOCK_BYTES;

import io.weirlog.common.Invariant;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.SharedSync.Waiter;
import io.weirlog.log.storage.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes small appends to the logs of one data directory durable, with one write of a copy of their bytes.
///
/// The file's blocks are written in advance, so a sync changes no metadata of the file system. Its two halves are
/// filled in turn. A checkpoint syncs the logs' own files in the background, and only then is the older half written
/// again (L8). After a crash [JournalReplay] copies the bytes back.
///
/// A journal that is full or has failed declines logs, and these sync their own files.
public final class Journal implements Closeable {
    /// The name of the file, beside the logs' directories.
    public static final String FILE = "journal";

    /// A log with more unsynced bytes syncs its own files, because writing them twice costs more than it saves.
    /// Kafka's producer keeps up to 80 KiB of a partition in flight by default.
    public static final int APPEND_BYTES_MAX = 128 << 10;
    /// The minimum number of logs for which one sync of the whole file system is worthwhile.
    static final int SHARING_LOGS_MIN = 32;

    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final int WRITE_BYTES_MAX = 1 << 20;

    private final Storage storage;
    private final Path folder;
    private final Storage.WritableFile file;
    private final Executor checkpoints;
    private final int halfBytes;
    private final JournalBlocks blocks;
    /// Holds one log's bytes on their way into the blocks.
    private final ByteBuffer staging = ByteBuffer.allocateDirect(APPEND_BYTES_MAX);

    private Storage.@Nullable FileSystemSync fileSystem;
    /// Guarded by this journal's lock, under which no other is taken.
    private final Map<JournalMember, Waiter> members = new LinkedHashMap<>();

    private long nextKey;
    private int halfStart;
    private volatile int usedBytes;
    private volatile boolean isOtherHalfFree = true;
    private volatile boolean failed;

    /// The lowest offset of each partition that the file may have records of, since it was last wiped.
    private final Map<TopicPartition, Long> firstOffsets = new ConcurrentHashMap<>();
    /// The end of the blocks that were written since then.
    private volatile int dirtyBytes;
    private volatile boolean awaitsWipe;
    private volatile boolean isSyncing;

    /// @param sizeBytes a multiple of 16 KiB
    /// @param shared whether a checkpoint may sync the whole file system
    /// @param firstKey a random number, so that no key file of an earlier journal fits this one's entries
    public record Options(int sizeBytes, boolean shared, long firstKey) {}

    private record Staged<W>(W waiter, LogSyncer.Covered covered) {}

    private record Due(JournalMember member, Waiter waiter, long end) {}

    private Journal(Storage storage, Path folder, Options options, Executor checkpoints) throws IOException {
        this.storage = storage;
        this.folder = folder;
        this.checkpoints = checkpoints;
        this.halfBytes = options.sizeBytes() / 2;
        this.blocks = new JournalBlocks(Math.min(WRITE_BYTES_MAX, halfBytes / 2));
        this.nextKey = options.firstKey();
        this.file = storage.openForWrite(folder.resolve(FILE));
    }

    /// Creates the journal of the logs in a folder. [JournalReplay] must have removed any earlier one.
    public static Journal create(Storage storage, Path folder, Options options, Executor checkpoints)
            throws IOException {
        Invariant.check(options.sizeBytes() % (4 * BLOCK_BYTES) == 0, "a journal of %s bytes", options.sizeBytes());
        var journal = new Journal(storage, folder, options, checkpoints);
        try {
            journal.prepare(options.shared());
            return journal;
        } catch (IOException e) {
            try (journal) {
                throw e;
            }
        }
    }

    private void prepare(boolean shared) throws IOException {
        fileSystem = shared ? storage.fileSystemSync(folder).orElse(null) : null;
        clear(2 * halfBytes);
        storage.syncDirectory(folder);
        JournalMarker.create(storage, folder, 2 * halfBytes);
    }

    private void clear(int end) throws IOException {
        var zeros = ByteBuffer.allocate(BLOCK_BYTES);
        for (var at = 0; at < end; at += BLOCK_BYTES) {
            file.write(at, zeros.clear());
        }
        file.syncData();
    }

    /// Returns the lowest offset of each partition that the file may have records of.
    public Map<TopicPartition, Long> firstOffsets() {
        return Collections.unmodifiableMap(firstOffsets);
    }

    /// Overwrites all entries, after a checkpoint. Only the thread of the checkpoints may call it. The journal declines
    /// all logs from now until a call succeeds, and a call fails if it meets a sync or a queued checkpoint. A
    /// journal that has failed keeps its entries until the next start.
    public void wipe() {
        awaitsWipe = true;
        // A checkpoint that is still queued would later free a half that it has not covered.
        if (isSyncing || failed || !isOtherHalfFree) {
            return;
        }
        checkpoint();
        if (failed) {
            return;
        }
        try {
            clear(dirtyBytes);
        } catch (IOException e) {
            fail(e);
            return;
        }
        firstOffsets.clear();
        dirtyBytes = 0;
        halfStart = 0;
        usedBytes = 0;
        awaitsWipe = false;
    }

    /// Whether [#wipe] has to be called again.
    public boolean awaitsWipe() {
        return awaitsWipe && !failed;
    }

    /// Returns whether a log has few enough unsynced bytes for a journal. Never blocks.
    public static boolean suits(PartitionLog log) {
        return log.syncer().suitsJournal();
    }

    /// Returns false while the journal declines all logs. Never blocks.
    public boolean hasRoom() {
        return !failed && !awaitsWipe && (isOtherHalfFree || !isHalfFull());
    }

    private boolean isHalfFull() {
        return usedBytes + blocks.capacityBytes() > halfBytes;
    }

    /// Makes durable what was appended to the logs before the call. One call at a time. A log's waiter also gets the
    /// failure of a later checkpoint.
    ///
    /// @return the declined waiters, which have got no outcome: their logs have to sync their own files
    public <W extends Waiter> List<W> sync(List<W> waiters) {
        // This flag rises before `awaitsWipe` is read, and a wipe does the reverse. So they never overlap.
        isSyncing = true;
        try {
            return syncIfThereIsRoom(waiters);
        } finally {
            isSyncing = false;
        }
    }

    private <W extends Waiter> List<W> syncIfThereIsRoom(List<W> waiters) {
        if (!hasRoom()) {
            return waiters;
        }
        if (isHalfFull()) {
            halfStart = halfBytes - halfStart;
            usedBytes = 0;
            isOtherHalfFree = false;
            checkpoints.execute(this::checkpoint);
        }
        var declined = new ArrayList<W>();
        var staged = new ArrayList<Staged<W>>(waiters.size());
        for (var waiter : waiters) {
            waiter.log()
                    .syncer()
                    .beginJournaled(this, waiter)
                    .ifPresentOrElse(covered -> staged.add(new Staged<>(waiter, covered)), () -> declined.add(waiter));
        }
        if (!write(blocks.finish())) {
            return waiters;
        }
        for (var one : staged) {
            var log = one.waiter().log();
            if (log.syncer().endJournaled(one.covered())) {
                one.waiter().synced(log.syncedOffset());
            } else {
                declined.add(one.waiter());
            }
        }
        return declined;
    }

    private boolean write(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return true;
        }
        var start = usedBytes;
        usedBytes = start + bytes.remaining();
        dirtyBytes = Math.max(dirtyBytes, halfStart + usedBytes);
        try {
            file.writeUncached((long) halfStart + start, bytes);
            file.syncData();
            return true;
        } catch (IOException e) {
            fail(e);
            return false;
        }
    }

    private void fail(IOException failure) {
        failed = true;
        LOG.warn("{} is not used until the node starts again", folder.resolve(FILE), failure);
    }

    private void checkpoint() {
        var all = due();
        var whole = all.size() >= SHARING_LOGS_MIN ? fileSystem : null;
        try {
            if (whole != null) {
                whole.sync();
            }
        } catch (IOException e) {
            fail(e);
            all.forEach(due -> due.waiter().failed(due.waiter().log().syncer().poison(e)));
            return;
        }
        for (var due : all) {
            try {
                due.waiter().log().syncer().checkpoint(due.member(), due.end(), whole != null);
            } catch (IOException e) {
                fail(e);
                due.waiter().failed(e);
                return;
            }
        }
        isOtherHalfFree = true;
    }

    private synchronized List<Due> due() {
        return members.entrySet().stream()
                .filter(entry -> entry.getKey().isUnsynced())
                .map(entry ->
                        new Due(entry.getKey(), entry.getValue(), entry.getKey().journaledEnd()))
                .toList();
    }

    boolean stage(TopicPartition id, JournalBlocks.Entry entry) {
        firstOffsets.merge(id, entry.syncedOffset(), Math::min);
        return blocks.add(entry);
    }

    ByteBuffer staging(int bytes) {
        return staging.clear().limit(bytes);
    }

    long nextKey() {
        return nextKey++;
    }

    synchronized void joined(JournalMember member, Waiter waiter) {
        members.put(member, waiter);
    }

    synchronized void left(JournalMember member) {
        members.remove(member);
    }

    private synchronized boolean isNeeded() {
        return !members.isEmpty();
    }

    /// Deletes the file, unless a log is still open or could not be synced. No sync or checkpoint may be in flight.
    @Override
    public void close() throws IOException {
        try (var _ = fileSystem) {
            file.close();
        }
        if (!isNeeded()) {
            JournalMarker.delete(storage, folder);
            storage.delete(folder.resolve(FILE));
        }
    }
}
