package io.weirlog.coordinator;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Schedules work that must rest between two turns. A large group does so between its target assignments, so that one
/// assignment covers a burst of joins.
public final class CooldownQueue<K extends Comparable<K>> {
    private final Timetable<K> queue = new Timetable<>();
    /// The end of each key's cooldown.
    private final Map<K, Long> restUntilMillis = new HashMap<>();

    public CooldownQueue() {}

    public boolean isResting(K key, long nowMillis) {
        return restUntilMillis.getOrDefault(key, nowMillis) > nowMillis;
    }

    public boolean contains(K key) {
        return queue.atMillis(key).isPresent();
    }

    /// Queues the key for the end of its cooldown.
    public void add(K key, long nowMillis) {
        if (!contains(key)) {
            queue.set(key, Math.max(nowMillis, restUntilMillis.getOrDefault(key, nowMillis)));
        }
    }

    /// The next key whose turn has come.
    public Optional<K> poll(long nowMillis) {
        return queue.poll(nowMillis);
    }

    public OptionalLong nextMillis() {
        return queue.nextMillis();
    }

    /// Records that the key has had its turn, and starts its cooldown.
    public void done(K key, long nowMillis, long restMillis) {
        queue.remove(key);
        restUntilMillis.remove(key);
        restUntilMillis.values().removeIf(until -> until <= nowMillis);
        if (restMillis > 0) {
            restUntilMillis.put(key, nowMillis + restMillis);
        }
    }
}
