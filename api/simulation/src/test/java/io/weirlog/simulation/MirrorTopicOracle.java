package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirroredTopic;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Judges deletions and erasures by Y14, configs by Y15, and what a stopped topic holds back by Y3.
final class MirrorTopicOracle {
    /// What the second site's mirror gets with `-c`.
    static final Map<String, String> GIVEN = Map.of(TopicConfigs.INDEX_INTERVAL_BYTES, "1024");

    /// The configs in which the two sites may differ.
    static final Set<String> OWN_CONFIGS = Set.of(
            TopicConfigs.INDEX_INTERVAL_BYTES, TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE, "archive.switching.off");

    private final MirrorSim sim;
    private final Map<TopicId, Long> deletedMillis = new HashMap<>();
    private final Map<TopicId, Long> erasedMillis = new HashMap<>();
    /// By the time of each erasure, the offset before which it has erased.
    private final Map<TopicPartition, NavigableMap<Long, Long>> erasedOffsets = new HashMap<>();

    private final Map<TopicId, Long> divergedMillis = new HashMap<>();

    MirrorTopicOracle(MirrorSim sim) {
        this.sim = sim;
    }

    void metadataChanged(MirrorSite site) {
        var image = image(site);
        for (var topic : site.topics.values()) {
            if (topic.isDeleted) {
                deletedMillis.putIfAbsent(topic.id, site.nowMillis());
                if (image.trash().deletedTopic(topic.id).isEmpty() && !hasSuccessor(topic)) {
                    erasedMillis.putIfAbsent(topic.id, site.nowMillis());
                }
                continue;
            }
            for (var log : topic.logs) {
                var id = new TopicPartition(topic.id, log.partition);
                erasedOffsets
                        .computeIfAbsent(id, _ -> new TreeMap<>())
                        .put(site.nowMillis(), image.trash().erasedBefore(id).value());
            }
            check(
                    !topic.name.equals(MirrorClients.DECLINED)
                            || !TopicConfigs.effective(topic.configs).isArchived(),
                    "Y15: %s is archived",
                    topic);
            check(
                    !sim.isFirst(site) || !topic.configs.entrySet().containsAll(GIVEN.entrySet()),
                    "Y15: %s has the configs of the other site's mirror",
                    topic);
        }
    }

    private static boolean hasSuccessor(WatchedTopic deleted) {
        return deleted.site.topics.keySet().stream().anyMatch(id -> RestoredTopics.replaces(id, deleted.id));
    }

    void stored(MirrorSite standby, MirrorEntry entry) {
        if (entry.getTopic().getDiverged()) {
            Uuids.topicId(entry.getTopic().getTopicId())
                    .ifPresent(id -> divergedMillis.putIfAbsent(id, standby.nowMillis()));
        }
        if (entry.hasCheckpoint()) {
            long millis = entry.getCheckpoint().getRecoveryMillis();
            for (var copy : standby.topics.values()) {
                copy.sourceId()
                        .map(sim.other(standby).topics::get)
                        .filter(_ -> copy.createdMillis < millis)
                        .ifPresent(source -> checkFollowed(copy, source, millis));
            }
        }
    }

    private void checkFollowed(WatchedTopic copy, WatchedTopic source, long millis) {
        var entry = copy.site.mirrored.getOrDefault(copy.name, MirroredTopic.getDefaultInstance());
        if (entry.getDiverged() && !copy.isDeleted) {
            check(
                    source.isDeleted || !isBefore(divergedMillis, copy, millis),
                    "Y3: a checkpoint has left out the stopped %s",
                    copy);
            return;
        }
        var trash = image(copy.site).trash();
        if (isBefore(deletedMillis, source, millis)) {
            sim.world.count("mirror: deletion judged");
            check(copy.isDeleted, "Y14: %s outlives its deleted original", copy);
        }
        if (isBefore(erasedMillis, source, millis) && isBefore(deletedMillis, copy, millis)) {
            sim.world.count("mirror: erasure of a topic judged");
            check(trash.deletedTopic(copy.id).isEmpty(), "Y14: the trash keeps the erased %s", copy);
        }
        if (copy.isDeleted || copy.site.leavesOut(copy.name)) {
            return;
        }
        for (var log : copy.logs) {
            long erased = Optional.ofNullable(erasedOffsets.get(new TopicPartition(source.id, log.partition)))
                    .map(times -> times.lowerEntry(millis))
                    .map(Map.Entry::getValue)
                    .orElse(0L);
            check(
                    trash.erasedBefore(new TopicPartition(copy.id, log.partition))
                                    .value()
                            >= erased,
                    "Y14: %s keeps erased records before offset %s",
                    log,
                    erased);
        }
    }

    private static boolean isBefore(Map<TopicId, Long> times, WatchedTopic topic, long millis) {
        return times.getOrDefault(topic.id, Long.MAX_VALUE) < millis;
    }

    /// Whether the source has deleted records that the copy still has, and has had other leaders than its first.
    static boolean mayLackProof(WatchedTopic copy, WatchedTopic source) {
        var image = image(source.site);
        return copy.logs.stream()
                .anyMatch(log -> source.log(log.partition).stream().anyMatch(theirs -> theirs.start > log.start)
                        && image.partition(new TopicPartition(source.id, log.partition)).stream()
                                .anyMatch(partition -> partition.leaderEpoch().value() > 0));
    }

    static MetadataImage image(MirrorSite site) {
        return MetadataImage.of(site.cluster.sim.metadata.latest());
    }
}
