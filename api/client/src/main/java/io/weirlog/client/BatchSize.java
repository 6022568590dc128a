package io.weirlog.client;

import io.weirlog.record.ArraySource;
import java.time.Duration;

/// Decides the size of a full batch. Any thread may read it, and only the sender thread reports events.
///
/// A size that the program has set is fixed. The default begins small, and is large only while the link is fast:
/// several large batches in flight on a narrow link would outlast their timeouts.
final class BatchSize {
    private static final int SMALL_BYTES = 128 * 1024;
    /// At this rate, the whole default buffer passes in less than a third of the default request timeout.
    private static final int FAST_BYTES_PER_SECOND = 4_000_000;

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();
    /// The buffer holds at least this many large batches, so that some can fill while others are in flight.
    private static final int BUFFER_PART = 16;
    /// Building, splitting and sending a batch need memory beside the buffer. A small heap has little of that.
    private static final int HEAP_PART = 512;
    /// A batch size that every broker accepts, used until a broker reports its limit.
    private static final int UNTOLD_BYTES_MAX = 1024 * 1024;

    private final int smallBytes;
    private final int largeBytes;
    private final long slowNanos;
    /// The lowest limit that a broker has reported.
    private int toldBytesMax = Integer.MAX_VALUE;

    private long secondBeganNanos;
    private long bytesOfSecond;
    private volatile int bytes;

    BatchSize(ProducerOptions options, long heapBytes, long nowNanos) {
        smallBytes = options.hasFixedBatchBytes() ? options.batchBytes() : SMALL_BYTES;
        // Without sequence numbers, a batch that is too large for its topic cannot be split once the next is appended.
        var isSplittable = options.isIdempotent() || options.maxInFlightPerPartition() == 1;
        var arrayBytes = heapBytes / HEAP_PART - ArraySource.OBJECT_HEADER_BYTES;
        var roomBytes = isSplittable ? Math.min(options.bufferBytes() / BUFFER_PART, arrayBytes) : 0;
        largeBytes = (int) Math.max(smallBytes, Math.min(roomBytes, options.batchBytes()));
        slowNanos = options.requestTimeout().toNanos() / 3;
        secondBeganNanos = nowNanos;
        bytes = Math.min(smallBytes, UNTOLD_BYTES_MAX);
    }

    int bytes() {
        return bytes;
    }

    /// Takes the limit that a broker has reported.
    void told(int bytesMax) {
        toldBytesMax = Math.min(toldBytesMax, bytesMax);
        bytes = Math.min(Math.max(bytes, smallBytes), toldBytesMax);
    }

    /// Takes the end of an attempt.
    ///
    /// @param answeredBytes the size of its batch, or 0 if no answer came
    void attemptEnded(int answeredBytes, long sentNanos, long nowNanos) {
        if (nowNanos - secondBeganNanos > SECOND_NANOS) {
            secondBeganNanos = nowNanos;
            bytesOfSecond = 0;
        }
        bytesOfSecond += answeredBytes;
        if (nowNanos - sentNanos > slowNanos) {
            bytes = Math.min(smallBytes, toldBytesMax);
        } else if (bytesOfSecond >= FAST_BYTES_PER_SECOND) {
            bytes = Math.min(largeBytes, toldBytesMax);
        }
    }
}
