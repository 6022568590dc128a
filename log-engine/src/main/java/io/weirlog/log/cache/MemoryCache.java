package io.weirlog.log.cache;

import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;

/// Keeps the most recently used values within a size; a larger value is kept alone. Thread-safe.
final class MemoryCache<V> {
    private static final int ENTRY_BYTES = 400;

    private final HeapCache<Key, Sized<V>> values;
    /// Other threads remove keys when the cache gives way.
    private final NavigableSet<Key> keys =
            new ConcurrentSkipListSet<>(Comparator.comparing(Key::name).thenComparingLong(Key::number));

    private record Key(String name, long number) {}

    private record Sized<V>(V value, long bytes) {}

    MemoryCache(HeapAccount account, long bytesMax) {
        int weightMax = Math.clamp(bytesMax, 1, Integer.MAX_VALUE);
        this.values = new HeapCache<>(
                account,
                Math.max(1, bytesMax),
                (_, sized) -> (int) Math.min(sized.bytes() + ENTRY_BYTES, weightMax),
                Optional.empty(),
                keys::remove);
    }

    /// Returns the value of this name with the least number that is at least `numberMin`.
    synchronized Optional<V> ceiling(String name, long numberMin) {
        return Optional.ofNullable(keys.ceiling(new Key(name, numberMin)))
                .filter(key -> key.name().equals(name))
                .map(values::getIfPresent)
                .map(Sized::value);
    }

    synchronized void put(String name, long number, V value, long bytes) {
        var key = new Key(name, number);
        keys.add(key);
        values.put(key, new Sized<>(value, bytes));
    }

    synchronized void remove(String name, long number) {
        values.invalidate(new Key(name, number));
    }
}
