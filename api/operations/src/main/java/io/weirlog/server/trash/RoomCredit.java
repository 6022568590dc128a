package io.weirlog.server.trash;

import java.util.function.LongUnaryOperator;

/// Lets the copy of one partition write only what all its replicas can take without an eviction. Not thread-safe.
public final class RoomCredit {
    /// Other partitions, and a second restore, may draw on the same room.
    private static final int SHARES = 8;

    /// Producers take room too, so no answer is trusted for longer than this.
    private static final long CREDIT_BYTES_MAX = 64L << 20;

    private final LongUnaryOperator room;
    private long creditBytes;

    /// @param room waits until all replicas have room for this many bytes, and returns the least room
    public RoomCredit(LongUnaryOperator room) {
        this.room = room;
    }

    /// Waits until a batch of this size fits.
    public void take(int bytes) {
        if (creditBytes < bytes) {
            creditBytes = Math.max(bytes, Math.min(room.applyAsLong(bytes) / SHARES, CREDIT_BYTES_MAX));
        }
        creditBytes -= bytes;
    }
}
