package io.weirlog.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lends a few buffers to large messages. Netty's pools free each chunk that becomes empty, so they would allocate and
/// zero a chunk for nearly every such message. Thread-safe.
public final class KeptBuffers {
    /// A message below this part of a buffer fits beside the other buffers of a chunk.
    private static final int SMALL_DIVISOR = 4;

    /// The list holds one reference to each buffer, so a buffer with no other is free.
    private final List<ByteBuf> kept = new ArrayList<>();
    private final int bufferBytes;
    private final int buffersMax;

    public KeptBuffers(int bufferBytes, int buffersMax) {
        this.bufferBytes = bufferBytes;
        this.buffersMax = buffersMax;
    }

    /// Returns an empty buffer of at least this capacity, which cannot grow and which the caller releases; or nothing
    /// if no kept one suits.
    public Optional<ByteBuf> take(int bytes) {
        return bytes < bufferBytes / SMALL_DIVISOR || bytes > bufferBytes ? Optional.empty() : lend();
    }

    private synchronized Optional<ByteBuf> lend() {
        var free = kept.stream().filter(buffer -> buffer.refCnt() == 1).findFirst();
        if (free.isEmpty() && kept.size() < buffersMax) {
            kept.add(Unpooled.directBuffer(bufferBytes, bufferBytes));
            free = Optional.of(kept.getLast());
        }
        return free.map(buffer -> buffer.clear().retain());
    }
}
