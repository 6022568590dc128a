package io.weirlog.log.storage;

import java.util.function.Supplier;

/// Lets a thread that serves many clients read a log as far as the page cache or the log's memory has it.
public final class CachedReads {
    private static final ScopedValue<Limit> ONLY = ScopedValue.newInstance();

    private enum Limit {
        PAGE_CACHE,
        OPEN_FILES,
        MEMORY
    }

    private CachedReads() {}

    /// Runs reads that must not wait for the disk. They must be safe to abandon at any read.
    ///
    /// @throws ColdReadException instead of waiting
    public static <T> T only(Supplier<T> reads) {
        return ScopedValue.where(ONLY, Limit.PAGE_CACHE).call(reads::get);
    }

    /// As [#only], but the reads use only files of the log that are open. They never use the archive's cache, which may
    /// lie on another disk.
    ///
    /// @throws ColdReadException instead of using another file
    public static <T> T inOpenFiles(Supplier<T> reads) {
        return ScopedValue.where(ONLY, Limit.OPEN_FILES).call(reads::get);
    }

    /// As [#only], but the reads use no file at all. Even opening a file can hang with its disk.
    ///
    /// @throws ColdReadException instead of using a file
    public static <T> T inMemory(Supplier<T> reads) {
        return ScopedValue.where(ONLY, Limit.MEMORY).call(reads::get);
    }

    /// Announces the use of a file, or of a lock that is held during such use.
    ///
    /// @throws ColdReadException within [#inMemory]
    public static void beforeFile() {
        if (ONLY.isBound() && ONLY.get() == Limit.MEMORY) {
            throw new ColdReadException();
        }
    }

    /// As [#beforeFile], for a file that may have to be opened.
    ///
    /// @throws ColdReadException within [#inOpenFiles] and [#inMemory]
    public static void beforeOpen() {
        if (ONLY.isBound() && ONLY.get() != Limit.PAGE_CACHE) {
            throw new ColdReadException();
        }
    }

    /// Returns whether this thread may wait in a system call. A virtual thread would hold its carrier meanwhile.
    public static boolean mayBlock() {
        return !Thread.currentThread().isVirtual() && !ONLY.isBound();
    }

    /// Announces a wait for the disk.
    ///
    /// @throws ColdReadException within [#only], [#inOpenFiles] and [#inMemory]
    public static void beforeWait() {
        if (ONLY.isBound()) {
            throw new ColdReadException();
        }
    }
}
