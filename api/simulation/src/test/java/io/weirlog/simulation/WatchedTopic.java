package io.weirlog.simulation;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// One topic of a [MirrorSite], as the latest metadata have it. The model outlives the topic's deletion.
final class WatchedTopic {
    final MirrorSite site;
    final String name;
    final TopicId id;
    final long createdMillis;
    final List<WatchedLog> logs = new ArrayList<>();
    Map<String, String> configs = Map.of();
    Optional<MirrorMark> mark = Optional.empty();
    boolean wasCompacted;
    boolean isDeleted;
    /// Whether a failback is at work on the topic.
    boolean mayBeCut;

    WatchedTopic(MirrorSite site, TopicImage image) {
        this.site = site;
        this.name = image.name();
        this.id = image.id();
        this.createdMillis = site.nowMillis();
    }

    void update(TopicImage image) {
        var wasCopy = isCopy();
        configs = image.configs();
        mark = MirrorMark.parse(configs.getOrDefault(MirrorMark.CONFIG, ""));
        wasCompacted |= configs.getOrDefault(TopicConfigs.CLEANUP_POLICY, "").contains("compact");
        while (logs.size() < image.partitions().size()) {
            logs.add(new WatchedLog(this, logs.size()));
        }
        if (isCopy() && !wasCopy) {
            logs.forEach(log -> log.copiedFrom = log.end);
        }
    }

    boolean isOpen() {
        return !isDeleted && !"true".equals(configs.get(TopicConfigs.IMPORTING));
    }

    boolean is(MirrorMark.State state) {
        return mark.isPresent() && mark.get().state() == state;
    }

    boolean isCopy() {
        return is(MirrorMark.State.COPY);
    }

    /// Returns the id of the topic that this one copies.
    Optional<TopicId> sourceId() {
        return mark.flatMap(MirrorMark::source).map(source -> new TopicId(source.topicId()));
    }

    /// Whether faults may take committed records from it.
    boolean isFrail() {
        return name.equals(MirrorClients.FRAIL);
    }

    Optional<WatchedLog> log(int partition) {
        return partition < logs.size() ? Optional.of(logs.get(partition)) : Optional.empty();
    }

    Stream<WatchedLog.Entry> entries() {
        return logs.stream().flatMap(log -> log.committed.values().stream());
    }

    boolean hasLostSince(long millis) {
        return logs.stream().anyMatch(log -> log.lostMillis > 0 && log.lostMillis >= millis);
    }

    @Override
    public String toString() {
        return name + " in " + site;
    }
}
