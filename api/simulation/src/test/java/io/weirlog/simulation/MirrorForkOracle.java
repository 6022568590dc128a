package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.OffsetGaps;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.simulation.WatchedLog.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Judges what a failover leaves behind, by Y8.
final class MirrorForkOracle {
    /// The gaps of each topic when it was last seen closed.
    private final Map<TopicId, OffsetGaps> gapsBefore = new HashMap<>();

    private final Map<TopicId, List<Long>> forks = new HashMap<>();

    /// The end of each log when it was last seen as a copy.
    private final Map<WatchedLog, Long> copiedEnds = new HashMap<>();

    void closed(WatchedTopic topic) {
        gapsBefore.put(topic.id, TopicConfigs.gaps(topic.configs));
        if (topic.isCopy()) {
            topic.logs.forEach(log -> copiedEnds.put(log, log.end));
        }
    }

    /// Returns the ends that the topic had before the gap of its promotion, and before the records that this aborted.
    List<Long> opened(WatchedTopic topic) {
        var gaps = TopicConfigs.gaps(topic.configs);
        long skipped = gaps.equals(gapsBefore.get(topic.id))
                ? 0
                : gaps.gaps().getLast().size();
        var fork = topic.logs.stream()
                .map(log -> log.aborts.tailMap(copiedEnds.getOrDefault(log, 0L)).values().stream()
                        .map(WatchedLog.Abort::firstOffset)
                        .reduce(log.end - skipped, Math::min))
                .toList();
        forks.put(topic.id, fork);
        return fork;
    }

    /// Y8: a record that a promoted topic takes has no offset that its former source has given out. A partition that
    /// the
    /// standby did not know is beyond the rule, and so is a log that faults may shorten.
    void written(WatchedLog log, Entry entry, WatchedLog former) {
        if (log.partition < forks.getOrDefault(log.topic.id, List.of()).size() && !log.topic.isFrail()) {
            check(
                    !former.committed.containsKey(entry.offset()),
                    "Y8: %s has %s, but %s has given that offset to another record",
                    log,
                    entry,
                    former);
        }
    }
}
