package io.weirlog.server.coordinator;

import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Fails unanswered calls when the node stops. It drops their retries, so their threads would wait for ever.
/// Thread-safe.
public final class CallsInFlight implements AutoCloseable {
    private final Map<Object, CompletableFuture<?>> answers = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public <A> CompletableFuture<A> untilClosed(CompletableFuture<A> answer) {
        var key = new Object();
        answers.put(key, answer);
        var _ = answer.whenComplete((_, _) -> answers.remove(key));
        if (closed) {
            fail(answer);
        }
        return answer;
    }

    private static void fail(CompletableFuture<?> answer) {
        answer.completeExceptionally(new ProblemException(ServerProblems.shuttingDown()));
    }

    @Override
    public void close() {
        closed = true;
        answers.values().forEach(CallsInFlight::fail);
    }
}
