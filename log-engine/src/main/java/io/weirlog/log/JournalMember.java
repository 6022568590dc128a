package io.weirlog.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A log's use of a [Journal], during which its segments only grow or are deleted.
///
/// The empty file `journal.<key>` in the log's directory is durable before the first entry with that key, and only
/// entries whose key file exists are replayed. The log syncs its segment and deletes the file before it changes any
/// written byte. So no entry can undo a truncation, compaction or repair, or reach another log of the same name (L8).
///
/// The lock of the log's [LogSyncer] guards all changes. [#checkpoint] makes none.
final class JournalMember {
    private static final String PREFIX = Journal.FILE + ".";
    private static final Pattern KEY_FILE = Pattern.compile(Pattern.quote(PREFIX) + "[0-9a-f]{16}");

    private final LogContext context;
    private final LogState state;
    private final Journal journal;
    private final String name;
    private final long key;
    /// The segment whose newest bytes are durable only in the journal. There is at most one: a roll forces a file sync.
    private volatile @Nullable Segment unsynced;

    private volatile long journaledEnd;

    /// Creates the key file, without syncing its name.
    JournalMember(LogContext context, LogState state, Journal journal, SharedSync.Waiter waiter) throws IOException {
        this.context = context;
        this.state = state;
        this.journal = journal;
        this.name = String.valueOf(context.directory().getFileName());
        this.key = journal.nextKey();
        context.storage().openForWrite(context.file(keyFile(key))).close();
        journal.joined(this, waiter);
    }

    static String keyFile(long key) {
        return PREFIX + HexFormat.of().toHexDigits(key);
    }

    static boolean isKeyFile(String name) {
        return name.startsWith(PREFIX) && KEY_FILE.matcher(name).matches();
    }

    /// Refuses a log that this process has closed, if it failed to leave the journal. Only a replay can restore it.
    static void requireLeft(Path directory, List<String> names) throws IOException {
        if (names.stream().anyMatch(JournalMember::isKeyFile)) {
            throw new IOException(directory + " could not be synced, and is restored when the node starts again");
        }
    }

    /// Adds the active segment's bytes from a position on to the journal's next write, and returns whether it did.
    boolean stage(LogView view, int position, long syncedOffset) {
        var segment = view.active();
        var sizeBytes = view.activeBytes() - position;
        if (sizeBytes > Journal.APPEND_BYTES_MAX || !segment.retain()) {
            return false;
        }
        var chunk = journal.staging(sizeBytes);
        try {
            if (!segment.fresh().read(position, chunk)) {
                segment.reader().read(position, chunk);
            }
            var entry = new JournalBlocks.Entry(name, key, segment.baseOffset(), syncedOffset, position, chunk.flip());
            if (!journal.stage(context.identity().id(), entry)) {
                return false;
            }
            unsynced = segment;
            journaledEnd = view.logEndOffset();
            return true;
        } catch (IOException e) {
            return false; // The caller syncs the segment instead, which needs no read.
        } finally {
            segment.release();
        }
    }

    boolean isUnsynced() {
        return unsynced != null;
    }

    boolean isUnsyncedBefore(long offset) {
        return isUnsynced() && journaledEnd <= offset;
    }

    long journaledEnd() {
        return journaledEnd;
    }

    /// Records that the log's own files are durable before an offset.
    void filesSynced(long end) {
        if (end >= journaledEnd) {
            unsynced = null;
        }
    }

    /// See [LogSyncer#checkpoint]. A failed write of later bytes does not prevent it. A failed sync does, because
    /// the journal may then have the only copy, whatever later syncs return (L6).
    void checkpoint(boolean isSynced) throws IOException {
        if (state.hasSyncFailed()) {
            throw new IOException("a sync of " + context.directory() + " has failed");
        }
        var segment = isSynced ? null : unsynced;
        if (segment != null && segment.retain()) {
            try {
                segment.writer().syncData();
            } catch (IOException e) {
                throw state.poisonBySync(e);
            } finally {
                segment.release();
            }
        }
    }

    /// Deletes the key file, without syncing its directory. Call [#checkpoint] first.
    void leave() throws IOException {
        journal.left(this);
        context.storage().delete(context.file(keyFile(key)));
    }
}
