package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.OffsetGaps;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.simulation.WatchedLog.Entry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Judges what a failover leaves behind, by Y8 and Y9.
final class MirrorForkOracle {
    /// The gaps of each topic when it was last seen closed.
    private final Map<TopicId, OffsetGaps> gapsBefore = new HashMap<>();

    private final Map<TopicId, List<Long>> forks = new HashMap<>();

    /// The end of each log when it was last seen as a copy.
    private final Map<WatchedLog, Long> copiedEnds = new HashMap<>();

    /// The records that a former primary still had when its failback began, by their logs.
    private final Map<WatchedLog, List<Entry>> owned = new LinkedHashMap<>();

    /// The delayed jobs that a primary has delivered since the only failover.
    private final Set<String> delivered = new HashSet<>();

    /// The generation of the delayed jobs that still wait in a former primary, by their topics.
    private final Map<TopicId, Integer> keptJobs = new HashMap<>();

    private int failovers;

    void failedOver() {
        failovers++;
    }

    /// Allows the failback to cut and to delete the site's own topics.
    void failbackBegins(MirrorSite former, Set<TopicId> doomed) {
        for (var topic : former.living().filter(topic -> !topic.isCopy()).toList()) {
            topic.mayBeCut = true;
            doomed.add(topic.id);
            topic.logs.forEach(log -> owned.putIfAbsent(log, List.copyOf(log.committed.values())));
        }
    }

    /// Y9: each record that the failback has removed is in the primary at its offset, in its topic or among the tails.
    void failbackEnded(MirrorSite primary) {
        owned.forEach((log, entries) -> {
            var places = primary.topics.values().stream()
                    .filter(topic -> topic.name.equals(log.topic.name) || topic.name.endsWith("." + log.topic.name))
                    .flatMap(topic -> topic.log(log.partition).stream())
                    .toList();
            long lacking = places.stream()
                    .filter(place -> place.topic.name.equals(log.topic.name))
                    .mapToLong(place -> place.start)
                    .max()
                    .orElse(0);
            for (var entry : entries) {
                boolean isKept = !log.topic.isDeleted && log.has(entry);
                boolean hasExpired = entry.offset() < Math.max(log.start, lacking) || log.isCompactable(entry);
                check(
                        isKept
                                || hasExpired
                                || log.topic.isFrail()
                                || places.stream().anyMatch(place -> place.has(entry)),
                        "Y9: the failback has removed %s from %s without saving it",
                        entry,
                        log);
            }
            log.topic.mayBeCut = false;
        });
        owned.clear();
    }

    /// Y9: a failover may repeat a delivery of the lost site, but no later switch repeats one.
    void delivered(WatchedTopic topic, Entry job) {
        check(
                failovers != 1 || delivered.add(job.value()),
                "Y9: %s gets the delayed job %s, which has run since the failover",
                topic,
                job);
    }

    /// Notes that a former primary may still have jobs, all of which the primary owes since the failback.
    void keepsJobs(WatchedTopic topic) {
        keptJobs.put(topic.id, TopicConfigs.generation(topic.configs));
    }

    void closed(WatchedTopic topic) {
        gapsBefore.put(topic.id, TopicConfigs.gaps(topic.configs));
        if (topic.isCopy()) {
            topic.logs.forEach(log -> copiedEnds.put(log, log.end));
        }
    }

    /// Returns the ends that the topic had before the gap of its promotion, and before the records that this aborted.
    List<Long> opened(WatchedTopic topic) {
        // A run may end before the movers return to overdue jobs, so a second delivery alone would seldom show.
        check(
                failovers != 1 || TopicConfigs.generation(topic.configs) > keptJobs.getOrDefault(topic.id, -1),
                "Y9: %s opens with the delayed jobs that the other site has taken over",
                topic);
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
    /// the standby did not know is beyond the rule, and so is a log that faults may shorten.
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
