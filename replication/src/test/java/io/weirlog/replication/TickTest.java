package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.Await.awaitQuietly;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.Shard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// A tick may wait in a busy shard, behind the beginning of a role that is later than the tick was asked for.
@Isolated("reads the log of all shards")
class TickTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final BrokerId OTHER = new BrokerId(2);
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final TopicPartition BUSY = new TopicPartition(TOPIC, 0);
    private static final TopicPartition FOLLOWED = new TopicPartition(TOPIC, 1);
    /// The janitor looks at the clock every 100 ms and ticks every 500 ms.
    private static final int LOOKS_PER_TICK = 8;

    @TempDir
    private Path folder;

    private final SteppedClock clock = new SteppedClock();

    /// The system's, and it can be set forward.
    private static final class SteppedClock implements ReplicationClock {
        private final AtomicLong stepNanos = new AtomicLong();
        private final AtomicInteger janitorsLooks = new AtomicInteger();

        @Override
        public long nanoTime() {
            if (Thread.currentThread().getName().equals("weirlog-janitor")) {
                janitorsLooks.incrementAndGet();
            }
            return System.nanoTime() + stepNanos.get();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    }

    @Test
    void aTickThatWaitedIsNotOlderThanTheRoleThatItMeets() throws Exception {
        var failures = new ListAppender<ILoggingEvent>();
        failures.start();
        var logger = (Logger) LoggerFactory.getLogger(Shard.class);
        logger.addAppender(failures);
        try (var partitions = open()) {
            partitions.assignments().assign(assignment(BUSY, SELF, 1));
            partitions.assignments().assign(assignment(FOLLOWED, OTHER, 1));
            assertTrue(partitions.assignments().awaitOpen(List.of(BUSY, FOLLOWED), 20_000));
            var busy = new CountDownLatch(1);
            var begun = new CountDownLatch(1);
            append(partitions, () -> {
                begun.countDown();
                awaitQuietly(busy);
            });
            assertTrue(begun.await(20, TimeUnit.SECONDS));
            partitions.assignments().assign(assignment(FOLLOWED, OTHER, 2));
            awaitATick();
            clock.stepNanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
            busy.countDown();
            await(() -> partitions.view(FOLLOWED).orElseThrow() instanceof PartitionView.Following following
                    && following.epoch().equals(new LeaderEpoch(2)));
            awaitATick();
            assertEquals(List.of(), failures.list);
        } finally {
            logger.detachAppender(failures);
        }
    }

    /// Two partitions that cannot go on, for time goes back: the first to find out must not keep the tick from the
    /// other.
    @Test
    void onePartitionThatFailsDoesNotKeepTheTickFromOthers() throws Exception {
        try (var partitions = open()) {
            partitions.assignments().assign(assignment(BUSY, OTHER, 1));
            partitions.assignments().assign(assignment(FOLLOWED, OTHER, 1));
            assertTrue(partitions.assignments().awaitOpen(List.of(BUSY, FOLLOWED), 20_000));
            awaitATick();
            clock.stepNanos.addAndGet(-TimeUnit.HOURS.toNanos(1));
            // A resting partition skips ticks until something wakes it.
            partitions.assignments().assign(assignment(BUSY, OTHER, 1));
            partitions.assignments().assign(assignment(FOLLOWED, OTHER, 1));

            for (var id : List.of(BUSY, FOLLOWED)) {
                await(() -> partitions.view(id).orElseThrow() instanceof PartitionView.Failed);
            }
        }
    }

    private ReplicaManager open() throws Exception {
        var setup = new BrokerSetup(List.of(folder));
        setup.watermarkCheckpointInterval = Duration.ofMinutes(1);
        setup.clock = clock;
        return setup.open();
    }

    private static PartitionAssignment assignment(TopicPartition id, BrokerId leader, int epoch) {
        var config = LogConfig.builder().durability(Durability.PAGE_CACHE).build();
        return LonePartition.assignment(id, List.of(SELF, OTHER), Optional.of(leader), epoch, config);
    }

    /// @param then is run by the shard
    private void append(ReplicaManager partitions, Runnable then) {
        long deadlineNanos = clock.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        partitions.append(BUSY, Appends.command(10, Acks.LEADER, deadlineNanos, _ -> then.run()));
    }

    private void awaitATick() throws InterruptedException {
        var looks = clock.janitorsLooks.get() + LOOKS_PER_TICK;
        await(() -> clock.janitorsLooks.get() >= looks);
    }
}
