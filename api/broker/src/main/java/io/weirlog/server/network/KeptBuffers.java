package io.weirlog.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lends a few buffers to large messages. gRPC's pool has chunks of 2 MiB and frees each that becomes empty, so it
/// would allocate a chunk for nearly every such message. Thread-safe.
final class KeptBuffers {
    /// A smaller message fits beside the other buffers of a chunk.
    private static final int BYTES_MIN = 512 << 10;

    private static final int BYTES_MAX = 2 << 20;

    /// The list holds one reference to each buffer, so a buffer with no other is free.
    private final List<ByteBuf> kept = new ArrayList<>();
    private final int buffersMax;

    /// @param memoryBytes the network's memory, of which the buffers take a small part for good
    KeptBuffers(long memoryBytes) {
        buffersMax = Math.clamp(memoryBytes / 64 / BYTES_MAX, 0, 4);
    }

    /// Returns an empty buffer of this capacity, which the caller releases; or nothing if no kept one suits.
    Optional<ByteBuf> take(int bytes) {
        return bytes < BYTES_MIN || bytes > BYTES_MAX ? Optional.empty() : lend(bytes);
    }

    private synchronized Optional<ByteBuf> lend(int bytes) {
        var free = kept.stream().filter(buffer -> buffer.refCnt() == 1).findFirst();
        if (free.isEmpty() && kept.size() < buffersMax) {
            kept.add(Unpooled.directBuffer(BYTES_MAX, BYTES_MAX));
            free = Optional.of(kept.getLast());
        }
        return free.map(buffer -> buffer.retainedSlice(0, bytes).clear());
    }
}
