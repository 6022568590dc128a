package io.weirlog.coordinator;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/// The positions that a coordinator keeps for a restore from the trash.
///
/// They are outside the users' shares of memory, because a deletion must free these as it does without a trash.
/// They are charged to the heap all the same.
///
/// @param <R> identifies a group or a queue
/// @param <V> its position in one partition
public final class KeptPositions<R extends Comparable<R>, V> {
    /// The positions take at most the coordinator's budget divided by this number.
    private static final int BUDGET_DIVISOR = 2;

    private final NavigableMap<TopicId, NavigableMap<R, NavigableMap<Integer, V>>> topics = new TreeMap<>();
    private final ToLongBiFunction<R, V> footprint;
    private final MemoryBudget budget;
    private final MemoryBudget charged;
    private long bytes;

    public record Kept<R, V>(R reader, TopicPartition partition, V position) {}

    public KeptPositions(MemoryBudget budget, ToLongBiFunction<R, V> footprint) {
        this.budget = budget;
        this.charged = budget.evenPart(0);
        this.footprint = footprint;
    }

    public Optional<V> get(R reader, TopicPartition partition) {
        return Optional.ofNullable(topics.get(partition.topicId()))
                .map(readers -> readers.get(reader))
                .flatMap(positions -> Optional.ofNullable(positions.get(partition.partition())));
    }

    public void put(R reader, TopicPartition partition, V position) {
        remove(reader, partition);
        topics.computeIfAbsent(partition.topicId(), _ -> new TreeMap<>())
                .computeIfAbsent(reader, _ -> new TreeMap<>())
                .put(partition.partition(), position);
        bytes += footprint.applyAsLong(reader, position);
        charged.holds(bytes);
    }

    public void remove(R reader, TopicPartition partition) {
        get(reader, partition).ifPresent(position -> {
            bytes -= footprint.applyAsLong(reader, position);
            charged.holds(bytes);
            topics.computeIfPresent(partition.topicId(), (_, readers) -> {
                readers.computeIfPresent(reader, (_, positions) -> {
                    positions.remove(partition.partition());
                    return positions.isEmpty() ? null : positions;
                });
                return readers.isEmpty() ? null : readers;
            });
        });
    }

    /// Returns a copy of the positions in the chosen topics.
    public List<Kept<R, V>> in(Predicate<TopicId> chosen) {
        return topics.entrySet().stream()
                .filter(topic -> chosen.test(topic.getKey()))
                .flatMap(topic -> topic.getValue().entrySet().stream()
                        .flatMap(reader -> kept(reader.getKey(), topic.getKey(), reader.getValue())))
                .toList();
    }

    /// Returns a copy of one reader's positions.
    public List<Kept<R, V>> of(R reader) {
        return topics.entrySet().stream()
                .flatMap(topic -> Stream.ofNullable(topic.getValue().get(reader))
                        .flatMap(positions -> kept(reader, topic.getKey(), positions)))
                .toList();
    }

    private Stream<Kept<R, V>> kept(R reader, TopicId topic, Map<Integer, V> positions) {
        return positions.entrySet().stream()
                .map(each -> new Kept<>(reader, new TopicPartition(topic, each.getKey()), each.getValue()));
    }

    /// Returns whether there is room for one more position.
    public boolean fits(R reader, V position) {
        return bytes + footprint.applyAsLong(reader, position) <= budget.bytesMax() / BUDGET_DIVISOR;
    }

    /// Returns whether the position would leave half of the room free, so that it may have details that others lack.
    public boolean fitsEasily(R reader, V position) {
        return bytes + footprint.applyAsLong(reader, position) <= budget.bytesMax() / BUDGET_DIVISOR / 2;
    }

    /// Returns whether a position in a deleted topic may be kept. The topics that were deleted before it make room, the
    /// oldest first.
    ///
    /// @param forget must remove a position
    public boolean admits(Kept<R, V> wanted, TrashedTopics trash, Consumer<Kept<R, V>> forget) {
        var deletion = trash.deleted().get(wanted.partition().topicId());
        if (deletion == null) {
            return false;
        }
        while (!fits(wanted.reader(), wanted.position())) {
            var oldest = topics.keySet().stream()
                    .flatMap(topic -> Stream.ofNullable(trash.deleted().get(topic))
                            .map(other -> Map.entry(topic, other.metadataIndex())))
                    .filter(other -> other.getValue() < deletion.metadataIndex())
                    .min(Map.Entry.comparingByValue());
            if (oldest.isEmpty()) {
                return false;
            }
            in(oldest.get().getKey()::equals).forEach(forget);
        }
        return true;
    }
}
