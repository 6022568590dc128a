package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Adds up the stored bytes that brokers report for each limited prefix, and decides which quotas are full. Not
/// thread-safe.
///
/// Each partition counts at its leader. While leaders move, two brokers may report the same partition. So a quota
/// becomes full at once only if all reports follow the same metadata, and otherwise after [#CONFIRM_NANOS].
final class StorageLedger {
    static final long CONFIRM_NANOS = Duration.ofSeconds(2).toNanos();

    private final Map<BrokerId, Report> reports = new HashMap<>();
    /// The time at which each prefix's total reached its limit.
    private Map<String, Long> reachedNanos = Map.of();
    private Set<String> full = Set.of();

    private record Report(long metadataIndex, Map<String, Long> bytes) {}

    /// @param bytes the stored bytes by topic prefix
    void report(BrokerId broker, long metadataIndex, Map<String, Long> bytes) {
        reports.put(broker, new Report(metadataIndex, Map.copyOf(bytes)));
    }

    /// Returns the use of each limit, in the order of `limits`.
    ///
    /// @param inService selects the brokers whose last report still counts; the others no longer lead partitions
    List<TopicQuotaUse> settle(List<TopicLimit> limits, Predicate<BrokerId> inService, long nowNanos) {
        reports.keySet().removeIf(broker -> limits.isEmpty() || !inService.test(broker));
        boolean consistent = reports.values().stream()
                        .mapToLong(Report::metadataIndex)
                        .distinct()
                        .count()
                <= 1;
        var uses = new ArrayList<TopicQuotaUse>(limits.size());
        var reached = new HashMap<String, Long>();
        var nowFull = new HashSet<String>();
        for (var limit : limits) {
            var prefix = limit.topics().prefix();
            long used = reports.values().stream()
                    .mapToLong(report -> report.bytes().getOrDefault(prefix, 0L))
                    .sum();
            if (used >= limit.max()) {
                long sinceNanos = reachedNanos.getOrDefault(prefix, nowNanos);
                reached.put(prefix, sinceNanos);
                if (consistent || full.contains(prefix) || nowNanos - sinceNanos >= CONFIRM_NANOS) {
                    nowFull.add(prefix);
                }
            }
            uses.add(new TopicQuotaUse(limit, used, nowFull.contains(prefix)));
        }
        reachedNanos = reached;
        full = nowFull;
        return uses;
    }
}
