package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ThreadedExecution;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NetworkThreadTest {
    private final CountingLoop loop = new CountingLoop();

    /// Counts the tasks that wake the loop if it sleeps.
    private static final class CountingLoop extends SingleThreadIoEventLoop {
        final AtomicInteger wakeUps = new AtomicInteger();

        CountingLoop() {
            super(null, new DefaultThreadFactory("loop", true), NioIoHandler.newFactory());
        }

        @Override
        public void execute(Runnable task) {
            wakeUps.incrementAndGet();
            super.execute(task);
        }
    }

    @AfterEach
    void stop() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void theAnswersOfOneTurnWakeTheLoopOnce() throws InterruptedException {
        var first = new CountDownLatch(1);
        new NetworkThread(loop).execute(first::countDown);
        assertTrue(first.await(20, TimeUnit.SECONDS));

        var answers = new CountDownLatch(50);
        CallerRunsExecutor.within(() -> {
            for (var i = 0; i < 50; i++) {
                new NetworkThread(loop).execute(answers::countDown);
            }
        });

        assertTrue(answers.await(20, TimeUnit.SECONDS));
        assertEquals(2, loop.wakeUps.get());
    }

    @Test
    void aFetchDoesNotWaitForTheRestOfATurnOnOneOfSeveralDisks() throws Exception {
        assertEquals(0, wakeUpsDuringATurn(new ThreadedExecution(2), new NetworkThread(loop)));
        assertEquals(0, wakeUpsDuringATurn(new ThreadedExecution(1), new NetworkThread(loop)::executeForAnyDisk));
        assertEquals(1, wakeUpsDuringATurn(new ThreadedExecution(2), new NetworkThread(loop)::executeForAnyDisk));
    }

    private int wakeUpsDuringATurn(Execution execution, Executor network) throws Exception {
        var syncs = execution.onDisk(Path.of("a")).pool(Execution.Job.SYNC, 1);
        var before = loop.wakeUps.get();
        var during = CompletableFuture.supplyAsync(
                () -> {
                    network.execute(() -> {});
                    return loop.wakeUps.get() - before;
                },
                syncs);
        syncs.shutdown();
        assertTrue(syncs.awaitEnd(20_000));
        assertEquals(1, loop.wakeUps.get() - before);
        return during.get(20, TimeUnit.SECONDS);
    }
}
