package io.weirlog.deploy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.weirlog.fixture.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;

/// The threads of a load, which work until they are stopped together. The first failure of one fails the test.
public final class LoadThreads implements AutoCloseable {
    private static final Duration END_MAX = Duration.ofMinutes(2);

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Throwable> firstFailure = new CompletableFuture<>();
    private final CountDownLatch stopped = new CountDownLatch(1);

    @FunctionalInterface
    public interface Work {
        void run() throws Exception;
    }

    public void start(String name, Work work) {
        threads.add(Thread.ofPlatform().name(name).daemon().start(() -> {
            try {
                work.run();
            } catch (Exception | Error e) {
                fail(e);
            }
        }));
    }

    /// Records a failure that a callback has learned of.
    public void fail(Throwable failure) {
        firstFailure.complete(failure);
    }

    public boolean goesOn() {
        return stopped.getCount() > 0;
    }

    /// Paces a loop, and returns false as soon as it must end.
    public boolean goesOnAfter(Duration pause) {
        return !Uninterruptibles.awaitUninterruptibly(stopped, pause);
    }

    public void assertNoFailure() {
        if (firstFailure.isDone()) {
            throw new AssertionError("the load has failed: " + firstFailure.join(), firstFailure.join());
        }
    }

    /// Waits for the load's progress, and fails at once if the load does.
    public void await(String what, BooleanSupplier condition) {
        Await.await(what, () -> {
            assertNoFailure();
            return condition.getAsBoolean();
        });
    }

    /// Stops the threads, and waits until they have ended without a failure.
    public void finish() {
        close();
        threads.forEach(thread -> Await.await(() -> thread.getName() + " ends", END_MAX, () -> !thread.isAlive()));
        assertNoFailure();
    }

    /// Stops the threads without waiting for them.
    @Override
    public void close() {
        stopped.countDown();
    }
}
