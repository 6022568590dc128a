package io.weirlog.log.cache;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;

/// Keeps the most recently used values within a size; a larger value is kept alone. Thread-safe.
final class MemoryCache<V> {
    private static final int ENTRY_BYTES = 400;

    private final Cache<Key, Sized<V>> values;
    private final TreeSet<Key> keys =
            new TreeSet<>(Comparator.comparing(Key::name).thenComparingLong(Key::number));

    private record Key(String name, long number) {}

    private record Sized<V>(V value, long bytes) {}

    MemoryCache(long bytesMax) {
        int weightMax = Math.clamp(bytesMax, 1, Integer.MAX_VALUE);
        // Several segments would divide the size, and evict by the keys' hashes.
        this.values = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(Math.max(1, bytesMax))
                .<Key, Sized<V>>weigher((_, sized) -> (int) Math.min(sized.bytes() + ENTRY_BYTES, weightMax))
                .removalListener(removed -> keys.remove(removed.getKey()))
                .build();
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
        values.put(key, new Sized<>(value, bytes));
        keys.add(key);
    }

    synchronized void remove(String name, long number) {
        values.invalidate(new Key(name, number));
    }
}
