package io.weirlog.coordinator.group;

import io.weirlog.common.Fork;
import io.weirlog.common.Invariant;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.TrashedTopics;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// All topics of the cluster as the metadata have them at one index.
public final class Topics {
    /// The initial value, before any metadata have arrived.
    public static final Topics NONE = new Topics(0, Map.of(), false);

    private final long metadataIndex;
    private final boolean recovering;
    private final boolean queueControls;
    private final boolean kafkaGroups;
    private final boolean deletedLetters;
    private final TrashedTopics trash;
    private final NavigableMap<String, Topic> byName;
    private final Map<TopicId, String> names;

    /// @param growths the first added partition of each growth that groups must read whole, by its metadata index
    /// @param forks the forks of each partition that has some, oldest first
    public record Topic(
            TopicId id,
            int partitions,
            boolean isInternal,
            Map<Long, Integer> growths,
            Map<Integer, List<Fork>> forks) {
        public Topic(TopicId id, int partitions, boolean isInternal, Map<Long, Integer> growths) {
            this(id, partitions, isInternal, growths, Map.of());
        }

        public Topic(TopicId id, int partitions, boolean isInternal) {
            this(id, partitions, isInternal, Map.of());
        }

        public Topic(TopicId id, int partitions) {
            this(id, partitions, false);
        }

        public Topic {
            Invariant.check(partitions > 0, "topic %s with %s partitions", id, partitions);
            growths = Map.copyOf(growths);
            forks = Map.copyOf(forks);
        }

        /// Returns the first partition that was added after this metadata index, or else the number of partitions.
        int firstAddedAfter(long metadataIndex) {
            return growths.entrySet().stream()
                    .filter(growth -> growth.getKey() > metadataIndex)
                    .mapToInt(Map.Entry::getValue)
                    .min()
                    .orElse(partitions);
        }
    }

    /// @param recovering whether the cluster is recovering from rolled-back metadata; no offset may expire meanwhile
    public Topics(long metadataIndex, Map<String, Topic> byName, boolean recovering) {
        this.recovering = recovering;
        this.queueControls = false;
        this.kafkaGroups = false;
        this.deletedLetters = false;
        this.trash = TrashedTopics.NONE;
        this.metadataIndex = metadataIndex;
        this.byName = Collections.unmodifiableNavigableMap(new TreeMap<>(byName));
        this.names = new HashMap<>();
        this.byName.forEach((name, topic) -> names.put(topic.id(), name));
    }

    private Topics(
            long metadataIndex,
            Topics same,
            boolean queueControls,
            boolean kafkaGroups,
            boolean deletedLetters,
            TrashedTopics trash) {
        this.trash = trash;
        this.deletedLetters = deletedLetters;
        this.kafkaGroups = kafkaGroups;
        this.queueControls = queueControls;
        this.metadataIndex = metadataIndex;
        this.byName = same.byName;
        this.recovering = same.recovering;
        this.names = same.names;
    }

    /// Returns a copy for a later metadata index at which no topic has changed.
    public Topics at(long laterIndex) {
        return new Topics(laterIndex, this, queueControls, kafkaGroups, deletedLetters, trash);
    }

    public Topics withTrash(TrashedTopics other) {
        return new Topics(metadataIndex, this, queueControls, kafkaGroups, deletedLetters, other);
    }

    public Topics withQueueControls(boolean enabled) {
        return new Topics(metadataIndex, this, enabled, kafkaGroups, deletedLetters, trash);
    }

    public Topics withKafkaGroups(boolean enabled) {
        return new Topics(metadataIndex, this, queueControls, enabled, deletedLetters, trash);
    }

    public Topics withDeletedLetters(boolean enabled) {
        return new Topics(metadataIndex, this, queueControls, kafkaGroups, enabled, trash);
    }

    /// Whether the cluster's feature level has `DELETED_LETTERS`.
    public boolean countsDeletedLetters() {
        return deletedLetters;
    }

    /// Whether the cluster's feature level has `KAFKA_GROUPS`.
    boolean hasKafkaGroups() {
        return kafkaGroups;
    }

    /// Whether the cluster's feature level has `QUEUE_CONTROLS`.
    public boolean hasQueueControls() {
        return queueControls;
    }

    boolean isRecovering() {
        return recovering;
    }

    /// Whether the topic is unknown, but the cluster recovery in progress may still find it.
    public boolean mayReturn(TopicId id) {
        return recovering && !names.containsKey(id);
    }

    public TrashedTopics trash() {
        return trash;
    }

    /// Whether the topic is deleted, and neither the trash nor a recovery can bring it back.
    public boolean isGone(TopicId id) {
        return !recovering && !names.containsKey(id) && !trash.deleted().containsKey(id);
    }

    /// Whether a restore from the trash still fills the topic, and has yet to set its readers' positions.
    boolean isRestoring(TopicId id) {
        return trash.restoring().contains(id);
    }

    public long metadataIndex() {
        return metadataIndex;
    }

    public NavigableMap<String, Topic> byName() {
        return byName;
    }

    public Optional<Topic> topic(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Optional<Topic> topic(TopicId id) {
        return name(id).flatMap(this::topic);
    }

    public Optional<String> name(TopicId id) {
        return Optional.ofNullable(names.get(id));
    }

    /// Returns the partition's forks that were recorded after this metadata index, oldest first.
    public List<Fork> forksAfter(TopicPartition partition, long index) {
        return topic(partition.topicId()).stream()
                .flatMap(topic -> topic.forks().getOrDefault(partition.partition(), List.of()).stream())
                .filter(fork -> fork.metadataIndex() > index)
                .toList();
    }

    /// Formats the partition for messages, with the topic's name, or its id if the topic is unknown.
    String text(TopicPartition partition) {
        return name(partition.topicId()).orElseGet(() -> partition.topicId().toString()) + "-" + partition.partition();
    }
}
