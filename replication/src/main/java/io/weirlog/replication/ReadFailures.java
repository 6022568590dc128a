package io.weirlog.replication;

import io.weirlog.common.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Remembers the last failed read of each partition, until a read of the same offset succeeds or [#KEPT] has passed.
/// Reads of other offsets prove nothing: those at the log's end need no file. Thread-safe.
public final class ReadFailures {
    public static final Duration KEPT = Duration.ofMinutes(5);

    private final Map<TopicPartition, Failure> failures = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private final Predicate<TopicPartition> isHosted;

    private record Failure(OptionalLong offset, String reason, long atNanos) {}

    ReadFailures(LongSupplier nanoTime, Predicate<TopicPartition> isHosted) {
        this.nanoTime = nanoTime;
        this.isHosted = isHosted;
    }

    /// @param offset empty for a lookup by time or by epoch
    public void failed(TopicPartition id, OptionalLong offset, String reason) {
        if (failures.put(id, new Failure(offset, reason, nanoTime.getAsLong())) == null) {
            forget();
        }
    }

    /// Notes that the offsets from `from` to `to` were read.
    public void succeeded(TopicPartition id, long from, long to) {
        var failure = failures.get(id);
        if (failure != null && failure.offset().stream().anyMatch(offset -> from <= offset && offset < to)) {
            failures.remove(id, failure);
        }
    }

    /// Returns the reason of each partition's last failure.
    public Map<TopicPartition, String> current() {
        forget();
        return failures.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, one -> one.getValue().reason(), (_, newer) -> newer));
    }

    private void forget() {
        long nowNanos = nanoTime.getAsLong();
        failures.entrySet()
                .removeIf(one -> nowNanos - one.getValue().atNanos() >= KEPT.toNanos() || !isHosted.test(one.getKey()));
    }
}
