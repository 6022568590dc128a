package io.weirlog.client;

import java.time.Duration;
import java.util.OptionalLong;

/// Decides how long a batch that is not full waits for more records. Only the sender thread uses it.
///
/// A linger that the program has set applies to every batch. The default adapts to the load (ADR 190):
///
/// | The partition has | The batch leaves |
/// |---|---|
/// | nothing in flight | after the linger, or as soon as it or the producer is quiet, or the buffer is full |
/// | a batch in flight | after the linger if it is small, and otherwise with the last answer |
final class Linger {
    /// A partition or a producer is quiet this long after a send. With 1.6 times the linger, no rate of records causes
    /// more than a quarter more batches than a fixed linger does.
    private static final long QUIET_NANOS = Duration.ofMillis(8).toNanos();
    /// A batch of this size shows a heavy load, for which fewer batches matter more than a few milliseconds.
    private static final int HEAVY_BYTES = 16 * 1024;
    private static final long HEAVY_NANOS_MAX = Duration.ofMillis(50).toNanos();

    private final ProducerOptions options;
    private final BufferMemory memory;
    private long sentNanos;
    private long quietNanos;

    Linger(ProducerOptions options, BufferMemory memory, long nowNanos) {
        this.options = options;
        this.memory = memory;
        beginTurn(nowNanos, true);
    }

    /// Takes the sends of earlier turns into account. Those of this turn hold no other partition back.
    ///
    /// @param isAwaited whether the program waits for a record while nothing is in flight, which makes it quiet
    void beginTurn(long nowNanos, boolean isAwaited) {
        if (isAwaited) {
            sentNanos = nowNanos - QUIET_NANOS;
        }
        quietNanos = sentNanos + QUIET_NANOS;
    }

    void sent(long nowNanos) {
        sentNanos = nowNanos;
    }

    /// Returns how much longer an open batch waits; 0 or less if it may leave.
    ///
    /// @param isBehind whether its partition has a batch in flight
    /// @param partitionSentNanos its partition's last send; empty if only that of the producer counts
    long remainingNanos(
            long createdNanos, int bytes, boolean isBehind, OptionalLong partitionSentNanos, long nowNanos) {
        var remainingNanos = createdNanos + options.linger().toNanos() - nowNanos;
        if (options.hasFixedLinger()) {
            return memory.isShort() ? 0 : remainingNanos;
        }
        if (isBehind) {
            return bytes < HEAVY_BYTES ? remainingNanos : createdNanos + HEAVY_NANOS_MAX - nowNanos;
        }
        if (partitionSentNanos.isPresent()) {
            remainingNanos = Math.min(remainingNanos, partitionSentNanos.getAsLong() + QUIET_NANOS - nowNanos);
        }
        return memory.isShort() ? 0 : Math.min(remainingNanos, quietNanos - nowNanos);
    }
}
