package io.weirlog.cli.canary;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// A canary in the background, which ends when the test says so.
final class RunningCanary implements AutoCloseable {
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final FutureTask<CanaryReport> run;
    private volatile boolean over;
    private volatile boolean signalled;
    private volatile Duration paused = Duration.ZERO;

    private RunningCanary(boolean verifies, String topic, Duration outageMax, String... addresses) {
        this(verifies, topic, outageMax, Optional.empty(), addresses);
    }

    RunningCanary(boolean verifies, String topic, Duration outageMax, Optional<Integer> replicas, String... addresses) {
        var clock = new RunningClock(
                () -> System.nanoTime() + paused.toNanos(), () -> Instant.now().plus(paused));
        var options = new CanaryOptions(topic, Duration.ofMillis(50), outageMax, replicas, clock);
        run = new FutureTask<>(() -> {
            try (clock;
                    var client = WeirlogClient.builder()
                            .bootstrap(addresses)
                            .requestTimeout(options.requestTimeout())
                            .build();
                    var canary = new Canary(client, options, registry, log::add)) {
                if (verifies) {
                    canary.verify(_ -> over, () -> signalled);
                } else {
                    canary.watch(() -> over || signalled);
                }
                return canary.report();
            }
        });
        Thread.ofPlatform().start(run);
    }

    /// Runs as with `--for`.
    static RunningCanary verifying(String topic, Duration outageMax, String... addresses) {
        return new RunningCanary(true, topic, outageMax, addresses);
    }

    static RunningCanary watching(String topic, Duration outageMax, String... addresses) {
        return new RunningCanary(false, topic, outageMax, addresses);
    }

    /// Waits until each of the first partitions has returned further records.
    void awaitReads(int partitions) {
        IntStream.range(0, partitions).forEach(partition -> {
            double before = read(partition);
            await(() -> "reads of partition " + partition + ": " + log, () -> read(partition) >= before + 3);
        });
    }

    private double read(int partition) {
        return registry.counter("weirlog.canary.records", "partition", Integer.toString(partition), "result", "read")
                .count();
    }

    /// Advances the clocks as one pause of the process would.
    void pause(Duration length) {
        paused = length;
    }

    void awaitLine(String start) {
        await(() -> start + " in " + log, () -> log.stream().anyMatch(line -> line.startsWith(start)));
    }

    CanaryReport end() throws Exception {
        over = true;
        return run.get(1, TimeUnit.MINUTES);
    }

    /// Stops the run as a signal would.
    CanaryReport signal() throws Exception {
        signalled = true;
        return run.get(1, TimeUnit.MINUTES);
    }

    void assertFails(String start) throws Exception {
        var line = end().failure().map(Failure::line).orElse("passed");
        assertTrue(line.startsWith(start), line);
    }

    @Override
    public void close() {
        run.cancel(true);
    }
}
