package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reported failures, crashes and hung handlers, in simulated time.
class OutageTest {
    private static final LeaseVerdict FAILED = new LeaseVerdict.Retry(OptionalLong.empty(), "the database is down");
    private static final int BATCH = 500;
    private static final int OUTAGE_SECONDS = 600;

    private final QueueBench bench = new QueueBench();

    private void createWithDefaults() {
        bench.create(QueueSettings.DEFAULT.toBuilder().topics(Map.of("mail", 0)));
    }

    /// The workers manage one take in each second, whatever its size.
    private void workOneSecond(LeaseVerdict verdict) {
        bench.take(BATCH).forEach(range -> bench.settle(range.settle(verdict)));
        bench.pass(1000);
    }

    private int secondsToDrain() {
        int seconds = 0;
        for (; bench.describe().backlog().lag() > 0 && seconds < OUTAGE_SECONDS; seconds++) {
            workOneSecond(LeaseVerdict.DONE);
        }
        return seconds;
    }

    @Test
    void tenMinutesOfFailuresKillNoJobAndTheBacklogDrainsAtHalfTheRateOrMore() {
        createWithDefaults();
        int jobs = 50 * OUTAGE_SECONDS;
        put(bench.mail, jobs);
        int normalSeconds = secondsToDrain();
        for (int second = 0; second < OUTAGE_SECONDS; second++) {
            put(bench.mail, jobs / OUTAGE_SECONDS);
            workOneSecond(FAILED);
        }
        int seconds = secondsToDrain();
        var totals = bench.describe().totals();
        System.out.printf(
                "outage of %d s: %d jobs, %d failed attempts, %d dead; drained in %d s, normally in %d s%n",
                OUTAGE_SECONDS, jobs, totals.retried(), totals.dead(), seconds, normalSeconds);
        assertEquals(List.of(2L * jobs, 0L), List.of(totals.done(), totals.dead()));
        assertTrue(seconds <= 2 * normalSeconds);
    }

    @ParameterizedTest
    @ValueSource(ints = {310, 630, 1300})
    void jobsFollowSoonAfterTheirPartitionHasALeaderAgain(int outageMillis) {
        createWithDefaults();
        put(bench.mail, 1);
        bench.silent.add(bench.mail);
        bench.reload();
        var take = bench.send(bench.taking(1, 60_000));
        for (int millis = 0; millis < outageMillis; millis++) {
            // The machine ignores further answers to a demand.
            bench.ask(new QueueRequest.Offered(bench.lastDemand(bench.mail), new Offer.Failed("no leader", false)));
            bench.pass(1);
        }
        bench.silent.clear();
        bench.pass(20 + outageMillis / 4);
        assertEquals("mail 0-1", bench.text(bench.ranges(take)));
    }

    @Test
    void aJobThatAlwaysFailsLivesForHoursAndEachWaitIsAMinuteAtMost() {
        createWithDefaults();
        put(bench.mail, 1);
        long seconds = 0;
        while (bench.describe().totals().dead() == 0) {
            var take = bench.send(bench.taking(1, 60_001));
            for (; bench.reply(take).isEmpty(); seconds++) {
                bench.pass(1000);
            }
            bench.settle(bench.ranges(take).getFirst().settle(FAILED));
        }
        assertEquals(4, Math.round(seconds / 3600.0));
    }

    @Test
    void jobsThatFailedOneByOneReturnAsAFullBatch() {
        bench.create(settings());
        put(bench.mail, BATCH);
        for (int attempt = 1; attempt <= 4; attempt++) {
            var ranges = bench.take(BATCH);
            assertEquals(BATCH, ranges.stream().mapToInt(LeasedRange::count).sum());
            // The jobs that were parked form one range, and the others a second.
            assertTrue(ranges.size() <= 2, bench.text(ranges));
            for (var range : ranges) {
                for (int i = 0; i < range.count(); i++) {
                    bench.settle(range.receipt(QUEUE, range.start().plus(i)).settle(FAILED));
                }
            }
            bench.ask(new QueueRequest.Control(QUEUE, bench.id(), new Action.RetryAll()));
        }
    }

    @Test
    void jitterSpreadsTakesAndKeepsTheJobsOfOneTogether() {
        var waits = new TreeSet<Long>();
        for (int takes = 0; takes < 100; takes++) {
            var take = bench.id();
            waits.add(Attempts.backoffMillis(QueueSettings.DEFAULT, 20, take, 0));
            long dueTimes = LongStream.range(0, BATCH)
                    .map(now -> now + Attempts.backoffMillis(QueueSettings.DEFAULT, 20, take, now))
                    .distinct()
                    .count();
            assertTrue(dueTimes <= 2);
        }
        assertEquals(
                List.of(3L, 4L, 5L),
                waits.stream().map(millis -> (millis - 1) / 10_000).distinct().toList());
    }

    @Test
    void aJobThatCrashesItsWorkerDiesAloneAfterFiveCrashes() {
        createWithDefaults();
        put(bench.mail, 1000);
        int crashes = 0;
        for (var taken = bench.take(17); !taken.isEmpty(); taken = bench.take(17)) {
            if (taken.getFirst().start().equals(Offset.ZERO)) {
                assertEquals(crashes++ > 0, taken.getFirst().suspect());
                bench.pass(QueueSettings.DEFAULT.leaseMillis());
                bench.reload();
            } else {
                taken.forEach(range -> bench.settle(range.settle(LeaseVerdict.DONE)));
            }
        }
        var totals = bench.describe().totals();
        assertEquals(5, crashes);
        assertEquals(List.of(999L, 1L), List.of(totals.done(), totals.dead()));
    }

    @Test
    void aCrashedJobThatWaitsAmongParkedRetriesStillRunsAlone() {
        createWithDefaults();
        put(bench.mail, BATCH + 1);
        var retry = new LeaseVerdict.Retry(OptionalLong.of(10_000), "");
        bench.settle(bench.take(BATCH).getFirst().settle(retry));
        bench.settle(bench.take(1).getFirst().settle(new LeaseVerdict.Lost(retry)));
        bench.pass(20_000);
        var first = bench.take(2 * BATCH);
        assertEquals("mail 500-501", bench.text(first));
        assertTrue(first.getFirst().suspect());
        assertEquals("mail 0-500", bench.text(bench.take(2 * BATCH)));
    }

    @Test
    void aNewCoordinatorKnowsHowLongAJobWasHeld() {
        createWithDefaults();
        put(bench.mail, 1);
        var extension =
                bench.take(1).getFirst().settle(new LeaseVerdict.Extend(OptionalLong.empty(), OptionalLong.of(50_000)));
        for (var expected : List.of(Settlement.Outcome.SETTLED, Settlement.Outcome.SETTLED, Settlement.Outcome.STALE)) {
            bench.pass(20_000);
            bench.reload();
            assertEquals(expected, bench.settle(extension));
        }
        bench.pass(QueueSettings.DEFAULT.leaseMillis());
        assertEquals(2, bench.take(1).getFirst().attempt());
    }
}
