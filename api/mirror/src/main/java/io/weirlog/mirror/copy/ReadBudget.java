package io.weirlog.mirror.copy;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/// Bounds the heap of the comparisons that run at a time. A broker sends at least one whole record, whatever the limit
/// of the request, so a comparison is charged by the largest records of the recent ones. Thread-safe.
final class ReadBudget {
    private static final int BYTES = 32 << 20;
    private static final int PAGE_BYTES_MIN = 32 << 10;
    /// Each side has one page, first as a message and then decoded.
    private static final int PAGES = 4;

    private static final int UNIT_BYTES = PAGES * PAGE_BYTES_MIN;

    /// Only one comparison at a time collects its units, so that none waits for another that waits too.
    private final Semaphore turn = new Semaphore(1, true);
    private final Semaphore units = new Semaphore(BYTES / UNIT_BYTES);
    private final AtomicLong recordBytes = new AtomicLong(RemotePartition.PAGE_BYTES_MAX);

    /// @param comparison gets the size of its pages
    <T> T within(long offsets, IntFunction<T> comparison) {
        turn.acquireUninterruptibly();
        long each = recordBytes.get() + RemotePartition.RECORD_HEAP_BYTES;
        long all = Math.min(offsets, RemotePartition.PAGE_BYTES_MAX) * each;
        int pageBytes = Math.clamp(all, PAGE_BYTES_MIN, RemotePartition.PAGE_BYTES_MAX);
        int charge = Math.ceilDiv((int) Math.min(BYTES, PAGES * Math.max(pageBytes, each)), UNIT_BYTES);
        for (int i = 0; i < charge; i++) {
            units.acquireUninterruptibly();
        }
        turn.release();
        try {
            return comparison.apply(pageBytes);
        } finally {
            units.release(charge);
        }
    }

    void saw(long meanRecordBytes) {
        recordBytes.updateAndGet(before -> Math.max(meanRecordBytes, before / 2));
    }
}
