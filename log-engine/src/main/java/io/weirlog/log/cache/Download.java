package io.weirlog.log.cache;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A download from the store, shared by all readers that need it. It continues when they stop waiting. Thread-safe.
public final class Download {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);

    private final Downloads owner;
    private final Set<Runnable> watchers = new LinkedHashSet<>();
    private boolean over;
    private boolean requested;
    private @Nullable ArchiveReadException failure;

    Download(Downloads owner) {
        this.owner = owner;
    }

    /// Completes with true when the download ends (see [#watch]), or with false on a timer thread after `millis`.
    public CompletableFuture<Boolean> endsWithin(long millis) {
        var ended = new CompletableFuture<Boolean>();
        var cancelTimer = owner.after(millis, () -> ended.complete(false));
        var unwatch = watch(() -> ended.complete(true));
        return ended.whenComplete((_, _) -> {
            cancelTimer.run();
            unwatch.run();
        });
    }

    /// Runs `wake` once, on any thread, when the download has succeeded, failed or passed its deadline.
    ///
    /// @return cancels the wait
    public Runnable watch(Runnable wake) {
        synchronized (this) {
            if (!over) {
                watchers.add(wake);
                return () -> unwatch(wake);
            }
        }
        wake.run();
        return () -> {};
    }

    private synchronized void unwatch(Runnable wake) {
        watchers.remove(wake);
    }

    synchronized boolean isOver() {
        return over;
    }

    /// Returns whether a reader waits, or has asked since the previous call.
    synchronized boolean pollDemand() {
        boolean wanted = requested || !watchers.isEmpty();
        requested = false;
        return wanted;
    }

    /// Returns the exception for a reader that has not found the result in the cache.
    synchronized IOException obstacle() {
        requested = true;
        return failure == null ? new NotCachedException(this) : failure;
    }

    void end(@Nullable ArchiveReadException cause) {
        List<Runnable> woken;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            failure = cause;
            woken = List.copyOf(watchers);
            watchers.clear();
        }
        for (var wake : woken) {
            try {
                wake.run();
            } catch (RuntimeException e) {
                LOG.debug("a reader of the archive has stopped", e);
            }
        }
    }
}
