package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicId;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Keeps the order of keys that a [Growth] has moved to other partitions (Q8).
///
/// The jobs of a key run in the order in which the cursors pass them, so the cursors of a grown topic advance together.
/// The jobs that the former partitions had at the growth come first. Otherwise the batch with the earliest timestamp
/// does, because keys also move among the former partitions, and producers notice a growth late.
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

    /// Begins a growth if the topic has got more sources than `partitionsBefore`.
    void follow(TopicId topic, int partitionsBefore, Changes changes) {
        var sources = queue.sourcesOf(topic);
        if (queue.hasControls()
                && queue.settings().ordered()
                && partitionsBefore > 0
                && sources.size() > partitionsBefore) {
            var growth = new Growth(partitionsBefore, changes.wallMillis() + PRODUCER_LAG_MILLIS_MAX);
            byTopic.put(topic, growth);
            changes.put(new QueueRecord.GrowthChanged(queue.name(), topic, growth));
            // An offer from before the growth may lack the last jobs of a key.
            sources.forEach(source -> queue.feed().restart(source, changes));
        }
    }

    boolean concerns(Source source) {
        return !source.ofDeadTopic() && byTopic.containsKey(source.partition().topicId());
    }

    /// Returns the source whose offered jobs go first, so that this one can go on. It is empty while a partition of
    /// the topic may have jobs that were not offered yet.
    ///
    /// @param source has offered jobs
    Optional<Source> next(Source source) {
        if (!concerns(source) || source.lookahead().first(source).keyHash() == Offer.Run.NO_KEY) {
            return Optional.of(source);
        }
        var topic = source.partition().topicId();
        var growth = Objects.requireNonNull(byTopic.get(topic));
        var sources = queue.sourcesOf(topic);
        if (sources.stream().map(Source::lookahead).anyMatch(ahead -> ahead.isEmpty() && !ahead.isDrained())) {
            return Optional.empty();
        }
        return sources.stream()
                .filter(each -> !each.lookahead().isEmpty())
                .min(Comparator.comparing((Source each) -> !precedes(each, growth))
                        .thenComparingLong(each -> each.lookahead().first(each).timestampMillis())
                        .thenComparing(Source::partition));
    }

    /// Whether the source's next job may have been written before the growth.
    private static boolean precedes(Source source, Growth growth) {
        var ahead = source.lookahead();
        return source.partition().partition() < growth.partitionsBefore()
                && ahead.first(source).start() < ahead.firstEnd();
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
