package io.weirlog.log;

import io.weirlog.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Copies of an active segment's newest small writes, which the journal, followers and tail readers use instead of the
/// file. The copies have no gaps, and end where the file ends.
///
/// A copy cannot become stale. The written bytes of a [Segment] never change: a truncation, a repair and a reopening
/// each make a new segment, which has no copies. Callers get no reference to a copy, so a slow reader cannot keep one
/// beyond the budget. Any copy may be evicted at any time, and its users then read the file.
///
/// Thread-safe. No disk is used and no other lock is taken under the lock.
final class FreshWrites {
    /// Above this size the copy costs more than the system calls that it saves.
    static final int WRITE_BYTES_MAX = 32 << 10;
    /// A reader that is further behind reads enough at once to be worth a read of the file.
    static final int BYTES_MAX = 128 << 10;

    private @Nullable Copy oldest;
    private @Nullable Copy newest;

    /// The offset at which a client first reached the end of this segment.
    private volatile long awaitedFrom = Long.MAX_VALUE;

    private volatile boolean hasReaders;

    /// Whole batches in the segment's file.
    record Run(int position, int length, long baseOffset, long nextOffset) {}

    private static final class Copy {
        final int position;
        /// The log's end before the write. A compacted log's next batch may begin later.
        final long fromOffset;

        final ByteBuffer bytes;

        @Nullable
        Copy previous;

        @Nullable
        Copy next;

        Copy(int position, long fromOffset, ByteBuffer bytes) {
            this.position = position;
            this.fromOffset = fromOffset;
            this.bytes = bytes;
        }

        int endPosition() {
            return position + bytes.limit();
        }
    }

    /// Adds a write, before the view that has it is published. Owner thread only.
    ///
    /// @param fromOffset the log's end before the write
    /// @param bytes whole batches as stored, which nothing changes afterwards
    synchronized void add(int position, long fromOffset, ByteBuffer bytes) {
        var copy = new Copy(position, fromOffset, bytes);
        var last = newest;
        if (last != null && last.endPosition() == position) {
            last.next = copy;
            copy.previous = last;
        } else {
            oldest = copy;
        }
        newest = copy;
        dropBefore(copy.endPosition() - BYTES_MAX);
    }

    /// Drops the copies that begin before a position.
    synchronized void dropBefore(int position) {
        var first = oldest;
        while (first != null && first.position < position) {
            var dropped = first;
            first = dropped.next;
            // A dead object in the old generation would keep all later copies alive.
            dropped.next = null;
            if (first != null) {
                first.previous = null;
            }
        }
        oldest = first;
        if (first == null) {
            newest = null;
        }
    }

    void dropAll() {
        dropBefore(Integer.MAX_VALUE);
    }

    /// Whether a follower or a client has read at the end of this segment.
    boolean hasReaders() {
        return hasReaders;
    }

    /// Records that a reader has got everything before an offset, and will ask for the next records.
    void caughtUp(ReadSource source, long end) {
        if (source != ReadSource.FILE && !hasReaders) {
            hasReaders = true;
        }
        // Of two concurrent readers either may win, which decides only where some records are read from.
        if (source == ReadSource.COPY_IF_AWAITED && end < awaitedFrom) {
            awaitedFrom = end;
        }
    }

    /// Finds the batches that a [SliceSearch] would find. Returns empty if the read has to use the file.
    ///
    /// @param endPosition the segment's size in the reader's view
    Optional<Run> find(ReadSource source, long from, int maxBytes, long upTo, int endPosition) {
        var mayUseCopies = switch (source) {
            case FILE -> false;
            case COPY_IF_AWAITED -> from >= awaitedFrom;
            case COPY -> true;
        };
        return mayUseCopies ? find(from, maxBytes, upTo, endPosition) : Optional.empty();
    }

    private synchronized Optional<Run> find(long from, int maxBytes, long upTo, int endPosition) {
        if (oldest == null || oldest.fromOffset > from) {
            return Optional.empty();
        }
        var copy = newest;
        while (copy != null && copy.fromOffset > from) {
            copy = copy.previous;
        }
        var start = 0;
        var length = 0;
        var baseOffset = from;
        var nextOffset = from;
        for (; copy != null && copy.position < endPosition; copy = copy.next) {
            for (var at = 0; at < copy.bytes.limit(); ) {
                var batch = RecordBatch.at(copy.bytes, at);
                if (batch.baseOffset() >= upTo || (length > 0 && length + batch.sizeBytes() > maxBytes)) {
                    return run(start, length, baseOffset, batch.baseOffset());
                }
                if (batch.lastOffset() >= from) {
                    if (length == 0) {
                        start = copy.position + at;
                        baseOffset = batch.baseOffset();
                    }
                    length += batch.sizeBytes();
                    nextOffset = batch.nextOffset();
                }
                at += batch.sizeBytes();
            }
        }
        return run(start, length, baseOffset, nextOffset);
    }

    private static Optional<Run> run(int position, int length, long baseOffset, long nextOffset) {
        return length == 0 ? Optional.empty() : Optional.of(new Run(position, length, baseOffset, nextOffset));
    }

    /// Whether the copies have these bytes of the file now.
    synchronized boolean has(int position, int length) {
        return oldest != null
                && newest != null
                && oldest.position <= position
                && length <= newest.endPosition() - position;
    }

    /// Fills the target with the file's bytes from a position on. Returns false and changes nothing if any is missing.
    synchronized boolean read(int position, ByteBuffer target) {
        if (!has(position, target.remaining())) {
            return false;
        }
        var copy = newest;
        while (copy != null && copy.position > position) {
            copy = copy.previous;
        }
        for (var at = position; copy != null && target.hasRemaining(); copy = copy.next) {
            var count = Math.min(target.remaining(), copy.endPosition() - at);
            target.put(target.position(), copy.bytes, at - copy.position, count);
            target.position(target.position() + count);
            at += count;
        }
        return true;
    }
}
