package io.weirlog.log;

import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.IoCall;
import io.weirlog.log.storage.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// `transaction-checksums`: a checksum of each transaction index. The public layout of an index has none, and a
/// lost index looks like a segment without aborts: aborted records would be read as committed (P3).
/// Only the owner may use it, except for [#storeDue], [#stageDue] and [#install].
///
/// ```
/// 0                   version
/// <base> <checksum>   for each segment with aborts: its base offset, and the sum of the CRC32C of each entry
/// ```
///
/// The file may lag: an outdated checksum only costs a rebuild. It is stored whenever a segment stops changing.
/// A start after a crash scans the active segment anyway.
final class TransactionChecksums {
    private static final String VERSION = "0";
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18})");

    private final LogContext context;
    /// The expected checksum of each index, by base offset. Recovery fills it.
    private final TreeMap<Long, Long> current = new TreeMap<>();
    /// The checksums that are in the file.
    private volatile Map<Long, Long> stored = Map.of();
    /// The checksums that the file is to get.
    private final AtomicReference<@Nullable Map<Long, Long>> due = new AtomicReference<>();
    /// The replacement that is under the temporary name. Guarded by the lock.
    private @Nullable Staged staged;
    private long stagings;

    /// @param number tells apart the writes of two syncs that overlap
    record Staged(long number, Map<Long, Long> checksums) {}

    TransactionChecksums(LogContext context) {
        this.context = context;
    }

    /// Reads the file, if there is one. Damaged lines are ignored.
    void load() throws IOException {
        List<String> lines = SmallFiles.readLines(context.storage(), file()).orElse(List.of());
        var found = new TreeMap<Long, Long>();
        if (!lines.isEmpty() && lines.getFirst().equals(VERSION)) {
            for (var line : lines) {
                var fields = LINE.matcher(line);
                if (fields.matches()) {
                    found.put(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)));
                }
            }
        }
        stored = found;
    }

    /// Whether the file has another checksum for this segment's index.
    boolean contradicts(long baseOffset, List<AbortedTransaction> entries) {
        var checksum = stored.get(baseOffset);
        return checksum != null && checksum != checksumOf(entries);
    }

    /// Updates the checksum after entries were added to a segment's index.
    void add(long baseOffset, List<AbortedTransaction> entries) {
        if (!entries.isEmpty()) {
            current.merge(baseOffset, checksumOf(entries), Long::sum);
        }
    }

    /// Forgets the indexes of the segments that begin in [`from`, `to`).
    void forget(long from, long to) {
        current.subMap(from, to).clear();
    }

    /// Replaces the file if it is outdated (L7). A log without aborts never gets one. A full disk postpones
    /// this to the next call.
    void storeIfThereIsRoom(LogView view) throws IOException {
        storeLater(view);
        storeDue();
    }

    /// Leaves the current checksums to the next [#storeDue].
    void storeLater(LogView view) {
        forget(0, view.segment(0).baseOffset());
        due.set(new TreeMap<>(current));
    }

    /// Holds the lock, because both the owner and a sync thread may replace the file.
    synchronized void storeDue() throws IOException {
        staged = null;
        var checksums = due.get();
        if (checksums != null && !checksums.equals(stored)) {
            store(checksums);
        }
        due.compareAndSet(checksums, null);
    }

    /// Writes the due checksums under the temporary name. The caller syncs the file system, and calls [#install].
    synchronized Optional<Staged> stageDue() throws IOException {
        staged = null;
        var checksums = due.get();
        if (checksums != null
                && !checksums.equals(stored)
                && fits(() -> SmallFiles.stage(context.storage(), file(), textOf(checksums), false))) {
            staged = new Staged(++stagings, checksums);
        } else {
            storeDue();
        }
        return Optional.ofNullable(staged);
    }

    /// Puts a synced replacement in place, unless a later write has overtaken it. The caller syncs the new name.
    synchronized void install(Staged synced) throws IOException {
        var isIntact = synced.equals(staged);
        staged = null;
        if (isIntact && fits(() -> SmallFiles.install(context.storage(), file(), textOf(synced.checksums())))) {
            stored = synced.checksums();
        } else {
            storeDue();
        }
    }

    /// Runs a step that may rename the file. A staged replacement is written again afterwards.
    synchronized <T> T withoutWriters(IoCall<T> step) throws IOException {
        staged = null;
        return step.run();
    }

    private Path file() {
        return context.file(LogFileNames.TRANSACTION_CHECKSUMS);
    }

    private static String textOf(Map<Long, Long> checksums) {
        var text = new StringBuilder(VERSION + "\n");
        checksums.forEach((base, checksum) -> text.append(base + " " + checksum + "\n"));
        return text.toString();
    }

    /// Runs a write, and returns false if the disk is full.
    private static boolean fits(IoAction write) throws IOException {
        try {
            write.run();
            return true;
        } catch (IOException e) {
            if (!DiskFull.isCauseOf(e)) {
                throw e;
            }
            return false;
        }
    }

    private void store(Map<Long, Long> checksums) throws IOException {
        var file = file();
        if (fits(() -> SmallFiles.replace(context.storage(), file, textOf(checksums)))) {
            stored = checksums;
        } else {
            context.storage().delete(SmallFiles.temporary(file));
            if (!checksums.entrySet().containsAll(stored.entrySet())) {
                // An outdated checksum would make a start rewrite an index, and fail for lack of room.
                context.storage().delete(file);
                stored = Map.of();
            }
        }
    }

    /// Returns a sum, which can be updated on append. [TransactionIndex#decode] checks the order of the entries.
    private static long checksumOf(List<AbortedTransaction> entries) {
        var bytes = ByteBuffer.allocate(TransactionIndex.ENTRY_BYTES);
        var crc = new CRC32C();
        var sum = 0L;
        for (var entry : entries) {
            TransactionIndex.put(bytes.clear(), entry);
            crc.reset();
            crc.update(bytes.flip());
            sum += crc.getValue();
        }
        return sum;
    }
}
