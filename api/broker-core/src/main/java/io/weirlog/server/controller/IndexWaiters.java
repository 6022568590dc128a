package io.weirlog.server.controller;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Lets callers wait until this node's metadata reach an index.
public final class IndexWaiters implements MetadataListener {
    private final Executor executor;
    private final TreeMap<Long, List<CompletableFuture<Void>>> waiting = new TreeMap<>();
    private long index;

    /// @param executor completes the futures, because the feed's thread must not block
    public IndexWaiters(Executor executor) {
        this.executor = executor;
    }

    /// Completes once an image of at least `wanted` was published, or with a timeout after `wait`.
    CompletableFuture<Void> reached(long wanted, Duration wait) {
        var waiter = new CompletableFuture<Void>();
        synchronized (waiting) {
            if (index >= wanted) {
                return CompletableFuture.completedFuture(null);
            }
            waiting.computeIfAbsent(wanted, _ -> new ArrayList<>()).add(waiter);
        }
        return waiter.orTimeout(wait.toMillis(), TimeUnit.MILLISECONDS).whenComplete((_, failure) -> {
            if (failure != null) {
                forget(wanted);
            }
        });
    }

    /// Removes timed-out waiters, which would otherwise accumulate on a node that is cut off from the controllers.
    private void forget(long wanted) {
        synchronized (waiting) {
            waiting.computeIfPresent(wanted, (_, waiters) -> {
                waiters.removeIf(CompletableFuture::isDone);
                return waiters.isEmpty() ? null : waiters;
            });
        }
    }

    int waiting() {
        synchronized (waiting) {
            return waiting.values().stream().mapToInt(List::size).sum();
        }
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        var reached = new ArrayList<CompletableFuture<Void>>();
        synchronized (waiting) {
            index = image.index();
            var head = waiting.headMap(index, true);
            head.values().forEach(reached::addAll);
            head.clear();
        }
        if (!reached.isEmpty()) {
            executor.execute(() -> reached.forEach(waiter -> waiter.complete(null)));
        }
    }
}
