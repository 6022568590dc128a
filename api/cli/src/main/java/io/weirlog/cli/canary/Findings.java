package io.weirlog.cli.canary;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.cli.canary.Failure.Cause;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Counts and logs the failures of all probes, and keeps the one that decides the run. Thread-safe.
final class Findings {
    private final Map<Cause, Counter> anomalies = new EnumMap<>(Cause.class);
    private final Consumer<String> log;
    private Optional<Failure> verdict = Optional.empty();

    Findings(MeterRegistry registry, Consumer<String> log) {
        this.log = log;
        Cause.ANOMALIES.forEach(
                cause -> anomalies.put(cause, registry.counter("weirlog.canary.anomalies", "kind", cause.label())));
    }

    /// Takes the failures of one event, which share a line of the log.
    synchronized void add(List<Failure> failures) {
        if (failures.isEmpty()) {
            return;
        }
        for (var failure : failures) {
            Optional.ofNullable(anomalies.get(failure.cause())).ifPresent(Counter::increment);
        }
        var first = failures.getFirst();
        log.accept(first.line() + (failures.size() > 1 ? " (and " + (failures.size() - 1) + " more)" : ""));
        if (verdict.isEmpty()
                || (anomalies.containsKey(first.cause())
                        && !anomalies.containsKey(verdict.get().cause()))) {
            verdict = Optional.of(first);
        }
    }

    /// Returns the first anomaly, or else the first outage.
    synchronized Optional<Failure> verdict() {
        return verdict;
    }

    Map<Cause, Long> anomalies() {
        var counts = new EnumMap<Cause, Long>(Cause.class);
        anomalies.forEach((cause, counter) -> counts.put(cause, (long) counter.count()));
        return counts;
    }
}
