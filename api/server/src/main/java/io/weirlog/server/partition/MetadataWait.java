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
    /// Where no controller tells how new the metadata have to be.
    private static final long WAIT_MILLIS_MAX = 1_000;
    /// More are judged at once.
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

    /// @param caughtUp completes once the metadata here have what anybody was told of before; fails if nobody can
    ///     tell
    /// @param executor where requests go on
    MetadataWait(Supplier<CompletableFuture<Void>> caughtUp, Executor executor) {
        this.caughtUp = caughtUp;
        this.executor = executor;
    }

    /// Completes at once if it is so, or else on the executor, as soon as it is or surely is not.
    CompletableFuture<Void> await(BooleanSupplier arrived) {
        if (arrived.getAsBoolean() || waiting.size() >= WAITING_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        var waiter = new Waiter(arrived, new CompletableFuture<>());
        waiting.add(waiter);
        // A change between the two looks told nobody.
        waiter.look();
        // Appends come on the network's threads, and this node's own member of the quorum may wait for its disk
        // before it takes the question.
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
