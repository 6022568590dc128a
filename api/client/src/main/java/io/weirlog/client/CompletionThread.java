package io.weirlog.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Completes the application's futures in order, on a dedicated thread. A callback that waited for a response on a
/// network thread would block that response, and all others on the same connections.
final class CompletionThread {
    private static final int IDLE_SECONDS_MAX = 10;

    private final ThreadPoolExecutor thread;
    private final SenderThread own = new SenderThread();

    /// The thread starts on demand and exits when idle.
    CompletionThread(String name) {
        thread = new ThreadPoolExecutor(1, 1, IDLE_SECONDS_MAX, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            var one = new Thread(task, name);
            one.setDaemon(true);
            return one;
        });
        thread.allowCoreThreadTimeOut(true);
    }

    /// Returns a future with the same result whose callbacks do not run on a network thread.
    <T> CompletableFuture<T> passedOn(CompletableFuture<T> answer) {
        if (answer.isDone()) {
            return answer;
        }
        var passed = new SenderFuture<T>(own);
        // The copy wraps a failure in a CompletionException, as callbacks expect of a dependent stage.
        var unused = answer.copy().whenCompleteAsync((result, failure) -> complete(passed, result, failure), thread);
        return passed;
    }

    private <T> void complete(CompletableFuture<T> future, T result, @Nullable Throwable failure) {
        own.begin();
        if (failure == null) {
            future.complete(result);
        } else {
            future.completeExceptionally(failure);
        }
        own.end();
    }
}
