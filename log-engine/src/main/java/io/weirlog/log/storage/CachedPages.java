package io.weirlog.log.storage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out whether the page cache has bytes of a file, by `mincore(2)` on a mapping that is never touched.
/// Thread-safe: a race only loses a remembered range.
///
/// A probe takes five system calls, so it covers the next read too, and its result is trusted for a second. Bytes that
/// are appended within that second need no probe either. Probes that continue each other look further and further
/// ahead, so a fast reader needs few.
public final class CachedPages {
    private static final Logger LOG = LoggerFactory.getLogger(CachedPages.class);
    private static final AtomicBoolean REFUSAL_LOGGED = new AtomicBoolean();
    private static final long TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long AHEAD_BYTES = 2 << 20;
    private static final long AHEAD_BYTES_MAX = 16 << 20;

    private final ReopenedChannel channel;

    /// The end of the file has its own range, so that readers of old records do not displace it.
    private volatile Range tail = new Range(0, 0, System.nanoTime() - TRUSTED_NANOS);

    private volatile Range latest = tail;

    private record Range(long from, long to, long seenNanos) {
        boolean covers(long start, long end, long nowNanos) {
            return from <= start && end <= to && nowNanos - seenNanos < TRUSTED_NANOS;
        }

        /// A read looks at the header of its last batch first, which may lie a whole message behind this range.
        boolean leadsTo(long start, long end, long nowNanos) {
            return covers(start, to, nowNanos) && to < end && start - to <= 2 * AHEAD_BYTES;
        }
    }

    CachedPages(ReopenedChannel channel) {
        this.channel = channel;
    }

    /// Returns whether the page cache has all pages of a mapping. The answer is false if the kernel refuses the
    /// question.
    public static boolean hold(MemorySegment mapping) {
        try {
            return askKernel(mapping);
        } catch (IOException e) {
            if (REFUSAL_LOGGED.compareAndSet(false, true)) {
                LOG.warn(
                        "reads are slower, because the system call mincore fails ({}): allow it in the service's"
                                + " SystemCallFilter, or in the container's seccomp profile",
                        e.getMessage());
            }
            return false;
        }
    }

    /// @throws IOException which the JDK throws here without declaring it
    private static boolean askKernel(MemorySegment mapping) throws IOException {
        return mapping.isLoaded();
    }

    boolean contain(long from, long to) {
        long nowNanos = System.nanoTime();
        try {
            return from == to
                    || tail.covers(from, to, nowNanos)
                    || latest.covers(from, to, nowNanos)
                    || channel.with(file -> probe(file, from, to, nowNanos));
        } catch (IOException e) {
            return false; // The read itself finds and reports a failure of the file.
        }
    }

    /// Remembers bytes that were just read. Some file systems, such as ZFS, keep them outside the page cache.
    void loaded(long from, long to) {
        latest = new Range(from, to, System.nanoTime());
    }

    private boolean probe(FileChannel file, long from, long to, long nowNanos) throws IOException {
        long size = file.size();
        if (to > size) {
            return false;
        }
        if (!tail.covers(size, size, nowNanos)) {
            tail = new Range(size, Long.MAX_VALUE, nowNanos);
        }
        var last = latest;
        var known = last.leadsTo(from, to, nowNanos) ? last : new Range(from, from, nowNanos);
        long start = Math.min(from, known.to());
        long end = Math.min(size, to + Math.clamp(known.to() - known.from(), AHEAD_BYTES, AHEAD_BYTES_MAX));
        // A longer range keeps the age of its oldest part.
        var found = new Range(known.from(), end, known.seenNanos());
        try (var arena = Arena.ofConfined()) {
            var pages = file.map(FileChannel.MapMode.READ_ONLY, start, end - start, arena);
            if (!hold(pages)) {
                if (!hold(pages.asSlice(from - start, to - from))) {
                    return false;
                }
                found = new Range(from, to, nowNanos);
            }
        }
        if (found.to() == size) {
            tail = new Range(found.from(), Long.MAX_VALUE, found.seenNanos());
        } else {
            latest = found;
        }
        return true;
    }
}
