package io.weirlog.log;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;

/// A shared pool of 64 KiB buffers, so that an idle log holds none. A thread-local would suit platform threads, but
/// would allocate a buffer for every virtual thread.
final class ChunkPool {
    static final int CHUNK_BYTES = 64 * 1024;

    /// Heap buffers, for callers that need an array.
    static final ChunkPool HEAP = new ChunkPool(ByteBuffer::allocate);
    /// Direct buffers, which save the JDK a copy in file I/O.
    static final ChunkPool DIRECT = new ChunkPool(ByteBuffer::allocateDirect);

    private static final int SLOTS = 64;
    private static final int TRIES = 4;

    private final AtomicReferenceArray<ByteBuffer> shared = new AtomicReferenceArray<>(SLOTS);
    private final IntFunction<ByteBuffer> allocator;

    private ChunkPool(IntFunction<ByteBuffer> allocator) {
        this.allocator = allocator;
    }

    /// A cleared buffer. Give it back with [#giveBack], once.
    ByteBuffer take() {
        var slot = firstSlot();
        for (var i = 0; i < TRIES; i++) {
            var buffer = shared.getAndSet((slot + i) % SLOTS, null);
            if (buffer != null) {
                return buffer.clear();
            }
        }
        return allocator.apply(CHUNK_BYTES);
    }

    void giveBack(ByteBuffer buffer) {
        var slot = firstSlot();
        for (var i = 0; i < TRIES; i++) {
            if (shared.compareAndSet((slot + i) % SLOTS, null, buffer)) {
                return;
            }
        }
        // All slots are full, so leave the chunk to the garbage collector.
    }

    private static int firstSlot() {
        return (int) (Thread.currentThread().threadId() % SLOTS);
    }
}
