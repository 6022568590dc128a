package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When batches leave, in virtual time.
class LingerTest {
    private static final long MILLI = 1_000_000;
    private static final OptionalLong STICKY = OptionalLong.empty();
    private static final ProducerOptions FIXED =
            ProducerOptions.builder().linger(Duration.ofMillis(5)).build();

    private static Linger justSent(ProducerOptions options) {
        var linger = new Linger(options, new BufferMemory(1), 0);
        linger.sent(0);
        linger.beginTurn(0, false);
        return linger;
    }

    @Test
    void aBatchWaitsForTheLingerOrUntilTheProducerIsQuiet() {
        var linger = justSent(ProducerOptions.defaults());
        assertEquals(5 * MILLI, linger.remainingNanos(MILLI, 100, false, STICKY, MILLI));
        assertEquals(2 * MILLI, linger.remainingNanos(6 * MILLI, 100, false, STICKY, 6 * MILLI));
        assertEquals(0, linger.remainingNanos(8 * MILLI, 100, false, STICKY, 8 * MILLI));
    }

    @Test
    void aQuietPartitionOfABusyProducerSendsAtOnce() {
        var linger = justSent(ProducerOptions.defaults());
        assertEquals(0, linger.remainingNanos(MILLI, 100, false, OptionalLong.of(-7 * MILLI), MILLI));
        assertEquals(2 * MILLI, linger.remainingNanos(MILLI, 100, false, OptionalLong.of(-5 * MILLI), MILLI));
    }

    @Test
    void anAwaitedRecordLeavesAtOnceWithThoseOfOtherPartitions() {
        var linger = justSent(ProducerOptions.defaults());
        linger.beginTurn(MILLI, true);
        linger.sent(MILLI);
        assertEquals(0, linger.remainingNanos(MILLI, 100, false, STICKY, MILLI));
    }

    @Test
    void onlyAHeavyBatchWaitsLongerBehindAnother() {
        var linger = justSent(ProducerOptions.defaults());
        assertEquals(5 * MILLI, linger.remainingNanos(9 * MILLI, 100, true, STICKY, 9 * MILLI));
        assertEquals(45 * MILLI, linger.remainingNanos(0, 100_000, true, STICKY, 5 * MILLI));
        assertEquals(0, linger.remainingNanos(0, 100_000, false, STICKY, 5 * MILLI));
    }

    @Test
    void aLingerThatTheProgramHasSetAppliesToEveryBatch() {
        var linger = justSent(FIXED);
        linger.beginTurn(9 * MILLI, true);
        assertEquals(5 * MILLI, linger.remainingNanos(9 * MILLI, 100, false, STICKY, 9 * MILLI));
        assertEquals(5 * MILLI, linger.remainingNanos(9 * MILLI, 100_000, true, STICKY, 9 * MILLI));
    }

    @ParameterizedTest
    @ValueSource(ints = {25, 100, 200, 300, 1_000, 5_000, 50_000})
    void noRateCausesManyMoreBatchesThanAFixedLinger(int perSecond) {
        for (var partitions : new int[] {1, 6}) {
            var fixed = batches(FIXED, perSecond, partitions);
            var adaptive = batches(ProducerOptions.defaults(), perSecond, partitions);
            var ratioMax = perSecond < 5_000 ? 1.28 : 1.02;
            assertTrue(adaptive <= fixed * ratioMax, adaptive + " and " + fixed + " with " + partitions);
        }
    }

    /// Counts the batches for records that arrive at random and are answered at once.
    private static int batches(ProducerOptions options, int perSecond, int partitions) {
        var random = new Random(1);
        DoubleSupplier gapNanos = () -> random.nextExponential() * 1e9 / perSecond;
        var linger = justSent(options);
        var createdNanos = new long[partitions];
        Arrays.fill(createdNanos, -1);
        var sentNanos = new long[partitions];
        var batches = 0;
        var arrivalNanos = 0L;
        for (long nowNanos = 0, records = 0; records < 50_000; ) {
            if (nowNanos == arrivalNanos) {
                var partition = random.nextInt(partitions);
                createdNanos[partition] = createdNanos[partition] < 0 ? nowNanos : createdNanos[partition];
                arrivalNanos += 1 + (long) gapNanos.getAsDouble();
                records++;
            }
            linger.beginTurn(nowNanos, false);
            var sleepNanos = arrivalNanos - nowNanos;
            for (var i = 0; i < partitions; i++) {
                if (createdNanos[i] < 0) {
                    continue;
                }
                var remainingNanos =
                        linger.remainingNanos(createdNanos[i], 100, false, OptionalLong.of(sentNanos[i]), nowNanos);
                if (remainingNanos > 0) {
                    sleepNanos = Math.min(sleepNanos, remainingNanos);
                } else {
                    linger.sent(nowNanos);
                    createdNanos[i] = -1;
                    sentNanos[i] = nowNanos;
                    batches++;
                }
            }
            nowNanos += sleepNanos;
        }
        return batches;
    }
}
