package io.weirlog.server.partition;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Delays requests that name a topic or partition unknown to this broker until its metadata are as new as the request.
/// Other brokers may know the name already. Thread-safe.
final class MetadataWait implements MetadataListener {
    /// The longest wait, for when no controller confirms that the metadata are up to date.
    private static final long WAIT_MILLIS_MAX = 1_000;
    /// Requests beyond this number proceed without waiting.
    private static final int WAITING_MAX = 1_000;

    private final Supplier<CompletableFuture<Void>> caughtUp;
    private final Executor executor;
    private final Set<Waiter> waiting = ConcurrentHashMap.newKeySet();

    private record Waiter(BooleanSupplier arrived, CompletableFuture<Void> over) {
        void look() {
            if (arrived.getAsBoolean()) {
                over.complete(null);
            }
        }
    }

    /// @param caughtUp completes once the local metadata include all changes acknowledged so far; fails if that cannot
    ///     be confirmed
    /// @param executor resumes the requests that have waited
    MetadataWait(Supplier<CompletableFuture<Void>> caughtUp, Executor executor) {
        this.caughtUp = caughtUp;
        this.executor = executor;
    }

    /// Completes at once if `arrived` is true. Otherwise it completes on the executor once `arrived` is true, the
    /// metadata have caught up, or the wait times out.
    CompletableFuture<Void> await(BooleanSupplier arrived) {
        if (arrived.getAsBoolean() || waiting.size() >= WAITING_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        var waiter = new Waiter(arrived, new CompletableFuture<>());
        waiting.add(waiter);
        // Check again: a change just before the waiter was added has not notified it.
        waiter.look();
        // Use the executor, because appends arrive on network threads, and this node's quorum member may block on its
        // disk before it accepts the request.
        executor.execute(() -> {
            var _ = caughtUp.get().thenRun(() -> waiter.over.complete(null));
        });
        return waiter.over
                .completeOnTimeout(null, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .whenCompleteAsync((_, _) -> waiting.remove(waiter), executor);
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        waiting.forEach(Waiter::look);
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        if (!events.isEmpty()) {
            waiting.forEach(Waiter::look);
        }
    }
}
