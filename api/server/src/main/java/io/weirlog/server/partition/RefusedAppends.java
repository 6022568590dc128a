package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The latest appends to each partition that this broker turned away, or could not bring to an end, whatever protocol
/// they came in. So somebody who asks later why they were refused gets the same answer as their clients.
public final class RefusedAppends {
    /// Refusals that are further apart have nothing to do with each other.
    private static final long GAP_MILLIS_MAX = Duration.ofMinutes(10).toMillis();
    /// Beyond, all are forgotten, and noted anew.
    private static final int PARTITIONS_MAX = 10_000;

    private final Map<TopicPartition, Noted> noted = new ConcurrentHashMap<>();

    private record Noted(long count, long firstMillis, long lastMillis, AppendResult last) {}

    /// @param count since `first`
    /// @param reason of the last one, an [ErrorReason] without its prefix
    /// @param message that its client was told
    public record Refusals(long count, Instant first, Instant last, String reason, String message) {}

    void note(TopicPartition id, AppendResult outcome) {
        if (!isRefusal(outcome)) {
            return;
        }
        if (noted.size() >= PARTITIONS_MAX && !noted.containsKey(id)) {
            noted.clear();
        }
        var nowMillis = System.currentTimeMillis();
        noted.compute(
                id,
                (_, known) -> known == null || nowMillis - known.lastMillis() > GAP_MILLIS_MAX
                        ? new Noted(1, nowMillis, nowMillis, outcome)
                        : new Noted(known.count() + 1, known.firstMillis(), nowMillis, outcome));
    }

    /// Who is told that another broker leads, or that a topic is gone, goes there or gives up: that is no trouble.
    private static boolean isRefusal(AppendResult outcome) {
        return switch (outcome) {
            case AppendResult.InLog _ -> false;
            case AppendResult.NotAppended(var refusal) ->
                !(refusal instanceof AppendRefusal.NotLeader || refusal instanceof AppendRefusal.UnknownPartition);
            case AppendResult.Unknown _ -> true;
        };
    }

    /// Returns the refusals of the last minutes.
    ///
    /// @param problems returns the error that a client gets for a refusal
    public Optional<Refusals> of(TopicPartition id, Function<AppendResult, Optional<Problem>> problems) {
        return Optional.ofNullable(noted.get(id))
                .filter(one -> System.currentTimeMillis() - one.lastMillis() <= GAP_MILLIS_MAX)
                .flatMap(one -> problems.apply(one.last())
                        .map(problem -> new Refusals(
                                one.count(),
                                Instant.ofEpochMilli(one.firstMillis()),
                                Instant.ofEpochMilli(one.lastMillis()),
                                problem.getReason().name().replaceFirst("^ERROR_REASON_", ""),
                                problem.getMessage())));
    }
}
