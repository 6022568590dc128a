package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class BatchSizeTest {
    private static final int SMALL = 128 * 1024;
    private static final int LARGE = 1_000_000;
    private static final long HEAP = 512 << 20;
    private static final long SECOND = 1_000_000_000;

    /// Returns the size after ten seconds in which the link was always busy with five batches.
    private static BatchSize after(ProducerOptions.Builder options, long heapBytes, long linkBytesPerSecond) {
        var size = new BatchSize(options.build(), heapBytes, 0);
        for (var nowNanos = 0L; nowNanos < 10 * SECOND; ) {
            var batchNanos = size.bytes() * SECOND / linkBytesPerSecond;
            nowNanos += batchNanos;
            size.attemptEnded(size.bytes(), nowNanos - 5 * batchNanos, nowNanos);
        }
        return size;
    }

    private static BatchSize onFastLink(ProducerOptions.Builder options) {
        return after(options, HEAP, 10_000_000);
    }

    @Test
    void batchesGrowOnlyOnAFastLink() {
        assertEquals(LARGE, onFastLink(ProducerOptions.builder()).bytes());
        assertEquals(SMALL, after(ProducerOptions.builder(), HEAP, 3_000_000).bytes());
        assertEquals(SMALL, after(ProducerOptions.builder(), HEAP, 20_000).bytes());
    }

    @Test
    void batchesShrinkAfterASlowAttemptButNotAfterAPause() {
        var size = onFastLink(ProducerOptions.builder());
        size.attemptEnded(100, 99 * SECOND, 100 * SECOND);
        assertEquals(LARGE, size.bytes());
        size.attemptEnded(0, 100 * SECOND, 111 * SECOND);
        assertEquals(SMALL, size.bytes());
    }

    @Test
    void batchesStaySmallInASmallHeapOrBuffer() {
        assertEquals(
                SMALL, after(ProducerOptions.builder(), 64 << 20, 10_000_000).bytes());
        assertEquals(
                SMALL,
                onFastLink(ProducerOptions.builder().bufferBytes(1 << 20)).bytes());
    }

    @Test
    void batchesStaySmallIfARefusedOneCouldBeOvertaken() {
        var unnumbered = ProducerOptions.builder().idempotent(false);
        assertEquals(LARGE, onFastLink(unnumbered).bytes());
        assertEquals(SMALL, onFastLink(unnumbered.maxInFlightPerPartition(2)).bytes());
    }

    @Test
    void aSizeThatTheProgramHasSetIsFixed() {
        assertEquals(
                1_000, onFastLink(ProducerOptions.builder().batchBytes(1_000)).bytes());
        assertEquals(
                LARGE,
                after(ProducerOptions.builder().batchBytes(LARGE), 64 << 20, 20_000)
                        .bytes());
    }

    @Test
    void theLimitOfABrokerAlwaysApplies() {
        var size = onFastLink(ProducerOptions.builder());
        size.told(200_000);
        size.told(8 << 20);
        size.attemptEnded(10 * LARGE, 20 * SECOND, 20 * SECOND);
        assertEquals(200_000, size.bytes());
    }
}
