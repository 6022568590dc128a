package io.weirlog.server.request;

import io.weirlog.metadata.access.QuotaKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A client's place in the queue of a quota. Its use is counted when the turn is granted.
///
/// @param granted completes at the turn. Cancelling it gives up the place.
/// @param quota the quota with the longest expected wait
/// @param ahead the number of requests queued before this one
/// @param memory counts what the client holds while it waits
public record Turn(
        CompletableFuture<Void> granted, QuotaKey quota, Duration expectedWait, int ahead, MemoryBudget memory) {
    /// A turn without a wait.
    public static final Turn NOW = new Turn(
            CompletableFuture.completedFuture(null), QuotaKey.REQUESTS_PER_SECOND, Duration.ZERO, 0, _ -> true);

    public boolean isGranted() {
        return granted.isDone() && !granted.isCompletedExceptionally();
    }

    /// Leaves the queue. Returns false if the wait has already ended.
    public boolean withdraw() {
        return !granted.isDone() && granted.cancel(false);
    }
}
