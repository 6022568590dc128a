package io.weirlog.replication.partition;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/// The pending requests for a proof of leadership, in arrival order. Only the owner thread may call it.
final class ProofRequests {
    private static final int REQUESTS_MAX = 100_000;

    private record Request(
            long number, boolean needsFollowers, long deadlineNanos, CompletableFuture<Boolean> answer) {}

    private final ArrayDeque<Request> queue = new ArrayDeque<>();
    private long last;

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /// Queues a request. If the queue is full, completes `answer` with false and returns false.
    boolean add(boolean needsFollowers, long deadlineNanos, CompletableFuture<Boolean> answer) {
        if (queue.size() >= REQUESTS_MAX) {
            answer.complete(false);
            return false;
        }
        last++;
        queue.add(new Request(last, needsFollowers, deadlineNanos, answer));
        return true;
    }

    /// Returns the number of the newest request. Numbers start at 1.
    long newest() {
        return last;
    }

    void proved(long number, boolean byFollowers) {
        for (var requests = queue.iterator(); requests.hasNext(); ) {
            var request = requests.next();
            if (request.number > number) {
                return;
            }
            if (byFollowers || !request.needsFollowers) {
                requests.remove();
                request.answer.complete(true);
            }
        }
    }

    void expire(long nowNanos) {
        queue.removeIf(request -> request.deadlineNanos - nowNanos <= 0 && request.answer.complete(false));
    }

    /// Answers all requests with false, because the leadership has ended.
    void drain() {
        for (var first = queue.poll(); first != null; first = queue.poll()) {
            first.answer.complete(false);
        }
    }
}
