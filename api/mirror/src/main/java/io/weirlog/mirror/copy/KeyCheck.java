package io.weirlog.mirror.copy;

import java.io.IOException;
import java.util.OptionalLong;

/// Finds keys that live in the copy of a compacted partition, but are deleted in the original. That happens if the
/// original loses a tombstone to compaction before it is copied.
public final class KeyCheck {
    /// Compaction may replace a record again while the newest ones are read.
    private static final int TAIL_READS_MAX = 5;

    private final Original original;
    private final long keysMax;
    private final Runnable checkCancelled;

    public interface Original {
        RecordCursor records(long from, long end);

        /// Looks up the current offsets.
        Range range();
    }

    /// @param stableEnd where the first open transaction begins, or else the end of the log
    public record Range(long start, long stableEnd) {}

    /// @param keysMax how many keys are kept on the heap. More go to temporary files
    /// @param checkCancelled runs for each record, and may throw
    public KeyCheck(Original original, long keysMax, Runnable checkCancelled) {
        this.original = original;
        this.keysMax = keysMax;
        this.checkCancelled = checkCancelled;
    }

    /// Returns the last offset at which the copy has a deleted key.
    ///
    /// @param copies the copy's records in `[start, end)`
    /// @throws IOException with a message that ends in the remedy
    public OptionalLong deletedKey(RecordCursor copies, long start, long end) throws IOException {
        try (var keys = new SurplusKeys(keysMax)) {
            compare(keys, copies, start, end);
            return unexcused(keys, end);
        } catch (IOException e) {
            throw new IOException(
                    "need temporary files (" + e + "): name another folder with"
                            + " WEIRLOG_JAVA_OPTS=-Djava.io.tmpdir=FOLDER",
                    e);
        }
    }

    private void compare(SurplusKeys keys, RecordCursor copies, long start, long end) throws IOException {
        try (var originals = original.records(start, end)) {
            var next = originals.next();
            for (var copy = copies.next(); copy.isPresent(); copy = copies.next()) {
                checkCancelled.run();
                var record = copy.get();
                while (next.isPresent() && next.get().offset() < record.offset()) {
                    next = originals.next();
                }
                if (record.value() == null || (next.isPresent() && next.get().offset() == record.offset())) {
                    keys.remove(record.key());
                } else {
                    keys.put(record.key(), record.offset());
                }
            }
        }
    }

    /// Excuses each surplus key that has expired, or has a newer record in the original that is still to be copied.
    private OptionalLong unexcused(SurplusKeys keys, long copyEnd) throws IOException {
        long from = copyEnd;
        int reads = 0;
        for (var last = keys.lastOffset(); last.isPresent(); last = keys.lastOffset(), reads++) {
            var range = original.range();
            if (last.getAsLong() < range.start()) {
                break;
            }
            if (range.stableEnd() <= from || reads == TAIL_READS_MAX) {
                return last;
            }
            try (var newer = original.records(from, range.stableEnd())) {
                for (var record = newer.next(); record.isPresent(); record = newer.next()) {
                    checkCancelled.run();
                    keys.remove(record.get().key());
                }
            }
            from = range.stableEnd();
        }
        return OptionalLong.empty();
    }
}
