package io.weirlog.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A future that a [SenderThread] completes; its dependent stages have the same type. Waiting for one on that thread
/// would deadlock, so the wait throws instead.
class SenderFuture<T> extends CompletableFuture<T> {
    final SenderThread thread;

    SenderFuture(SenderThread thread) {
        this.thread = thread;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new SenderFuture<>(thread);
    }

    @Override
    public T join() {
        beforeWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        beforeWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        beforeWait();
        return super.get(timeout, unit);
    }

    private void beforeWait() {
        if (isDone()) {
            return;
        }
        if (thread.isCurrent()) {
            throw new IllegalStateException(
                    "this callback runs on the thread that completes this future, so waiting here would deadlock:"
                            + " compose the futures, or use thenApplyAsync and the like");
        }
        thread.awaited();
    }
}
