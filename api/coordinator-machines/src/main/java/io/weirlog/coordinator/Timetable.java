package io.weirlog.coordinator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/// Keeps one deadline per key for a state machine. Not thread-safe.
public final class Timetable<K extends Comparable<K>> {
    private final NavigableMap<K, Due<K>> byKey = new TreeMap<>();
    private final NavigableSet<Due<K>> queue =
            new TreeSet<>(Comparator.<Due<K>>comparingLong(Due::atMillis).thenComparing(Due::key));

    private record Due<K>(long atMillis, K key) {}

    public void set(K key, long atMillis) {
        var former = byKey.get(key);
        if (former != null && former.atMillis() == atMillis) {
            return;
        }
        remove(key);
        var due = new Due<>(atMillis, key);
        byKey.put(key, due);
        queue.add(due);
    }

    public void remove(K key) {
        var former = byKey.remove(key);
        if (former != null) {
            queue.remove(former);
        }
    }

    /// Returns the key's deadline, or empty if it has none.
    public OptionalLong atMillis(K key) {
        var due = byKey.get(key);
        return due == null ? OptionalLong.empty() : OptionalLong.of(due.atMillis());
    }

    public OptionalLong nextMillis() {
        return queue.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(queue.first().atMillis());
    }

    /// Removes and returns the key with the earliest deadline, if it is due.
    public Optional<K> poll(long nowMillis) {
        if (queue.isEmpty() || queue.first().atMillis() > nowMillis) {
            return Optional.empty();
        }
        var key = queue.first().key();
        remove(key);
        return Optional.of(key);
    }

    /// Returns the keys that are due, earliest deadline first.
    public List<K> due(long nowMillis) {
        var due = new ArrayList<K>();
        for (var one : queue) {
            if (one.atMillis() > nowMillis) {
                break;
            }
            due.add(one.key());
        }
        return due;
    }
}
