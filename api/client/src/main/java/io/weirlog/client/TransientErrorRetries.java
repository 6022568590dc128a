package io.weirlog.client;

import io.weirlog.v1.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Schedules the retries of partitions with transient errors.
final class TransientErrorRetries {
    private final Map<PartitionReading, Long> resumeAtNanos = new HashMap<>();
    private final long patienceNanos;

    /// @param patienceNanos how long a partition may fail before the application gets the error
    TransientErrorRetries(long patienceNanos) {
        this.patienceNanos = patienceNanos;
    }

    /// Schedules a retry of the partition after a backoff.
    ///
    /// @return false if the partition has been failing for too long
    boolean tryAgain(PartitionReading reading, Problem problem) {
        var nowNanos = System.nanoTime();
        var attempts = reading.troubled(nowNanos);
        var jitter = ThreadLocalRandom.current().nextDouble();
        var decision = RetryPolicy.DEFAULT.repeatable(problem, attempts, Long.MAX_VALUE, jitter);
        var delayMillis = decision instanceof RetryPolicy.Retry retry
                ? retry.delayMillis()
                : RetryPolicy.DEFAULT.delayMillis(attempts, jitter);
        resumeAtNanos.put(reading, nowNanos + TimeUnit.MILLISECONDS.toNanos(delayMillis));
        if (reading.troubledNanos(nowNanos) >= patienceNanos) {
            reading.complained();
            return false;
        }
        return true;
    }

    /// Removes and returns the partitions whose retry is due.
    List<PartitionReading> takeDue() {
        if (resumeAtNanos.isEmpty()) {
            return List.of();
        }
        var nowNanos = System.nanoTime();
        var due = resumeAtNanos.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue() >= 0)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(resumeAtNanos::remove);
        return due;
    }

    void forget(Predicate<PartitionReading> which) {
        resumeAtNanos.keySet().removeIf(which);
    }
}
