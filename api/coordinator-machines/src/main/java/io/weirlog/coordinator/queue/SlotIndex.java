package io.weirlog.coordinator.queue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Some slots of a queue, sorted by a property that several may share.
final class SlotIndex<K extends Comparable<K>> {
    private final Function<OpenSlot, K> property;
    private final NavigableMap<Key<K>, OpenSlot> slots = new TreeMap<>();

    private record Key<K extends Comparable<K>>(K value, int number) implements Comparable<Key<K>> {
        @Override
        public int compareTo(Key<K> that) {
            int order = value.compareTo(that.value);
            return order != 0 ? order : Integer.compare(number, that.number);
        }
    }

    SlotIndex(Function<OpenSlot, K> property) {
        this.property = property;
    }

    void set(OpenSlot open, boolean contained) {
        var key = new Key<>(property.apply(open), open.slot().number());
        if (contained) {
            slots.put(key, open);
        } else {
            slots.remove(key);
        }
    }

    /// Returns a copy, so the caller may change the slots.
    List<OpenSlot> with(K value) {
        return new ArrayList<>(view(value));
    }

    /// Returns a copy of the slots after `value`, up to and including those with `last`.
    List<OpenSlot> between(K value, K last) {
        return new ArrayList<>(slots.subMap(new Key<>(value, Integer.MAX_VALUE), new Key<>(last, Integer.MAX_VALUE))
                .values());
    }

    Collection<OpenSlot> view(K value) {
        return slots.subMap(new Key<>(value, 0), new Key<>(value, Integer.MAX_VALUE))
                .values();
    }

    Optional<OpenSlot> firstFrom(K value) {
        return Optional.ofNullable(slots.ceilingEntry(new Key<>(value, 0))).map(Map.Entry::getValue);
    }

    Optional<OpenSlot> firstAfter(K value) {
        return Optional.ofNullable(slots.higherEntry(new Key<>(value, Integer.MAX_VALUE)))
                .map(Map.Entry::getValue);
    }

    Optional<OpenSlot> first() {
        return Optional.ofNullable(slots.firstEntry()).map(Map.Entry::getValue);
    }

    Collection<OpenSlot> all() {
        return slots.values();
    }
}
