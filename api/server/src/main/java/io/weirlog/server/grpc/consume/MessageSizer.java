package io.weirlog.server.grpc.consume;

import java.util.concurrent.TimeUnit;

/// Limits a stream's messages of batches by its rate. A large message costs a fast reader less for each byte, but a
/// slow one would wait long for its first record, and for the stream's other answers. Pure.
final class MessageSizer {
    static final int BYTES_MIN = 1 << 20;

    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /// A message above the minimum holds what the stream has recently sent in this time.
    private static final long MESSAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private int bytesMax = BYTES_MIN;
    private long sampleBytes;
    private long sampleSinceNanos;

    MessageSizer(long nowNanos) {
        sampleSinceNanos = nowNanos;
    }

    int bytesMax() {
        return bytesMax;
    }

    void sent(int bytes, long nowNanos) {
        sampleBytes += bytes;
        long elapsedNanos = nowNanos - sampleSinceNanos;
        if (elapsedNanos >= SAMPLE_NANOS) {
            bytesMax = Math.max(BYTES_MIN, (int) ((double) sampleBytes * MESSAGE_NANOS / elapsedNanos));
            sampleBytes = 0;
            sampleSinceNanos = nowNanos;
        }
    }
}
