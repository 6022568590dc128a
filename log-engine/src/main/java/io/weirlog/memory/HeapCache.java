package io.weirlog.memory;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.RemovalCause;
import com.google.common.cache.RemovalNotification;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/// A cache that is bounded in bytes, charges the node's account, and gives way when the account has no room.
/// Thread-safe. Reads take no lock.
///
/// It always keeps its newest entry and a sixteenth of its limit, because some readers advance only after a hit.
public final class HeapCache<K, V> implements AutoCloseable {
    private static final int KEPT_FRACTION = 16;

    private final Ledger heap;
    private final long keptBytes;
    private final ToIntBiFunction<K, V> size;
    private final Consumer<K> removed;
    private final Cache<K, V> entries;
    private final AtomicLong chargedBytes = new AtomicLong();
    private final HeapAccount.Registration registration;
    private volatile @Nullable K newest;
    private volatile boolean closed;

    /// @param size must always give the same bytes for one entry
    public HeapCache(HeapAccount account, long bytesMax, ToIntBiFunction<K, V> size) {
        this(account, bytesMax, size, Optional.empty(), _ -> {});
    }

    /// @param idleMax how long an unused entry stays
    /// @param removed gets each key that leaves the cache, on any thread
    public HeapCache(
            HeapAccount account,
            long bytesMax,
            ToIntBiFunction<K, V> size,
            Optional<Duration> idleMax,
            Consumer<K> removed) {
        this.heap = account.heap();
        this.keptBytes = bytesMax / KEPT_FRACTION;
        this.size = size;
        this.removed = removed;
        // Several segments would divide the limit, so that a large entry could not use all of it.
        var builder = CacheBuilder.newBuilder().concurrencyLevel(1).maximumWeight(bytesMax);
        idleMax.ifPresent(builder::expireAfterAccess);
        entries = builder.<K, V>weigher(size::applyAsInt)
                .removalListener(this::release)
                .build();
        registration = account.whenFull(Holder.CACHES, this::giveWay);
    }

    private void release(RemovalNotification<K, V> entry) {
        var key = Objects.requireNonNull(entry.getKey());
        charge(-size.applyAsInt(key, Objects.requireNonNull(entry.getValue())));
        if (entry.getCause() != RemovalCause.REPLACED) {
            removed.accept(key);
        }
    }

    private void charge(long bytes) {
        chargedBytes.addAndGet(bytes);
        heap.charge(Holder.CACHES, bytes);
    }

    public @Nullable V getIfPresent(K key) {
        return entries.getIfPresent(key);
    }

    public void put(K key, V value) {
        charge(size.applyAsInt(key, value));
        entries.put(key, value);
        newest = key;
        if (closed) {
            invalidateAll();
        } else if (heap.used() > heap.room()) {
            giveWay(heap.used() - heap.room());
        }
    }

    private void giveWay(long wantedBytes) {
        long targetBytes = Math.max(keptBytes, chargedBytes.get() - wantedBytes);
        var keys = entries.asMap().keySet().iterator();
        while (chargedBytes.get() > targetBytes && keys.hasNext()) {
            if (!keys.next().equals(newest)) {
                keys.remove();
            }
        }
    }

    public void invalidate(K key) {
        if (key.equals(newest)) {
            newest = null;
        }
        entries.invalidate(key);
    }

    public void invalidateIf(Predicate<V> condition) {
        entries.asMap().values().removeIf(condition);
    }

    public void invalidateAll() {
        newest = null;
        entries.invalidateAll();
    }

    /// Returns the number of entries.
    public long size() {
        return entries.size();
    }

    /// Empties the cache for good. A cache that lasts as long as its node need not be closed.
    @Override
    public void close() {
        closed = true;
        registration.close();
        invalidateAll();
    }
}
