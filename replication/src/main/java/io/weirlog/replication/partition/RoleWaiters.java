package io.weirlog.replication.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The callers that wait until a partition has the role of its newest assignment.
final class RoleWaiters {
    /// Completes when all assignments so far have settled. The thread that hands them over writes it; any may read it.
    private volatile CompletableFuture<Void> handedOver = CompletableFuture.completedFuture(null);
    /// Only the owner thread uses this list.
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    /// Completes once the partition has taken the role of the latest assignment handed over, or has failed to.
    CompletableFuture<Void> settled() {
        return handedOver;
    }

    /// Registers another assignment, and returns the signal to complete when it has settled.
    CompletableFuture<Void> next() {
        var signal = new CompletableFuture<Void>();
        var before = handedOver;
        handedOver = before.isDone() ? signal : CompletableFuture.allOf(before, signal);
        return signal;
    }

    /// Registers the signal of an assignment that has reached the owner.
    void taken(CompletableFuture<Void> signal) {
        waiting.add(signal);
    }

    /// Completes all waiting signals, because the newest assignment has taken effect.
    void signal() {
        waiting.forEach(signal -> signal.complete(null));
        waiting.clear();
    }
}
