package io.weirlog.client;

import io.weirlog.record.ArraySource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Pools the arrays of completed batches. Allocating, zeroing and collecting new arrays would cost more than all other
/// work for a record. Thread-safe.
///
/// Size classes grow in steps of an eighth, which wastes little space. Pooled arrays are limited to the producer's free
/// buffer memory plus an eighth of its total. Without that margin, rare sizes would displace the arrays freed by each
/// burst of acknowledgements. Arrays are evicted when they stay unused or other sizes need the space.
final class BatchArrays implements ArraySource {
    private static final int BYTES_MAX = Integer.MAX_VALUE - 8;
    private static final int STEPS = 8;
    private static final int SPARE_PART = 8;
    /// From this size on, it matters how arrays fit into the collector's regions.
    private static final int LARGE_BYTES = 256 * 1024;

    private final BufferMemory memory;
    private final NavigableMap<Integer, Shelf> free = new TreeMap<>();
    private long freeBytes;
    private boolean closed;

    /// Free arrays of one size.
    private static final class Shelf {
        /// The most recently used array is last.
        private final Deque<byte[]> arrays = new ArrayDeque<>();
        /// The number of arrays unused since the last [#trim].
        private int idle;
    }

    BatchArrays(BufferMemory memory) {
        this.memory = memory;
    }

    @Override
    public byte[] take(int bytes) {
        var size = size(bytes);
        var sizeMax = (int) Math.min(BYTES_MAX, bytes + bytes / 4L);
        synchronized (this) {
            for (var shelf : free.subMap(size, true, sizeMax, true).values()) {
                if (!shelf.arrays.isEmpty()) {
                    var array = shelf.arrays.removeLast();
                    freeBytes -= array.length;
                    shelf.idle = Math.min(shelf.idle, shelf.arrays.size());
                    return array;
                }
            }
            makeRoom();
        }
        return new byte[size];
    }

    private static int size(int bytes) {
        var step = Math.max(1, Integer.highestOneBit(bytes) / STEPS);
        var size = (int) Math.min(BYTES_MAX, (bytes + step - 1L) / step * step);
        return size >= LARGE_BYTES && size - OBJECT_HEADER_BYTES >= bytes ? size - OBJECT_HEADER_BYTES : size;
    }

    private long freeBytesMax() {
        return memory.freeBytes() + Math.min(memory.sizeBytes() / SPARE_PART, Long.MAX_VALUE - memory.sizeBytes());
    }

    /// Evicts arrays, largest first, until the pool is within its current limit.
    private void makeRoom() {
        var bytesMax = freeBytesMax();
        for (var shelf : free.descendingMap().values()) {
            while (freeBytes > bytesMax && !shelf.arrays.isEmpty()) {
                freeBytes -= shelf.arrays.removeFirst().length;
            }
            shelf.idle = Math.min(shelf.idle, shelf.arrays.size());
        }
    }

    @Override
    public synchronized void giveBack(byte[] array) {
        if (!closed && freeBytes + array.length <= freeBytesMax()) {
            free.computeIfAbsent(array.length, size -> new Shelf()).arrays.addLast(array);
            freeBytes += array.length;
        }
    }

    /// Evicts the arrays that have been unused since the last call.
    synchronized void trim() {
        for (var shelf : free.values()) {
            for (; shelf.idle > 0; shelf.idle--) {
                freeBytes -= shelf.arrays.removeFirst().length;
            }
            shelf.idle = shelf.arrays.size();
        }
        free.values().removeIf(shelf -> shelf.arrays.isEmpty());
    }

    /// Empties and disables the pool, because an application may keep a reference to a closed producer.
    synchronized void close() {
        closed = true;
        free.clear();
        freeBytes = 0;
    }
}
