package io.weirlog.server.mover;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.server.coordinator.Leadership;
import io.weirlog.server.delay.DelayedTopic;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Runs a mover for each partition of `__delayed` that this broker leads. Thread-safe.
final class DelayMovers implements MetadataListener, AutoCloseable {
    private static final long STOP_MILLIS_MAX = 1_000;

    private final BrokerId self;
    private final StepRunner.Dependencies shared;
    private final Map<Leadership, StepRunner> running = new HashMap<>();
    private boolean closed;

    DelayMovers(BrokerId self, StepRunner.Dependencies shared) {
        this.self = self;
        this.shared = shared;
    }

    @Override
    public synchronized void onSnapshot(MetadataImage image) {
        var topic = DelayedTopic.TOPIC.in(image);
        if (closed || topic.isEmpty()) {
            return;
        }
        var led = topic.get().partitions().stream()
                .filter(partition -> partition.leader().equals(Optional.of(self)))
                .map(partition -> new Leadership(
                        new TopicPartition(topic.get().id(), partition.partition()), partition.leaderEpoch()))
                .collect(Collectors.toSet());
        running.forEach((step, runner) -> {
            if (!led.contains(step)) {
                var _ = runner.stop();
            }
        });
        running.keySet().retainAll(led);
        led.forEach(step -> running.computeIfAbsent(step, this::start));
    }

    private StepRunner start(Leadership step) {
        var runner = new StepRunner(step, shared);
        Thread.ofVirtual().name("weirlog-delay-" + step.partition().partition()).start(runner);
        return runner;
    }

    @Override
    public void close() {
        stopAll()
                .exceptionally(_ -> null)
                .completeOnTimeout(null, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    private synchronized CompletableFuture<Void> stopAll() {
        closed = true;
        return CompletableFuture.allOf(
                running.values().stream().map(StepRunner::stop).toArray(CompletableFuture<?>[]::new));
    }
}
