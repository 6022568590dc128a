package io.weirlog.replication.partition;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/// Those who want to know whether a leader still leads, in the order in which they asked. For the owner thread.
final class ProofRequests {
    private static final int REQUESTS_MAX = 100_000;

    private record Request(long number, long deadlineNanos, CompletableFuture<Boolean> answer) {}

    private final ArrayDeque<Request> queue = new ArrayDeque<>();
    private long last;

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /// False if too many wait; then the answer has been given.
    boolean add(long deadlineNanos, CompletableFuture<Boolean> answer) {
        if (queue.size() >= REQUESTS_MAX) {
            answer.complete(false);
            return false;
        }
        last++;
        queue.add(new Request(last, deadlineNanos, answer));
        return true;
    }

    /// Of the newest request; above 0.
    long newest() {
        return last;
    }

    void proved(long number) {
        for (var first = queue.peek(); first != null && first.number <= number; first = queue.peek()) {
            queue.remove();
            first.answer.complete(true);
        }
    }

    void expire(long nowNanos) {
        queue.removeIf(request -> request.deadlineNanos - nowNanos <= 0 && request.answer.complete(false));
    }

    /// The leader leads no more.
    void drain() {
        for (var first = queue.poll(); first != null; first = queue.poll()) {
            first.answer.complete(false);
        }
    }
}
