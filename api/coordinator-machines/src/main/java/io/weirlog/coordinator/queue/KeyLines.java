package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicId;
import io.weirlog.coordinator.queue.message.Offer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The order of the jobs with one key, across the partitions of their topic (Q8).
///
/// Only the first job of a key has a slot. The others wait in a *line* of pages, in the order in which the cursors
/// passed them. A kicked letter may come from any topic, so it excludes the jobs with its key in all topics.
final class KeyLines {
    private final Slots slots;
    private final NavigableMap<Place, Parked> pages = new TreeMap<>();

    /// @param topic empty only in a search key, which then sorts before all topics
    private record Place(long keyHash, Optional<TopicId> topic, long sequence, int number)
            implements Comparable<Place> {
        static Place of(long keyHash, Source source, long sequence, int number) {
            return new Place(keyHash, Optional.of(source.partition().topicId()), sequence, number);
        }

        @Override
        public int compareTo(Place that) {
            if (keyHash != that.keyHash) {
                return Long.compare(keyHash, that.keyHash);
            }
            int order = topic.isPresent() && that.topic.isPresent()
                    ? topic.get().compareTo(that.topic.get())
                    : Boolean.compare(topic.isPresent(), that.topic.isPresent());
            order = order != 0 ? order : Long.compare(sequence, that.sequence);
            return order != 0 ? order : Integer.compare(number, that.number);
        }
    }

    /// @param head the job that the others wait for
    record Line(Slot.Span head, long blocked) {}

    KeyLines(Slots slots) {
        this.slots = slots;
    }

    void index(Parked parked, boolean contained) {
        var place = Place.of(parked.keyHash(), parked.source(), parked.page().sequence(), parked.number());
        if (contained) {
            pages.put(place, parked);
        } else {
            pages.remove(place);
        }
    }

    private NavigableMap<Place, Parked> line(long keyHash, Source source) {
        return pages.subMap(Place.of(keyHash, source, Long.MIN_VALUE, 0), true, end(keyHash, source), true);
    }

    private static Place end(long keyHash, Source source) {
        return Place.of(keyHash, source, Long.MAX_VALUE, 0);
    }

    Optional<Parked> first(long keyHash, Source source) {
        return Optional.ofNullable(line(keyHash, source).firstEntry()).map(Map.Entry::getValue);
    }

    Optional<Parked> last(long keyHash, Source source) {
        return Optional.ofNullable(line(keyHash, source).lastEntry()).map(Map.Entry::getValue);
    }

    /// Visits the key's first page in each topic.
    void forEachFirst(long keyHash, Consumer<Parked> visitor) {
        for (var next = pages.higherEntry(new Place(keyHash, Optional.empty(), 0, 0));
                next != null && next.getKey().keyHash() == keyHash;
                next = pages.higherEntry(end(keyHash, next.getValue().source()))) {
            visitor.accept(next.getValue());
        }
    }

    /// Returns the slot that blocks the source's jobs with this key, if any.
    Optional<OpenSlot> lock(long keyHash, Source source) {
        for (var open : slots.withKey(keyHash)) {
            if (source.ofDeadTopic()
                    || open.source().ofDeadTopic()
                    || open.span()
                            .partition()
                            .topicId()
                            .equals(source.partition().topicId())) {
                return Optional.of(open);
            }
        }
        return Optional.empty();
    }

    /// Whether a job with this key at the source's cursor has to wait.
    boolean blocks(long keyHash, Source source) {
        return keyHash != Offer.Run.NO_KEY
                && (!line(keyHash, source).isEmpty() || lock(keyHash, source).isPresent());
    }

    /// Returns the line of the key with the most blocked jobs.
    Optional<Line> longest() {
        Optional<Line> longest = Optional.empty();
        for (var next = pages.firstEntry(); next != null; ) {
            var first = next.getValue();
            var lock = lock(first.keyHash(), first.source());
            long blocked = lock.isPresent() ? 0 : -1;
            for (var parked : line(first.keyHash(), first.source()).values()) {
                blocked += parked.offsets().count();
            }
            if (blocked > longest.map(Line::blocked).orElse(0L)) {
                longest = Optional.of(
                        new Line(lock.map(OpenSlot::slot).orElse(first.first()).span(), blocked));
            }
            next = pages.higherEntry(end(first.keyHash(), first.source()));
        }
        return longest;
    }
}
