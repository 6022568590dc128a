package io.weirlog.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration DEBT_MAX = Duration.ofHours(1);
    /// Close to where the clock turns negative.
    private static final long BEGINNING_NANOS =
            Long.MAX_VALUE - Duration.ofMinutes(1).toNanos();

    /// A bucket of things that may be used, as one would explain it.
    private static final class Bucket {
        private final double limit;
        private final double full;
        private double left;
        private long atNanos = BEGINNING_NANOS;

        Bucket(double limit, double burstSeconds) {
            this.limit = limit;
            this.full = limit * burstSeconds;
            this.left = full;
        }

        void fill(long nowNanos) {
            left = Math.min(full, left + (nowNanos - atNanos) / 1e9 * limit);
            atNanos = nowNanos;
        }

        void take(long amount) {
            left = Math.max(left - amount, -limit * DEBT_MAX.toSeconds());
        }

        double owedSeconds() {
            return Math.max(0, -left / limit);
        }
    }

    @Test
    void countsAsABucketWould() {
        for (int seed = 0; seed < 300; seed++) {
            var random = new SplittableRandom(seed);
            var limit = Math.pow(10, random.nextDouble(-1, 9));
            var burst = random.nextBoolean() ? SECOND : Duration.ofMinutes(1);
            var rate = new TokenBucket(limit, SECOND, burst, DEBT_MAX, BEGINNING_NANOS);
            var bucket = new Bucket(limit, burst.toSeconds());
            var nowNanos = BEGINNING_NANOS;
            for (int step = 1; step < 300; step++) {
                nowNanos += random.nextLong(
                        random.nextBoolean() ? 1_000_000_000L : 1 + Math.round(bucket.owedSeconds() * 2e9));
                bucket.fill(nowNanos);
                long amount = random.nextLong(2 + (long) (limit * random.nextDouble(5)));
                var told = "step " + step + ", seed " + seed;
                if (random.nextBoolean()) {
                    var owed = bucket.owedSeconds();
                    // What rounding decides may go either way.
                    if (owed == 0 ? bucket.left > limit * 1e-5 : owed > 1e-5) {
                        assertEquals(owed, rate.admit(nowNanos, amount) / 1e9, 1e-5 + owed * 1e-6, told);
                        bucket.take(owed == 0 ? amount : 0);
                    }
                } else {
                    bucket.take(amount);
                    var owed = bucket.owedSeconds();
                    assertEquals(owed, rate.charge(nowNanos, amount) / 1e9, 1e-5 + owed * 1e-6, told);
                }
            }
        }
    }

    @Test
    void noUseIsLostAmongThreads() {
        var rate = new TokenBucket(1_000_000, SECOND, SECOND, 0);
        IntStream.range(0, 10_000).parallel().forEach(use -> rate.charge(0, 1_000));
        assertEquals(Duration.ofSeconds(9).toNanos(), rate.charge(0, 0), "10 s were used, and one was saved");
    }

    @Test
    void admitsOneThatIsLargerThanWhatIsSaved() {
        var rate = new TokenBucket(10, Duration.ofMinutes(1), Duration.ofMinutes(1), 0);
        assertEquals(0, rate.admit(0, 30));
        assertEquals(Duration.ofMinutes(2).toNanos(), rate.admit(0, 1));
        assertEquals(Duration.ofMinutes(2).toNanos(), rate.admit(0, 1), "what is refused costs nothing");
        assertEquals(0, rate.admit(Duration.ofMinutes(2).toNanos(), 1));
    }

    @Test
    void isIdleOnceAllIsSavedUpAgain() {
        var rate = new TokenBucket(100, SECOND, SECOND, 0);
        assertTrue(rate.isIdle(0));
        rate.charge(0, 50);
        assertTrue(!rate.isIdle(Duration.ofMillis(499).toNanos()));
        assertTrue(rate.isIdle(Duration.ofMillis(500).toNanos()));
    }
}
