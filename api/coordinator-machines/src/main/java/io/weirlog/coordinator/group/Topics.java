package io.weirlog.coordinator.group;

import io.weirlog.common.Fork;
import io.weirlog.common.Invariant;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.TrashedTopics;
import io.weirlog.coordinator.pattern.TopicPattern;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// All topics of the cluster as the metadata have them at one index.
public final class Topics {
    /// The initial value, before any metadata have arrived.
    public static final Topics NONE = new Topics(0, Map.of(), false);

    private final long metadataIndex;
    private final boolean recovering;
    private final TrashedTopics trash;
    private final NavigableMap<String, Topic> byName;
    private final Map<TopicId, String> names;
    /// Each coordinator asks for these three at each change, which must not visit all topics.
    private final boolean hasGrowths;

    private final boolean hasForks;
    private final long newestCreationIndex;

    /// @param growths the first added partition of each growth that was recorded below level 7, by its metadata index
    /// @param forks the forks of each partition that has some, oldest first
    /// @param isImporting whether a restore or a migration still fills the topic
    /// @param creations the first partition of each creation index; partitions from below level 7 have none
    public record Topic(
            TopicId id,
            int partitions,
            boolean isInternal,
            Map<Long, Integer> growths,
            Map<Integer, List<Fork>> forks,
            boolean isImporting,
            Map<Long, Integer> creations) {
        public Topic(
                TopicId id,
                int partitions,
                boolean isInternal,
                Map<Long, Integer> growths,
                Map<Integer, List<Fork>> forks) {
            this(id, partitions, isInternal, growths, forks, false, Map.of());
        }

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
            creations = Map.copyOf(creations);
        }

        /// Whether partitions were added after the topic's creation.
        public boolean hasGrown() {
            return !growths.isEmpty() || creations.values().stream().anyMatch(first -> first > 0);
        }

        /// Returns the first partition that was added after this metadata index, or else the number of partitions.
        int firstAddedAfter(long metadataIndex) {
            return Math.min(firstAfter(growths, metadataIndex), firstCreatedAfter(metadataIndex));
        }

        /// As [#firstAddedAfter], but only by creation indexes.
        int firstCreatedAfter(long metadataIndex) {
            return firstAfter(creations, metadataIndex);
        }

        private int firstAfter(Map<Long, Integer> firstByIndex, long metadataIndex) {
            int first = partitions;
            for (var each : firstByIndex.entrySet()) {
                first = each.getKey() > metadataIndex ? Math.min(first, each.getValue()) : first;
            }
            return first;
        }
    }

    /// @param recovering whether the cluster is recovering from rolled-back metadata; no offset may expire meanwhile
    public Topics(long metadataIndex, Map<String, Topic> byName, boolean recovering) {
        this(metadataIndex, Collections.unmodifiableNavigableMap(new TreeMap<>(byName)), new HashMap<>(), recovering);
        this.byName.forEach((name, topic) -> names.put(topic.id(), name));
    }

    /// Keeps the maps without copying them, so that views can share their entries. They must never change.
    ///
    /// @param names the name of each topic in `byName`
    public Topics(
            long metadataIndex, NavigableMap<String, Topic> byName, Map<TopicId, String> names, boolean recovering) {
        this.recovering = recovering;
        this.trash = TrashedTopics.NONE;
        this.metadataIndex = metadataIndex;
        this.byName = byName;
        this.names = names;
        this.newestCreationIndex = byName.values().stream()
                .flatMap(topic -> topic.creations().keySet().stream())
                .reduce(0L, Math::max);
        this.hasGrowths = newestCreationIndex > 0
                || byName.values().stream().anyMatch(topic -> !topic.growths().isEmpty());
        this.hasForks =
                byName.values().stream().anyMatch(topic -> !topic.forks().isEmpty());
    }

    private Topics(long metadataIndex, Topics same, TrashedTopics trash) {
        this.trash = trash;
        this.metadataIndex = metadataIndex;
        this.byName = same.byName;
        this.recovering = same.recovering;
        this.names = same.names;
        this.hasGrowths = same.hasGrowths;
        this.hasForks = same.hasForks;
        this.newestCreationIndex = same.newestCreationIndex;
    }

    /// Returns a copy for a later metadata index at which no topic has changed.
    public Topics at(long laterIndex) {
        return new Topics(laterIndex, this, trash);
    }

    public Topics withTrash(TrashedTopics other) {
        return new Topics(metadataIndex, this, other);
    }

    /// @param former [#NONE] if the coordinator has followed no topics yet
    public Change since(Topics former) {
        return new Change(former, this);
    }

    /// A coordinator that lags behind a burst of changes gets the same view many times, and need not compare it.
    @SuppressWarnings("ReferenceEquality")
    private boolean sharesTopicsWith(Topics other) {
        return byName == other.byName;
    }

    boolean hasGrowths() {
        return hasGrowths;
    }

    /// Every later partition gets a higher creation index. Unlike the metadata index, this one is 0 below level 7.
    long newestCreationIndex() {
        return newestCreationIndex;
    }

    boolean hasForks() {
        return hasForks;
    }

    public boolean isRecovering() {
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

    /// Returns the offsets without those of the topics in the trash, which clients do not see.
    NavigableMap<TopicPartition, CommittedOffset> visible(NavigableMap<TopicPartition, CommittedOffset> offsets) {
        var visible = new TreeMap<>(offsets);
        visible.keySet().removeIf(partition -> isTrashed(partition.topicId()));
        return visible;
    }

    /// Whether `held` has a partition of a deleted topic that may have had the same name and number. Only the trash
    /// knows a deleted topic's name. Looks at one partition of each topic.
    boolean hasPredecessor(NavigableMap<TopicPartition, ?> held, TopicPartition partition) {
        var next = held.isEmpty() ? null : held.firstKey();
        while (next != null) {
            var former = next.topicId();
            var deleted = trash.deleted().get(former);
            if (!names.containsKey(former)
                    && held.containsKey(new TopicPartition(former, partition.partition()))
                    && (deleted == null || deleted.name().equals(names.get(partition.topicId())))) {
                return true;
            }
            next = held.higherKey(new TopicPartition(former, Integer.MAX_VALUE));
        }
        return false;
    }

    boolean isTrashed(TopicId id) {
        return !names.containsKey(id) && trash.deleted().containsKey(id);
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

    /// The difference between two views, which says which groups and queues to visit. Its sets serve only for lookups.
    public static final class Change {
        private final boolean concernsAll;
        private final Set<String> names = new HashSet<>();
        private final Set<TopicId> ids = new HashSet<>();
        /// Whether each pattern matches a changed name. Members share their patterns, and compiling one is costly.
        private final Map<String, Boolean> patterns = new HashMap<>();

        private Change(Topics former, Topics now) {
            concernsAll = former.equals(Topics.NONE) || former.recovering != now.recovering;
            if (!concernsAll) {
                addChanged(former, now);
                addChanged(now, former);
            }
        }

        /// Adds what `one` has, and `other` lacks or has in another form.
        private void addChanged(Topics one, Topics other) {
            if (!one.sharesTopicsWith(other)) {
                one.byName().forEach((name, topic) -> {
                    if (!topic.equals(other.byName().get(name))) {
                        names.add(name);
                        ids.add(topic.id());
                    }
                });
            }
            for (var id : one.trash().deleted().keySet()) {
                if (!other.trash().deleted().containsKey(id)) {
                    ids.add(id);
                }
            }
            for (var id : one.trash().restoring()) {
                if (!other.isRestoring(id)) {
                    ids.add(id);
                    one.name(id).ifPresent(names::add);
                }
            }
        }

        public boolean concernsNames(Collection<String> topics) {
            return concernsAll || topics.stream().anyMatch(names::contains);
        }

        boolean concernsName(String topic) {
            return concernsAll || names.contains(topic);
        }

        boolean concerns(Subscription subscription) {
            return concernsNames(subscription.topics())
                    || subscription.visibleMatches().filter(this::concernsNames).isPresent()
                    || subscription.pattern().filter(this::concernsPattern).isPresent();
        }

        private boolean concernsPattern(String pattern) {
            return !names.isEmpty()
                    && patterns.computeIfAbsent(
                            pattern, _ -> names.stream().anyMatch(TopicPattern.compile(pattern)::matches));
        }

        /// Whether the change concerns the group's committed offsets or stored members, except those of a classic
        /// group.
        boolean concerns(Group group) {
            return concernsAll
                    || concernsOneOf(group.offsets())
                    || group.members().values().stream().anyMatch(member -> concerns(member.subscription()));
        }

        /// Looks at one partition of each topic.
        private boolean concernsOneOf(NavigableMap<TopicPartition, ?> partitions) {
            var next = partitions.isEmpty() ? null : partitions.firstKey();
            while (next != null && !ids.contains(next.topicId())) {
                next = partitions.higherKey(new TopicPartition(next.topicId(), Integer.MAX_VALUE));
            }
            return next != null;
        }
    }
}
