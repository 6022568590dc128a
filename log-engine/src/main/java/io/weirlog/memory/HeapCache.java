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
/// It always keeps a sixteenth of its limit, and its newest entry unless that is very large, because some readers
/// advance only after a hit.
public final class HeapCache<K, V> implements AutoCloseable {
    private static final int KEPT_FRACTION = 16;
    /// No entry of the archive's indexes counts as more.
    private static final int NEWEST_BYTES_MAX = 8 << 20;

    private final Ledger heap;
    private final long bytesMax;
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
        this.bytesMax = bytesMax;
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

    /// Returns whether it is worth building an entry of this size.
    public boolean hasRoomFor(long bytes) {
        return bytes <= bytesMax && bytes <= Math.max(NEWEST_BYTES_MAX, heap.free());
    }

    public void put(K key, V value) {
        int bytes = size.applyAsInt(key, value);
        newest = bytes <= NEWEST_BYTES_MAX ? key : null;
        charge(bytes);
        entries.put(key, value);
        if (closed) {
            invalidateAll();
        } else if (heap.used() > heap.room()) {
            giveWay(heap.used() - heap.room());
        }
    }

    private void giveWay(long wantedBytes) {
        long targetBytes = Math.max(bytesMax / KEPT_FRACTION, chargedBytes.get() - wantedBytes);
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
