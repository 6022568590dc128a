package io.weirlog.server.metrics;

import io.weirlog.common.TopicId;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.TopicTraffic.Totals;
import io.weirlog.scheduler.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;

/// Each topic's write and read rates on this broker over about the last 15 seconds. They serve occasional viewers, who
/// have no earlier counter value to compute a rate from. Thread-safe.
public final class TopicRates implements AutoCloseable {
    private static final int WINDOW_SECONDS = 15;
    private static final int SAMPLE_SECONDS = 5;
    private static final int SAMPLES_MAX = WINDOW_SECONDS / SAMPLE_SECONDS;

    private final ReplicaManager partitions;
    private final ScheduledFuture<?> sampling;
    /// The recent samples of the traffic counters, the oldest first.
    private final Deque<Sample> samples = new ArrayDeque<>();

    private record Sample(long atNanos, Map<TopicId, Totals> totals) {}

    /// Rates per second.
    public record Rates(double recordsWritten, double bytesWritten, double bytesRead) {}

    /// @param timers runs short tasks
    public TopicRates(ReplicaManager partitions, ScheduledExecutorService timers) {
        this.partitions = partitions;
        sample();
        sampling = Scheduler.every(Duration.ofSeconds(SAMPLE_SECONDS), timers, "topic-rates", this::sample);
    }

    private synchronized void sample() {
        partitions.traffic().keepOnly(partitions.hosted().ledBytes().keySet());
        samples.addLast(new Sample(System.nanoTime(), partitions.traffic().totals()));
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }

    /// Returns the rates of the topics that had traffic.
    public synchronized Map<TopicId, Rates> now() {
        var first = samples.getFirst();
        // Divide by at least a second, or a single batch right after the start would show as a huge rate.
        double seconds = Math.max(1, (System.nanoTime() - first.atNanos) / 1e9);
        var rates = new HashMap<TopicId, Rates>();
        partitions.traffic().totals().forEach((id, now) -> {
            var then = first.totals.getOrDefault(id, Totals.NONE);
            if (!now.equals(then)) {
                rates.put(
                        id,
                        new Rates(
                                perSecond(then.recordsWritten(), now.recordsWritten(), seconds),
                                perSecond(then.bytesWritten(), now.bytesWritten(), seconds),
                                perSecond(then.bytesRead(), now.bytesRead(), seconds)));
            }
        });
        return rates;
    }

    /// The rate is never negative, although a topic's counters restart at 0 when it leaves this broker and returns.
    private static double perSecond(long then, long now, double seconds) {
        return Math.max(0, now - then) / seconds;
    }

    @Override
    public void close() {
        sampling.cancel(false);
    }
}
