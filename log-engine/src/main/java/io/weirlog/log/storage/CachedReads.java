package io.weirlog.log.storage;

import java.util.function.Supplier;

/// Lets a thread that serves many clients read a log as far as the page cache has it.
public final class CachedReads {
    private static final ScopedValue<Boolean> ONLY = ScopedValue.newInstance();

    private CachedReads() {}

    /// Runs reads that must not wait for the disk. They must be safe to abandon at any read.
    ///
    /// @throws ColdReadException instead of waiting
    public static <T> T only(Supplier<T> reads) {
        return ScopedValue.where(ONLY, true).call(reads::get);
    }

    /// Returns whether this thread may wait in a system call. A virtual thread would hold its carrier meanwhile.
    public static boolean mayBlock() {
        return !Thread.currentThread().isVirtual() && !ONLY.isBound();
    }

    /// Announces a wait for the disk.
    ///
    /// @throws ColdReadException within [#only]
    public static void beforeWait() {
        if (ONLY.isBound()) {
            throw new ColdReadException();
        }
    }
}
