package io.weirlog.replication.execution;

import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.IoCall;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Threads that wait for a disk on behalf of parked readers, in the order of their arrival. Each reader has one entry
/// in the queue, so the limits on requests and streams bound it.
public final class ReadPool implements AutoCloseable {
    private static final ThreadFactory THREADS =
            Thread.ofPlatform().daemon().name("weirlog-read-", 0).factory();

    private final ThreadPoolExecutor threads;
    private final Duration queuedMax;

    public ReadPool(int threadsMax, Duration queuedMax) {
        this.queuedMax = queuedMax;
        // The last readers of a stopping node read for themselves.
        threads = new ThreadPoolExecutor(
                threadsMax,
                threadsMax,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                THREADS,
                (read, _) -> read.run());
        threads.allowCoreThreadTimeOut(true);
    }

    /// Runs a read and waits for it. A read that has begun is never abandoned, even after an interrupt, because it
    /// writes to the caller's buffer. Its deadline is that of the `DiskWatch`.
    ///
    /// @throws SystemLimitException if the read has not begun in time
    public <T> T await(IoCall<T> read) throws IOException {
        CachedReads.beforeWait();
        var result = new CompletableFuture<T>();
        Runnable task = () -> {
            try {
                result.complete(read.run());
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        };
        threads.execute(task);
        boolean ended = result.handle((_, _) -> true)
                .completeOnTimeout(false, queuedMax.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        if (!ended && threads.remove(task)) {
            throw new SystemLimitException("too many reads wait for the disk", new TimeoutException());
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw e;
            }
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
