package io.weirlog.cli.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.client.MemoryPartition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PartitionProbeTest {
    private static final String TOPIC = CanaryTopic.NAME;
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final AtomicLong nanos = new AtomicLong();
    private Instant wallAtStart = Instant.EPOCH;

    @AutoClose
    private final RunningClock clock = new RunningClock(nanos::get, () -> wallAtStart.plusNanos(nanos.get()));

    private final MemoryPartition partition = new MemoryPartition(new PartitionRef(TOPIC, 0));
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final List<String> log = new ArrayList<>();
    private final CanaryOptions options =
            new CanaryOptions(TOPIC, INTERVAL, Duration.ofSeconds(20), Optional.empty(), clock);
    private final PartitionProbe probe =
            new PartitionProbe(partition::consumer, partition, options, 0, new Findings(registry, log::add), registry);
    private final LogEndProbe end = new LogEndProbe(probe, partition::lookUp, options);

    private void run(Duration length) {
        for (long steps = length.dividedBy(INTERVAL); steps > 0; steps--) {
            nanos.addAndGet(INTERVAL.toNanos());
            probe.step();
            end.check();
        }
    }

    @Test
    void aLaterPassFindsALoss() {
        run(Duration.ofSeconds(70));
        partition.deleteRecordsBefore(1);
        run(Duration.ofSeconds(31));
        assertEquals(List.of("lost: the record at offset 0 of partition 0 is gone: the log starts at offset 1"), log);
    }

    /// Ends with two records that were read, one that was only acknowledged, and a partition that refuses writes.
    private void stall() {
        run(INTERVAL.multipliedBy(2));
        partition.limitPolls(0);
        run(INTERVAL);
        partition.refuseWrites();
        partition.limitPolls(Integer.MAX_VALUE);
    }

    @Test
    void refusedWritesAreNoLoss() {
        stall();
        run(Duration.ofSeconds(35));
        assertEquals(List.of(), log);
    }

    @Test
    void findsALostEndThatTheReaderWaitsFor() {
        stall();
        partition.truncateTo(2);
        run(Duration.ofSeconds(5));
        assertEquals(List.of("lost: the record at offset 2 of partition 0 is gone: the log ends at offset 2"), log);
    }

    @Test
    void reportsATruncationUnderTheReaderAtOnce() {
        stall();
        partition.truncateTo(1);
        run(INTERVAL);
        assertEquals(
                List.of("lost: the record at offset 1 of partition 0 is gone: the log was truncated to offset 1"), log);
    }

    @Test
    void findsALastRecordThatWasSkipped() {
        stall();
        partition.skip(2);
        run(INTERVAL);
        assertEquals(
                List.of("lost: the record at offset 2 of partition 0 is gone: the log continues at offset 3"), log);
    }

    @Test
    void reportsDamageOnceAndReadsOn() {
        run(Duration.ofSeconds(1));
        partition.damage(2);
        run(Duration.ofSeconds(35));
        assertEquals(List.of("lost: partition 0 is damaged at or after offset 2, and no replica has a good copy"), log);
        assertEquals(Duration.ZERO, probe.availability.gap(clock.nanos()));
    }

    @Test
    void aLastWriteThatIsNeverAcknowledgedBecomesAnOutage() {
        run(Duration.ofSeconds(1));
        partition.loseAnswers();
        probe.finish();
        run(Duration.ofSeconds(41));
        assertTrue(probe.availability.gap(probe.gapEndNanos()).compareTo(options.outageMax()) > 0);
    }

    @Test
    void aSlowPassGetsThroughForeignRecords() {
        partition.limitPolls(20);
        run(Duration.ofSeconds(10));
        for (int i = 0; i < 5_000; i++) {
            var _ = partition.send(ProducerRecord.of(TOPIC, "garbage"));
        }
        run(Duration.ofMinutes(6));
        var gap = probe.availability.gap(clock.nanos());
        assertTrue(gap.toSeconds() < 20, gap::toString);
        assertEquals(List.of(), log);
    }

    @Test
    void aFinishedProbeStaysFinishedWhileTheRunWaitsForOthers() {
        run(Duration.ofSeconds(1));
        probe.finish();
        run(Duration.ofSeconds(1));
        assertTrue(probe.isFinished());
        partition.limitPolls(0);
        run(Duration.ofSeconds(31));
        assertTrue(probe.isFinished());
        assertEquals(INTERVAL, probe.availability.takeGap(probe.gapEndNanos()));
    }

    @Test
    void retentionIsNoLossAfterTheClockWasSetBack() {
        probe.setRetention(Duration.ofMinutes(10));
        run(Duration.ofSeconds(1));
        int expiring = partition.logEndOffset();
        wallAtStart = wallAtStart.minus(Duration.ofHours(1));
        partition.limitPolls(0);
        run(Duration.ofMinutes(10));
        partition.deleteRecordsBefore(expiring);
        run(Duration.ofSeconds(31));
        assertEquals(List.of(), log);
    }
}
