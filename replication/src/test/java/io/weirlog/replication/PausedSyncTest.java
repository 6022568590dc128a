package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.Proxies.proxy;
import static io.weirlog.replication.LonePartition.ID;
import static io.weirlog.replication.LonePartition.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ThreadedExecution;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A whole broker whose pauses between syncs never expire.
class PausedSyncTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().durability(Durability.FSYNC).build();

    private final AtomicInteger pauses = new AtomicInteger();

    private Execution withoutExpiry() {
        return proxy(Execution.class, (self, method, arguments) -> switch (method.getName()) {
            case "onDisk" -> self;
            case "timer" -> withoutDelayedTasks(ThreadedExecution.SEPARATE.timer());
            default -> method.invoke(ThreadedExecution.SEPARATE, arguments);
        });
    }

    private Execution.Timer withoutDelayedTasks(Execution.Timer real) {
        return proxy(
                Execution.Timer.class,
                (_, method, arguments) -> method.getName().equals("schedule")
                        ? pauses.incrementAndGet()
                        : method.invoke(real, arguments));
    }

    @Test
    void theEndOfALeadershipEndsAPause(@TempDir Path folder) throws Exception {
        var disk = new FailingStorage();
        var clock = new SteppedClock();
        var setup = new BrokerSetup(List.of(folder));
        setup.storage = disk.storage();
        setup.clock = clock;
        setup.execution = Optional.of(withoutExpiry());
        try (var partitions = setup.open()) {
            partitions.assignments().assign(LonePartition.assignment(ID, List.of(SELF), Optional.of(SELF), 4, CONFIG));
            assertTrue(partitions.assignments().awaitOpen(List.of(ID), 20_000));
            var log = assertInstanceOf(
                            PartitionView.Leading.class, partitions.view(ID).orElseThrow())
                    .log();
            disk.hold("0000");
            LonePartition.get(Appends.append(partitions, ID, 400_000, Acks.NONE));
            disk.awaitHeld();
            // An answer may precede its append's request for a sync, but not that of the append before.
            LonePartition.get(Appends.append(partitions, ID, 50_000, Acks.NONE));
            LonePartition.get(Appends.append(partitions, ID, 50_000, Acks.NONE));
            clock.step(Duration.ofMillis(100));
            disk.letGo();
            await(() -> pauses.get() == 1);
            assertEquals(new Offset(1), log.syncedOffset());

            partitions.assignments().assign(LonePartition.assignment(ID, List.of(SELF), Optional.empty(), 5, CONFIG));

            await(() -> log.syncedOffset().equals(new Offset(3)));
        }
    }
}
