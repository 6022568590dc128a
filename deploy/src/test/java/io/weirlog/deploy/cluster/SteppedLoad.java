package io.weirlog.deploy.cluster;

import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Records;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A program that takes numbered steps on a [FullCluster], and checks their results at the end. A step returns when its
/// work is acknowledged. Any exception fails the test.
abstract class SteppedLoad implements AutoCloseable {
    final WeirlogClient client;

    private final Duration pause;
    private final int roundSteps;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final LoadThreads threads = new LoadThreads();
    private volatile int goal;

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
        threads.start(getClass().getSimpleName(), this::run);
    }

    private void run() {
        do {
            step(acknowledged.get());
        } while (threads.goesOnAfter(acknowledged.incrementAndGet() < goal ? Duration.ZERO : pause));
    }

    /// Waits until each load has done each kind of its work once more.
    static void awaitRound(List<SteppedLoad> loads) {
        loads.forEach(load -> load.goal = load.acknowledged.get() + load.roundSteps);
        for (var load : loads) {
            load.threads.await(
                    load.getClass().getSimpleName() + " goes on", () -> load.acknowledged.get() >= load.goal);
        }
    }

    final void stop() {
        threads.close();
    }

    final void finish() {
        threads.finish();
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
