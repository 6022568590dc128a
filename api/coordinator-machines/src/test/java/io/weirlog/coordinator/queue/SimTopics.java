package io.weirlog.coordinator.queue;

import io.weirlog.common.Fork;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.TrashedTopics;
import io.weirlog.coordinator.group.Topics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// The topics of a simulated cluster.
final class SimTopics {
    private final Map<String, Topics.Topic> byName = new TreeMap<>();
    /// Includes the partitions of deleted topics.
    private final Map<TopicPartition, SimPartition> partitions = new LinkedHashMap<>();

    final List<Topics> history = new ArrayList<>(List.of(Topics.NONE));

    private final Map<TopicId, TrashedTopics.Deleted> trash = new TreeMap<>();
    private boolean recovering;

    void setRecovering(boolean isOpen) {
        recovering = isOpen;
        publish();
    }

    private void publish() {
        history.add(new Topics(history.size(), byName, recovering).withTrash(new TrashedTopics(trash, Set.of())));
    }

    Topics now() {
        return history.getLast();
    }

    /// Creates the topic if it is missing.
    SimPartition addPartition(String name) {
        var before = byName.get(name);
        var id = before == null
                ? new TopicPartition(new TopicId(new UUID(0, history.size())), 0)
                : new TopicPartition(before.id(), before.partitions());
        byName.put(name, new Topics.Topic(id.topicId(), id.partition() + 1));
        partitions.put(id, new SimPartition(name, id));
        publish();
        return partition(id);
    }

    /// Lets the metadata say that all partitions but the first were added later.
    void markGrown(String name) {
        var topic = Objects.requireNonNull(byName.get(name));
        byName.put(name, new Topics.Topic(topic.id(), topic.partitions(), false, Map.of((long) history.size(), 1)));
        publish();
    }

    /// Records a fork of the topic's first partition.
    void fork(String name, long offset, Map<Integer, Long> trustedEnds) {
        var topic = Objects.requireNonNull(byName.get(name));
        var forks = Map.of(0, List.of(new Fork(offset, history.size(), trustedEnds)));
        byName.put(name, new Topics.Topic(topic.id(), topic.partitions(), false, Map.of(), forks));
        publish();
    }

    void delete(String name) {
        var topic = byName.remove(name);
        if (topic != null) {
            trash.put(topic.id(), new TrashedTopics.Deleted(name, history.size()));
        }
        publish();
    }

    void emptyTrash() {
        trash.clear();
        publish();
    }

    SimPartition partition(TopicPartition id) {
        return Objects.requireNonNull(partitions.get(id));
    }

    boolean exists(TopicPartition id) {
        return now().name(id.topicId()).isPresent();
    }

    List<SimPartition> existing() {
        return partitions.values().stream()
                .filter(partition -> exists(partition.id))
                .toList();
    }
}
