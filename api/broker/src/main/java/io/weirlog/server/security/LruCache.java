package io.weirlog.server.security;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// A bounded map that evicts the least recently used entry. Thread-safe.
final class LruCache<K, V> {
    private static final float LOAD_FACTOR = 0.75f;

    private final int max;
    private final Map<K, V> values = new LinkedHashMap<>(16, LOAD_FACTOR, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            return size() > max;
        }
    };

    LruCache(int max) {
        this.max = max;
    }

    synchronized Optional<V> get(K key) {
        return Optional.ofNullable(values.get(key));
    }

    synchronized void put(K key, V value) {
        values.put(key, value);
    }
}
