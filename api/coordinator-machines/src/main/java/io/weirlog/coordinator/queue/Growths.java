package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicId;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.Offer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Keeps the order of keys that a [Growth] has moved to other partitions (Q8).
///
/// The jobs of a key run in the order in which the cursors pass them, so the cursors of a grown topic advance together.
/// The jobs that the former partitions had at the growth come first. Otherwise the batch with the earliest timestamp
/// does, because keys also move among the former partitions, and producers notice a growth late. A queue that has not
/// seen the growth has only the timestamps.
final class Growths {
    /// Twice the time for which Kafka's producers keep their metadata by default.
    static final long PRODUCER_LAG_MILLIS_MAX = 600_000;

    private final WorkQueue queue;
    private final Map<TopicId, Growth> byTopic = new TreeMap<>();

    Growths(WorkQueue queue) {
        this.queue = queue;
    }

    Stream<QueueRecord> records() {
        return byTopic.entrySet().stream()
                .map(each -> new QueueRecord.GrowthChanged(queue.name(), each.getKey(), each.getValue()));
    }

    void restore(TopicId topic, Growth growth) {
        byTopic.put(topic, growth);
    }

    /// Records a [Growth] if the topic now has more partitions than `partitionsBefore`, or if the queue begins to read
    /// a topic that has grown.
    void follow(Topics.Topic topic, int partitionsBefore, Changes changes) {
        if (queue.sourcesOf(topic.id()).size() > partitionsBefore && (partitionsBefore > 0 || topic.hasGrown())) {
            begin(topic.id(), partitionsBefore, changes);
        }
    }

    /// Records a [Growth] for the grown topics of these sources, whose cursors may lie before it.
    void reread(Collection<Source> sources, Topics topics, Changes changes) {
        var before = new TreeMap<TopicId, Integer>();
        sources.forEach(source -> of(source, topics)
                .ifPresent(partitions -> before.put(source.partition().topicId(), partitions)));
        before.forEach((topic, partitions) -> begin(topic, partitions, changes));
    }

    /// Returns the `partitionsBefore` of the source's topic, if it has ever grown.
    OptionalInt of(Source source, Topics topics) {
        var topic = source.partition().topicId();
        var known = byTopic.get(topic);
        boolean hasGrown = known != null
                || topics.topic(topic).filter(Topics.Topic::hasGrown).isPresent();
        return hasGrown && queue.settings().ordered() && !source.ofDeadTopic()
                ? OptionalInt.of(known == null ? 0 : known.partitionsBefore())
                : OptionalInt.empty();
    }

    void begin(TopicId topic, int partitionsBefore, Changes changes) {
        if (queue.settings().ordered()) {
            var growth = new Growth(partitionsBefore, changes.wallMillis() + PRODUCER_LAG_MILLIS_MAX);
            byTopic.put(topic, growth);
            changes.put(new QueueRecord.GrowthChanged(queue.name(), topic, growth));
            // An offer from before the growth may lack the last jobs of a key.
            queue.sourcesOf(topic).forEach(source -> queue.feed().restart(source, changes));
        }
    }

    boolean concerns(Source source) {
        return !source.ofDeadTopic() && byTopic.containsKey(source.partition().topicId());
    }

    /// Returns the order in which to read the topic's partitions, if it has gained some. It is valid for one take.
    Optional<Merge> merge(Source source) {
        if (!concerns(source)) {
            return Optional.empty();
        }
        var topic = source.partition().topicId();
        var merge = new Merge(Objects.requireNonNull(byTopic.get(topic)));
        queue.sourcesOf(topic).forEach(merge::update);
        return Optional.of(merge);
    }

    /// Sorts the partitions of a grown topic by their next jobs. A job that was not offered yet gets the earliest place
    /// that it could have.
    static final class Merge {
        private static final Comparator<Head> ORDER = Comparator.comparing(Head::isAfterGrowth)
                .thenComparingLong(Head::timestampMillis)
                .thenComparing(head -> head.source().partition());

        private final Growth growth;
        private final NavigableSet<Head> heads = new TreeSet<>(ORDER);
        private final Map<Source, Head> bySource = new HashMap<>();

        private record Head(Source source, boolean isAfterGrowth, long timestampMillis) {}

        private Merge(Growth growth) {
            this.growth = growth;
        }

        /// Updates the source's place in the order after its cursor has moved.
        void update(Source source) {
            Optional.ofNullable(bySource.remove(source)).ifPresent(heads::remove);
            var ahead = source.lookahead();
            if (!ahead.isDrained()) {
                var head = new Head(
                        source,
                        !precedes(source, growth),
                        ahead.isEmpty() ? Long.MIN_VALUE : ahead.first(source).timestampMillis());
                bySource.put(source, head);
                heads.add(head);
            }
        }

        /// Returns the source to read next so that `source` can advance; empty until that source has offered jobs.
        ///
        /// @param source a source with offered jobs
        Optional<Source> next(Source source) {
            return source.lookahead().first(source).keyHash() == Offer.Run.NO_KEY
                    ? Optional.of(source)
                    : Optional.of(heads.first().source())
                            .filter(first -> !first.lookahead().isEmpty());
        }
    }

    /// Whether the source's next job may have been written before the growth.
    private static boolean precedes(Source source, Growth growth) {
        var ahead = source.lookahead();
        return source.partition().partition() < growth.partitionsBefore()
                && (ahead.end().isEmpty()
                        || (ahead.isEmpty() ? ahead.next() : ahead.first(source).start()) < ahead.firstEnd());
    }

    /// Ends the growths whose jobs the cursors have passed, and those that no longer matter.
    void advance(Changes changes) {
        for (var entries = byTopic.entrySet().iterator(); entries.hasNext(); ) {
            var each = entries.next();
            if (!queue.settings().ordered()
                    || queue.sourcesOf(each.getKey()).stream()
                            .allMatch(source -> source.ofDeadTopic() || isPast(source, each.getValue(), changes))) {
                changes.put(new QueueRecord.GrowthEnded(queue.name(), each.getKey()));
                entries.remove();
            }
        }
    }

    private static boolean isPast(Source source, Growth growth, Changes changes) {
        var ahead = source.lookahead();
        return changes.wallMillis() > growth.untilWallMillis()
                && (ahead.isEmpty()
                        ? ahead.isDrained()
                        : !precedes(source, growth)
                                && ahead.first(source).timestampMillis() > growth.untilWallMillis());
    }
}
