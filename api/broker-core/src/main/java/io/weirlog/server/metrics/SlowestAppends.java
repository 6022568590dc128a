package io.weirlog.server.metrics;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.request.RequestOrigin;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the slowest append of the last five minutes for each partition led here, with its time in each stage, so
/// that slow appends can be explained later. Costs one lookup per append.
public final class SlowestAppends {
    private static final long KEPT_NANOS = Duration.ofMinutes(5).toNanos();
    /// All entries are cleared when a new partition would exceed this limit.
    private static final int PARTITIONS_MAX = 10_000;

    private final Map<TopicPartition, Noted> noted = new ConcurrentHashMap<>();
    private final InstantSource clock;

    SlowestAppends(InstantSource clock) {
        this.clock = clock;
    }

    /// @param client the client's display name; empty if the caller may not see it
    /// @param queue see [AppendTimes] for the stages
    public record Slowest(
            Instant at, String client, Duration queue, Duration append, Duration replicate, Duration respond) {
        public Duration total() {
            return queue.plus(append).plus(replicate).plus(respond);
        }

        public Slowest withoutClient() {
            return new Slowest(at, "", queue, append, replicate, respond);
        }
    }

    private record Noted(Slowest append, long answeredNanos, long totalNanos) {
        boolean isOver(long nowNanos) {
            return nowNanos - answeredNanos > KEPT_NANOS;
        }
    }

    /// A race between two calls may keep the faster append. The next slow append corrects that.
    void appended(AppendTimes append, RequestOrigin origin) {
        var id = append.id();
        var known = noted.get(id);
        if (known != null && append.totalNanos() <= known.totalNanos() && !known.isOver(append.answeredNanos())) {
            return;
        }
        if (known == null && noted.size() >= PARTITIONS_MAX) {
            noted.clear();
        }
        var slowest = new Slowest(
                clock.instant(),
                origin.client().toString(),
                Duration.ofNanos(append.nanos(AppendStage.QUEUE)),
                Duration.ofNanos(append.nanos(AppendStage.APPEND)),
                Duration.ofNanos(append.nanos(AppendStage.REPLICATE)),
                Duration.ofNanos(append.nanos(AppendStage.RESPOND)));
        noted.put(id, new Noted(slowest, append.answeredNanos(), append.totalNanos()));
    }

    /// Partitions whose slowest append took at least `min`, the slowest first.
    public List<TopicPartition> slowerThan(Duration min, int countMax) {
        var nowNanos = System.nanoTime();
        return noted.entrySet().stream()
                .filter(entry -> entry.getValue().totalNanos() >= min.toNanos()
                        && !entry.getValue().isOver(nowNanos))
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().totalNanos()))
                .limit(countMax)
                .map(Map.Entry::getKey)
                .toList();
    }

    public Optional<Slowest> of(TopicPartition id) {
        return Optional.ofNullable(noted.get(id))
                .filter(one -> !one.isOver(System.nanoTime()))
                .map(Noted::append);
    }
}
