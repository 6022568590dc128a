package io.weirlog.replication.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The callers that wait until a partition has the role of its newest assignment.
final class RoleWaiters {
    /// Of the assignments handed over so far. Written by the thread that hands them over, for any.
    private volatile CompletableFuture<Void> handedOver = CompletableFuture.completedFuture(null);
    /// For the owner thread.
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    /// Completes once the role is that of the latest assignment handed over, whatever came of it.
    CompletableFuture<Void> settled() {
        return handedOver;
    }

    /// One more assignment is to be waited for, until the signal that is returned completes.
    CompletableFuture<Void> next() {
        var signal = new CompletableFuture<Void>();
        var before = handedOver;
        handedOver = before.isDone() ? signal : CompletableFuture.allOf(before, signal);
        return signal;
    }

    /// The owner has got the assignment.
    void taken(CompletableFuture<Void> signal) {
        waiting.add(signal);
    }

    /// The role is what the newest assignment says.
    void signal() {
        waiting.forEach(signal -> signal.complete(null));
        waiting.clear();
    }
}
