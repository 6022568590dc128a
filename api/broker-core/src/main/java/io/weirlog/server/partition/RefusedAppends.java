package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers each partition's recent appends that were refused or had an unknown outcome, in any protocol. A later
/// diagnosis can then show the same error that the clients got.
public final class RefusedAppends {
    /// A longer gap between two refusals starts a new series.
    private static final long GAP_MILLIS_MAX = Duration.ofMinutes(10).toMillis();
    /// When more partitions have refusals, all entries are cleared.
    private static final int PARTITIONS_MAX = 10_000;

    private final Map<TopicPartition, Noted> noted = new ConcurrentHashMap<>();
    private final InstantSource clock;

    public RefusedAppends(InstantSource clock) {
        this.clock = clock;
    }

    private record Noted(long count, long firstMillis, long lastMillis, AppendResult last) {}

    /// @param count the number of refusals since `first`
    /// @param reason the last refusal's reason, an [ErrorReason] without its prefix
    /// @param message the error message that the client got
    public record Refusals(long count, Instant first, Instant last, String reason, String message) {}

    void note(TopicPartition id, AppendResult outcome) {
        if (!isRefusal(outcome)) {
            return;
        }
        if (noted.size() >= PARTITIONS_MAX && !noted.containsKey(id)) {
            noted.clear();
        }
        var nowMillis = clock.millis();
        noted.compute(
                id,
                (_, known) -> known == null || nowMillis - known.lastMillis() > GAP_MILLIS_MAX
                        ? new Noted(1, nowMillis, nowMillis, outcome)
                        : new Noted(known.count() + 1, known.firstMillis(), nowMillis, outcome));
    }

    /// "Not leader" and "unknown partition" do not count, because the client simply redirects or gives up.
    /// Nor do "sealed", which a mirror waits for, and "more partitions", after which a writer chooses again.
    private static boolean isRefusal(AppendResult outcome) {
        return switch (outcome) {
            case AppendResult.InLog _ -> false;
            case AppendResult.NotAppended(var refusal) ->
                !(refusal instanceof AppendRefusal.NotLeader
                        || refusal instanceof AppendRefusal.UnknownPartition
                        || refusal instanceof AppendRefusal.MorePartitions
                        || refusal instanceof AppendRefusal.Sealed);
            case AppendResult.Unknown _ -> true;
        };
    }

    /// Returns the refusals of the last minutes.
    public Optional<Refusals> of(TopicLookup topics, String topic, TopicPartition id) {
        return Optional.ofNullable(noted.get(id))
                .filter(one -> clock.millis() - one.lastMillis() <= GAP_MILLIS_MAX)
                .flatMap(one -> problem(topics, topic, id, one.last())
                        .map(problem -> new Refusals(
                                one.count(),
                                Instant.ofEpochMilli(one.firstMillis()),
                                Instant.ofEpochMilli(one.lastMillis()),
                                problem.getReason().name().replaceFirst("^ERROR_REASON_", ""),
                                problem.getMessage())));
    }

    private static Optional<Problem> problem(
            TopicLookup topics, String topic, TopicPartition id, AppendResult outcome) {
        return switch (outcome) {
            case AppendResult.InLog _ -> Optional.empty();
            case AppendResult.NotAppended(var refusal) -> Optional.of(AppendProblems.of(topics, topic, id, refusal));
            case AppendResult.Unknown unknown -> Optional.of(AppendProblems.of(unknown));
        };
    }
}
