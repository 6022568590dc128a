package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/// P4: once faults have stopped, each transaction ends within its own timeout and five seconds. It has ended
/// when each of its partitions has acknowledged its marker.
final class TransactionDeadlines {
    static final long END_MICROS_MAX = 5_000_000;

    /// How markers name a transaction.
    private record Key(long producerId, int number) {}

    private record Part(Key transaction, TopicPartition partition) {}

    private record Opening(long atMicros, int timeoutMillis) {}

    private final Map<Key, Opening> openings = new LinkedHashMap<>();
    private final Map<Part, Opening> parts = new LinkedHashMap<>();
    private final Map<Part, Long> endedMicros = new LinkedHashMap<>();

    /// A coordinator has said that the transaction is open in a partition.
    void open(long producerId, int number, TopicPartition partition, int timeoutMillis, long nowMicros) {
        var key = new Key(producerId, number);
        var opening = openings.computeIfAbsent(key, _ -> new Opening(nowMicros, timeoutMillis));
        parts.put(new Part(key, partition), opening);
    }

    /// A partition has given its final answer to the transaction's marker.
    void ended(long producerId, int number, TopicPartition partition, long nowMicros) {
        endedMicros.putIfAbsent(new Part(new Key(producerId, number), partition), nowMicros);
    }

    /// @param lastFaultMicros when the faults stopped
    /// @param isExcused partitions that can get no marker
    void check(long lastFaultMicros, long nowMicros, Predicate<TopicPartition> isExcused) {
        parts.forEach((part, opening) -> {
            var tookMicros = endedMicros.getOrDefault(part, nowMicros) - Math.max(opening.atMicros(), lastFaultMicros);
            ClusterOracle.check(
                    tookMicros <= opening.timeoutMillis() * 1000L + END_MICROS_MAX || isExcused.test(part.partition()),
                    "P4: transaction %s of producer %s was open in %s for %s ms without faults, its timeout is %s ms",
                    part.transaction().number(),
                    part.transaction().producerId(),
                    part.partition(),
                    tookMicros / 1000,
                    opening.timeoutMillis());
        });
    }
}
