package io.weirlog.deploy.cluster;

import static io.weirlog.testing.Await.await;

import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Records;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// A program that takes numbered steps on a [FullCluster], and checks their results at the end. A step returns when its
/// work is acknowledged. Any exception fails the test.
abstract class SteppedLoad implements AutoCloseable {
    final WeirlogClient client;

    private final Duration pause;
    private final int roundSteps;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private volatile int goal;
    private volatile boolean stopping;

    /// @param pause between two steps, unless the test waits for them; it leaves the processors to restarting nodes
    /// @param roundSteps so many steps in a row do each kind of work
    SteppedLoad(FullCluster cluster, Duration pause, int roundSteps) {
        this.client = cluster.program().build();
        this.pause = pause;
        this.roundSteps = roundSteps;
    }

    abstract void step(int number);

    /// Checks the results of all steps, and returns their counts in words.
    abstract String check(int steps);

    final void start() {
        running = CompletableFuture.runAsync(
                this::run, Thread.ofPlatform().name(getClass().getSimpleName()).daemon()::start);
    }

    private void run() {
        while (!stopping) {
            step(acknowledged.get());
            acknowledged.incrementAndGet();
            if (acknowledged.get() >= goal) {
                LockSupport.parkNanos(pause.toNanos());
            }
        }
    }

    /// Waits until each load has done each kind of its work once more.
    static void awaitRound(List<SteppedLoad> loads) {
        loads.forEach(load -> load.goal = load.acknowledged.get() + load.roundSteps);
        loads.forEach(load -> await(load.getClass().getSimpleName() + " goes on", () -> {
            load.running.getNow(null);
            return load.acknowledged.get() >= load.goal;
        }));
    }

    final void stop() {
        stopping = true;
    }

    final void finish() {
        stop();
        running.orTimeout(2, TimeUnit.MINUTES).join();
        System.out.println(check(acknowledged.get()));
    }

    /// Returns the committed values of a topic, in the order of partitions and offsets.
    final List<Integer> numbers(String topic) {
        return Records.committed(client, topic).stream()
                .map(record -> Integer.valueOf(record.valueText().orElseThrow()))
                .toList();
    }

    @Override
    public final void close() {
        stop();
        client.close();
    }
}
