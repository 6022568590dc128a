package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.server.controller.VoterAnswer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// What a voter has learned by asking the others, and applies to their Raft messages. Thread-safe.
final class VoterFindings {
    /// A voter without a leader asks several times a second. An older report may be from a history that has ended, and
    /// would then prevent every election.
    static final Duration REPORT_AGE_MAX = Duration.ofSeconds(30);

    private final Set<BrokerId> apart = ConcurrentHashMap.newKeySet();
    private final Map<BrokerId, Report> reports = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    private record Report(long commitEnd, long atNanos) {}

    VoterFindings(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /// The voters with another history, which the caller keeps up to date.
    Set<BrokerId> apart() {
        return apart;
    }

    /// Notes what a node with the same history has committed. A node that does not vote could never win in place of
    /// the refused candidates, so its report does not count.
    void committed(VoterHistory own, VoterAnswer answer) {
        var id = answer.history().id();
        if (own.voters().contains(id) && answer.hasQuorum()) {
            reports.put(id, new Report(answer.quorum().getCommitEnd(), nanos.getAsLong()));
        }
    }

    /// The highest end that a voter with the same history has reported lately; 0 without a report.
    long commitEnd() {
        long nowNanos = nanos.getAsLong();
        return reports.entrySet().stream()
                .filter(report -> !apart.contains(report.getKey()))
                .map(Map.Entry::getValue)
                .filter(report -> nowNanos - report.atNanos() <= REPORT_AGE_MAX.toNanos())
                .mapToLong(Report::commitEnd)
                .max()
                .orElse(0);
    }
}
