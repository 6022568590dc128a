package io.weirlog.server.coordinator;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.Await.awaitQuietly;
import static io.weirlog.fixture.Await.next;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.server.coordinator.Counters.Force;
import io.weirlog.server.coordinator.Counters.Reply;
import io.weirlog.server.coordinator.Counters.Request;
import io.weirlog.server.coordinator.Counters.Slow;
import io.weirlog.server.coordinator.Counters.Total;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Coordinators never stall the threads that they borrow. The test's thread acts as a network thread, and the broker
/// has one shard and one sync thread.
@Timeout(120)
class BorrowedThreadsTest {
    private final HangingDisk disk = new HangingDisk();
    private final CountDownLatch longWorkEnds = new CountDownLatch(1);
    private final BlockingQueue<Thread> longWorkers = new LinkedBlockingQueue<>();

    private LoneBroker broker;
    private Coordinators<Request, Reply> counters;
    private Coordinators<Request, Reply> others;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder, disk);
        counters = loaded("__counters");
        others = loaded("__others");
    }

    @AfterEach
    void stop() {
        disk.recover();
        longWorkEnds.countDown();
        broker.close();
    }

    private Coordinators<Request, Reply> loaded(String topic) {
        var all = broker.coordinate(new Counters(new CoordinatorTopic(topic, 1, Map.of())));
        broker.create(topic, 1);
        await(() -> answer(all.ask("a", new Force("a", 0))).equals(total(0)));
        return all;
    }

    private static Answer<Reply> total(long value) {
        return new Answer.Given<>(new Total(value));
    }

    private static <T> T answer(CompletableFuture<T> asked) {
        return asked.orTimeout(60, TimeUnit.SECONDS).join();
    }

    private static CompletableFuture<Answer<Reply>> fromNetwork(Coordinators<Request, Reply> all, Request request) {
        var asked = new ArrayList<CompletableFuture<Answer<Reply>>>();
        CallerRunsExecutor.within(() -> asked.add(all.ask("a", request)));
        return asked.getFirst();
    }

    private void workLong() {
        longWorkers.add(Thread.currentThread());
        awaitQuietly(longWorkEnds);
    }

    @Test
    void aHungDiskStallsNoNetworkThread() throws Exception {
        // The own thread may still hold the token for a moment after an answer.
        await(() -> {
            broker.faults().appenders.clear();
            answer(fromNetwork(counters, new Force("a", 0)));
            return broker.faults().appenders.contains(Thread.currentThread());
        });
        disk.hang();
        var first = fromNetwork(counters, new Force("a", 1));
        assertNotSame(Thread.currentThread(), next(disk.stalled));
        var second = fromNetwork(counters, new Force("a", 1));
        assertFalse(first.isDone());
        disk.recover();
        assertEquals(List.of(total(1), total(2)), List.of(answer(first), answer(second)));
    }

    @Test
    void aLongStepStallsNeitherNetworkNorSyncs() throws Exception {
        disk.hang();
        var before = fromNetwork(counters, new Force("a", 1));
        next(disk.stalled);
        var _ = fromNetwork(counters, new Slow(this::workLong));
        assertTrue(next(longWorkers).isVirtual());
        var behind = fromNetwork(counters, new Force("a", 1));
        disk.recover();
        // The sync thread reports the first commit to the busy coordinator, and then has to sync these.
        for (int i = 1; i <= 3; i++) {
            assertEquals(total(i), answer(fromNetwork(others, new Force("a", 1))));
        }
        assertFalse(behind.isDone());
        longWorkEnds.countDown();
        assertEquals(List.of(total(1), total(2)), List.of(answer(before), answer(behind)));
    }

    @Test
    void theAnswerToALongRequestStallsNoSyncs() throws Exception {
        disk.hang();
        var _ = fromNetwork(counters, new Slow(() -> {})).thenRun(this::workLong);
        next(disk.stalled);
        disk.recover();
        assertTrue(next(longWorkers).isVirtual());
        assertEquals(total(1), answer(fromNetwork(others, new Force("a", 1))));
    }

    @Test
    void aCommitThatReleasesManyAnswersLeavesThemToTheOwnThread() throws Exception {
        disk.hang();
        var threads = new ArrayList<CompletableFuture<Thread>>();
        for (int i = 0; i <= PendingAnswers.FEW_MAX; i++) {
            threads.add(fromNetwork(counters, new Force("a", 1)).thenApply(_ -> Thread.currentThread()));
        }
        await(() -> broker.faults().appenders.size() == 2 + threads.size());
        disk.recover();
        // A thread that joins a future may run that future's callbacks itself.
        await(threads.getFirst()::isDone);
        assertTrue(threads.getFirst().join().isVirtual());
    }
}
