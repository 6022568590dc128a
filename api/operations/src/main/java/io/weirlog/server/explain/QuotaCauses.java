package io.weirlog.server.explain;

import io.weirlog.internal.v1.ThrottledClient;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.explain.finding.QuotaFinding;
import io.weirlog.server.explain.finding.Since;
import io.weirlog.server.explain.finding.ThrottleFinding;
import io.weirlog.server.explain.text.QuotaTexts;
import io.weirlog.server.status.TopicQuotaUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the quotas on topics that have no room, and those that delay clients.
public final class QuotaCauses {
    private static final int NOTICES_MAX = 10;

    private QuotaCauses() {}

    static List<QuotaFinding> of(Snapshot snapshot) {
        return snapshot.fullQuotas().stream()
                .map(full -> new QuotaFinding(full.limit(), full.usedBytes()))
                .toList();
    }

    static List<QuotaFinding> of(Snapshot snapshot, String topic) {
        return of(snapshot).stream()
                .filter(finding -> finding.limit().topics().includes(topic))
                .toList();
    }

    /// Returns one finding for each user and quota, the longest wait first. All brokers count, because a quota applies
    /// where the client is connected.
    ///
    /// @param bytes the quota that matters besides the one on requests
    static List<ThrottleFinding> throttles(Snapshot snapshot, QuotaKey bytes, Predicate<String> clientIds) {
        var byUserAndQuota = snapshot.answers().reports().stream()
                .flatMap(report -> report.clients().getThrottledList().stream())
                .filter(one -> Stream.of(bytes, QuotaKey.REQUESTS_PER_SECOND)
                        .anyMatch(key -> key.name().equalsIgnoreCase(one.getQuota())))
                .filter(one -> clientIds.test(one.getClientId()))
                .collect(Collectors.groupingBy(
                        one -> List.of(one.getPrincipal(), one.getQuota()), LinkedHashMap::new, Collectors.toList()));
        return byUserAndQuota.values().stream()
                .map(QuotaCauses::throttle)
                .sorted(Comparator.comparing(ThrottleFinding::longestWait).reversed())
                .toList();
    }

    private static ThrottleFinding throttle(List<ThrottledClient> clients) {
        return new ThrottleFinding(
                clients.getFirst().getPrincipal(),
                clients.stream()
                        .map(ThrottledClient::getClientId)
                        .filter(id -> !id.isEmpty())
                        .distinct()
                        .toList(),
                clients.getFirst().getQuota(),
                Duration.ofMillis(clients.stream()
                        .mapToLong(ThrottledClient::getLongestWaitMillis)
                        .max()
                        .orElseThrow()),
                clients.stream()
                        .map(one -> Instant.ofEpochMilli(one.getFirstMillis()))
                        .min(Comparator.naturalOrder())
                        .map(Since::exactly));
    }

    /// Returns notices for a health check. They do not count as problems, because one team's full quota must not stop a
    /// script that waits for a healthy cluster.
    public static List<String> notices(Snapshot snapshot) {
        var registry = snapshot.answers().reports().stream()
                .map(report -> report.vitals().getRegistry())
                .filter(VitalCauses::fills)
                .map(QuotaTexts::notice);
        return Stream.concat(registry, ofQuotas(snapshot).stream()).toList();
    }

    private static List<String> ofQuotas(Snapshot snapshot) {
        var all = Stream.concat(
                        of(snapshot).stream().map(QuotaTexts::notice),
                        TopicQuotaUse.ofPartitions(snapshot.image()).stream()
                                .filter(TopicQuotaUse::full)
                                .map(QuotaTexts::partitionNotice))
                .toList();
        if (all.size() <= NOTICES_MAX) {
            return all;
        }
        var rest = "more quotas are full, " + all.size() + " in all: `weirlog quota list` shows them";
        return Stream.concat(all.stream().limit(NOTICES_MAX), Stream.of(rest)).toList();
    }
}
