package io.weirlog.server.status;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.FlushedLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/// Follows a flush of several partitions, and decides when each is finished or given up. Pure; not thread-safe.
final class FlushProgress {
    private static final String SLOW = "its upload did not finish in time";
    private static final String SILENT = "it is importing, or its leader is absent or lacks archive.url";

    private final long patienceMillis;
    private final Map<TopicPartition, Wait> waiting = new LinkedHashMap<>();
    private final Map<TopicPartition, String> givenUp = new LinkedHashMap<>();

    private static final class Wait {
        /// The lowest reported end offset. Later appends and records lost in an election must not prolong the flush.
        long end = Long.MAX_VALUE;

        Optional<Offset> archiveEnd = Optional.empty();
        OptionalLong blockedSinceMillis = OptionalLong.empty();
        String problem = SLOW;
    }

    /// @param patienceMillis how long a partition may be blocked without an upload before it is given up
    FlushProgress(List<TopicPartition> partitions, long patienceMillis) {
        this.patienceMillis = patienceMillis;
        partitions.forEach(id -> waiting.put(id, new Wait()));
    }

    List<TopicPartition> pending() {
        return List.copyOf(waiting.keySet());
    }

    /// Records one answer about a pending partition.
    ///
    /// @param archiveEnd the end offset of its committed head
    void polled(TopicPartition id, Optional<FlushedLog> report, Optional<Offset> archiveEnd, long nowMillis) {
        var wait = Objects.requireNonNull(waiting.get(id));
        report.ifPresent(log -> wait.end = Math.min(wait.end, log.getEndOffset()));
        if (!archiveEnd.equals(wait.archiveEnd)) {
            wait.archiveEnd = archiveEnd;
            wait.blockedSinceMillis = OptionalLong.empty();
            wait.problem = SLOW;
        }
        var obstacle = report.map(FlushedLog::getObstacle).orElse(SILENT);
        if (archiveEnd.filter(end -> end.value() >= wait.end).isPresent()) {
            waiting.remove(id);
        } else if (!obstacle.isEmpty()) {
            // The deadline may cut the last poll short, so a missing report does not replace a known cause.
            wait.problem = report.isPresent() || wait.end == Long.MAX_VALUE ? obstacle : wait.problem;
            wait.blockedSinceMillis = OptionalLong.of(wait.blockedSinceMillis.orElse(nowMillis));
            if (nowMillis - wait.blockedSinceMillis.getAsLong() >= patienceMillis) {
                giveUp(id);
            }
        }
    }

    void giveUp(TopicPartition id) {
        Optional.ofNullable(waiting.remove(id)).ifPresent(wait -> givenUp.put(id, wait.problem));
    }

    /// Returns the cause for each partition that is not finished.
    Map<TopicPartition, String> problems() {
        var problems = new LinkedHashMap<>(givenUp);
        waiting.forEach((id, wait) -> problems.put(id, wait.problem));
        return problems;
    }
}
