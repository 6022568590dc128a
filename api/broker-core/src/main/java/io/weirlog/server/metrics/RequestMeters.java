package io.weirlog.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.weirlog.server.MeterSet;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/// Meters for request latency by method and outcome, for append stages, and for open streams. Clients cannot inflate
/// the number of series, because unknown methods never reach this class.
final class RequestMeters implements AutoCloseable {
    private static final String PACKAGE = "weirlog.v1.";
    private static final List<Duration> DURATIONS = List.of(
            Duration.ofNanos(100_000),
            Duration.ofNanos(500_000),
            Duration.ofMillis(1),
            Duration.ofMillis(2),
            Duration.ofMillis(5),
            Duration.ofMillis(10),
            Duration.ofMillis(20),
            Duration.ofMillis(50),
            Duration.ofMillis(100),
            Duration.ofMillis(500),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Duration.ofSeconds(10));

    private final MeterSet meters;
    private final Map<String, Method> methods = new ConcurrentHashMap<>();
    private final Map<AppendStage, Timer> stages = new EnumMap<>(AppendStage.class);
    private final Map<String, LongAdder> streams = new ConcurrentHashMap<>();
    private final LongAdder calls = new LongAdder();
    private final Counter refused;

    RequestMeters(MeterRegistry registry) {
        this.meters = new MeterSet(registry);
        this.refused = meters.counter(
                "weirlog.calls.refused", "Calls refused since their address had client.max.calls.per.address open");
        meters.gauge("weirlog.calls.open", "Calls of clients that are open, streams among them", calls::sum);
        for (var stage : AppendStage.values()) {
            stages.put(
                    stage,
                    meters.timer(
                            "weirlog.append.stage",
                            "Time that appends to partitions led here spend in each stage",
                            DURATIONS,
                            "stage",
                            stage.tag()));
        }
    }

    /// Returns the count of open calls, which the caller updates.
    LongAdder calls() {
        return calls;
    }

    /// Registers a gauge for the memory that one kind of request holds.
    void memory(String kind, Supplier<Number> bytes) {
        meters.gauge("weirlog.request.memory.bytes", "Memory that requests hold", bytes, "kind", kind);
    }

    /// Counts a call that was refused because its address had too many calls open.
    void refused() {
        refused.increment();
    }

    /// Returns the method's name without the common package prefix.
    static String tag(String method) {
        return method.startsWith(PACKAGE) ? method.substring(PACKAGE.length()) : method;
    }

    /// The timers of one method. Frequent callers should keep the instance.
    final class Method {
        private final String name;
        /// Keyed by the code alone, so that a lookup allocates no key.
        private final Map<String, Timer> byOutcome = new ConcurrentHashMap<>();

        private Method(String name) {
            this.name = name;
        }

        /// @param code `OK`, or the name of an error
        void request(String code, long nanos) {
            byOutcome.computeIfAbsent(code, this::timer).record(nanos, TimeUnit.NANOSECONDS);
        }

        private Timer timer(String code) {
            return meters.timer(
                    "weirlog.request",
                    "Time from a request's arrival to its response",
                    DURATIONS,
                    "method",
                    tag(name),
                    "code",
                    code);
        }
    }

    Method method(String name) {
        return Objects.requireNonNull(methods.computeIfAbsent(name, Method::new));
    }

    void append(AppendTimes append) {
        stages.forEach((stage, timer) -> timer.record(append.nanos(stage), TimeUnit.NANOSECONDS));
    }

    /// Returns the count of a method's open streams, which the caller updates.
    LongAdder open(String method) {
        return Objects.requireNonNull(streams.computeIfAbsent(method, _ -> {
            var open = new LongAdder();
            meters.gauge("weirlog.streams.open", "Streams of clients that are open", open::sum, "method", tag(method));
            return open;
        }));
    }

    @Override
    public void close() {
        meters.close();
    }
}
