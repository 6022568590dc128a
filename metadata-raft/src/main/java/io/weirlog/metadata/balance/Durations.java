package io.weirlog.metadata.balance;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Tracks, for each item, since when a condition has held without interruption.
final class Durations<T> {
    private final Map<T, Long> sinceMillis = new LinkedHashMap<>();

    /// Records that the condition now holds for exactly these items.
    void update(Collection<T> things, long nowMillis) {
        sinceMillis.keySet().retainAll(new HashSet<>(things));
        things.forEach(thing -> sinceMillis.putIfAbsent(thing, nowMillis));
    }

    /// Returns the items for which the condition has held since `millis` or earlier.
    List<T> since(long millis) {
        return sinceMillis.entrySet().stream()
                .filter(entry -> entry.getValue() <= millis)
                .map(Map.Entry::getKey)
                .toList();
    }
}
