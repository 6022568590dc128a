package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.ArchiveGuard;
import io.weirlog.replication.partition.PartitionView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The third broker returns with a log that ends before the archive does, and cannot use its store at first (A9).
class DiscardAfterRestartTest extends ThreeBrokers {
    private static final int STARTING_QUESTIONS = 3;

    /// Each question to the store takes two seconds of the third broker's time.
    private final AtomicInteger questions = new AtomicInteger();

    @Override
    ReplicationClock clock(BrokerId broker) {
        return new ReplicationClock() {
            @Override
            public long nanoTime() {
                return System.nanoTime() + (broker.equals(THREE) ? TimeUnit.SECONDS.toNanos(2L * questions.get()) : 0);
            }

            @Override
            public long wallMillis() {
                return System.currentTimeMillis();
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"false,true,false,false", "false,false,false,true", "true,true,false,true", "false,false,true,true"})
    @Tag("slow")
    void onlyAFollowerWaitsForTheFirstTryOfTheStore(boolean leads, boolean isStored, boolean neverTries, boolean isKept)
            throws Exception {
        lagMax = Duration.ofMinutes(1);
        var local = new LocalRetention(OptionalLong.empty(), OptionalLong.of(0), false);
        start(LogConfig.builder().localRetention(Optional.of(local)).build(), 1);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        reachable.remove(THREE);
        broker(THREE).close();
        ALL.forEach(other -> transport(other).cut(THREE));
        controller().restartWith(List.of(ONE));
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading leading
                && leading.epoch().equals(controller().current().leaderEpoch()));
        appended(ONE);
        controller().archive(0, 4, 1);
        await(() -> beginsAt(ONE, 4));
        start(THREE);
        broker(THREE).guardLocalCopies(new ArchiveGuard() {
            @Override
            public Offset confirmedEnd(TopicPartition id, OffsetRange wanted, Runnable confirmed) {
                return questions.incrementAndGet() > STARTING_QUESTIONS + 1 && isStored ? wanted.to() : wanted.from();
            }

            @Override
            public boolean isStarting() {
                return neverTries || questions.get() <= STARTING_QUESTIONS;
            }
        });

        controller().restartWith(List.of(leads ? THREE : ONE));

        await(() -> beginsAt(THREE, 4));
        assertEquals(
                isKept ? List.of(OffsetRange.of(0, 2)) : List.of(),
                broker(THREE).disks().keptTails().stream()
                        .map(tail -> OffsetRange.of(tail.startOffset(), tail.endOffset()))
                        .toList());
    }

    private boolean beginsAt(BrokerId id, long offset) {
        return broker(id)
                .hosted()
                .soundLog(ID)
                .filter(log -> log.logStartOffset().value() == offset)
                .isPresent();
    }
}
