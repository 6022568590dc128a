package io.weirlog.replication.sync;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.InvariantViolation;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.fixture.Await;
import io.weirlog.log.Journal;
import io.weirlog.log.LogConfig;
import io.weirlog.log.LogPoisonedException;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.FailingStorage;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.execution.ThreadedExecution;
import io.weirlog.replication.partition.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logs that come while the only thread is busy with one of them.
class SyncSchedulerTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final LeaderEpoch EPOCH = new LeaderEpoch(1);

    @TempDir
    private Path folder;

    private final FailingStorage disk = new FailingStorage();
    private final List<PartitionLog> logs = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        for (var i = 0; i <= SyncChoice.SHARING_LOGS_MIN; i++) {
            logs.add(open(folder, i));
        }
    }

    private PartitionLog open(Path directory, int partition) throws IOException {
        var identity = new PartitionIdentity("orders", new TopicPartition(TOPIC, partition));
        var log = PartitionLog.open(
                disk.storage(), directory.resolve("orders-" + partition), identity, LogConfig.defaults());
        log.beginEpoch(EPOCH);
        append(log);
        return log;
    }

    @AfterEach
    void close() throws IOException {
        for (var log : logs) {
            log.close();
        }
    }

    private static void append(PartitionLog log) throws IOException {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(System.currentTimeMillis(), null, new byte[100], List.of());
        log.append(List.of(builder.build()), EPOCH, System.currentTimeMillis());
    }

    /// Lets the first log's sync hold the thread until all others have asked.
    private List<CompletableFuture<Offset>> syncAll(SyncScheduler syncer, int count) throws Exception {
        var entered = new CountDownLatch(1);
        var release = new CountDownLatch(1);
        var first = syncer.ticket(
                logs.getFirst(),
                end -> {
                    entered.countDown();
                    await(release);
                },
                failure -> {});
        first.request();
        await(entered);
        var results = new ArrayList<CompletableFuture<Offset>>();
        for (var log : logs.subList(1, 1 + count)) {
            var result = new CompletableFuture<Offset>();
            results.add(result);
            var ticket = syncer.ticket(log, result::complete, result::completeExceptionally);
            ticket.request();
            ticket.request();
        }
        release.countDown();
        return results;
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(20, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private SyncScheduler syncer(boolean shared) {
        return SyncScheduler.of(
                disk.storage(), List.of(folder), new SyncConfig(1, shared), new ThreadedExecution(1), System::nanoTime);
    }

    private static void assertSynced(List<CompletableFuture<Offset>> results) throws Exception {
        for (var result : results) {
            assertEquals(new Offset(1), result.get(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void oneCallServesTheManyThatWait() throws Exception {
        try (var syncer = syncer(true)) {
            assertSynced(syncAll(syncer, SyncChoice.SHARING_LOGS_MIN));
        }
        assertEquals(1, disk.fileSystemSyncs());
    }

    @Test
    void aJournalIsCreatedOnlyOnceAllowedAndEndsWithTheLogs() throws Exception {
        var log = logs.getFirst();
        var answers = new LinkedBlockingQueue<Object>();
        var config = new SyncConfig(1, false, 32 << 10);
        var syncer =
                SyncScheduler.of(disk.storage(), List.of(folder), config, new ThreadedExecution(1), System::nanoTime);
        try (syncer) {
            var ticket = syncer.ticket(log, answers::add, answers::add);
            Callable<Boolean> syncsUseJournal = () -> {
                for (var i = 0; i < 10; i++) {
                    append(log);
                    ticket.request();
                    assertEquals(log.logEndOffset(), answers.poll(20, TimeUnit.SECONDS));
                }
                return disk.storage().list(log.directory()).stream().anyMatch(name -> name.startsWith(Journal.FILE));
            };
            assertFalse(syncsUseJournal.call());
            syncer.allowJournals(folder::equals);
            Await.await("the log joins the journal", syncsUseJournal::call);
            assertTrue(syncsUseJournal.call());
        }
        log.close();
        syncer.closeJournals();
        assertFalse(disk.storage().exists(folder.resolve(Journal.FILE)));
    }

    @Test
    void theJournalsThreadLeavesTheTurnsOfManyWritesToTheShardWhileAppendsWait() throws Exception {
        var log = logs.getFirst();
        var turns = new LinkedBlockingQueue<Thread>();
        var duringReport = new AtomicReference<Runnable>(() -> {});
        var config = new SyncConfig(1, false, 1 << 20);
        var execution = new ThreadedExecution(1);
        var syncer = SyncScheduler.of(disk.storage(), List.of(folder), config, execution, System::nanoTime);
        try (var shard = new Shard(0, 16, ReplicationClock.SYSTEM, execution.onDisk(folder), _ -> {});
                syncer) {
            syncer.allowJournals(folder::equals);
            var ticket = syncer.ticket(
                    log,
                    _ -> {
                        duringReport.getAndSet(() -> {}).run();
                        shard.execute(() -> turns.add(Thread.currentThread()));
                    },
                    _ -> {});
            Await.await("the log is in the journal", () -> {
                append(log);
                ticket.request();
                assertNotNull(turns.poll(20, TimeUnit.SECONDS));
                return !syncer.journaledOffsets(folder).isEmpty();
            });

            // An append arrives before the many are reported. Its sync hangs, and their turn must not wait for it.
            var reported = new CountDownLatch(1);
            Runnable oneMore = () -> {
                assertDoesNotThrow(() -> append(log));
                disk.hold(Journal.FILE);
                ticket.request();
                reported.countDown();
            };
            duringReport.set(() -> {
                for (var i = 0; i < DiskSyncs.HAND_OVER_WRITES_MIN; i++) {
                    assertDoesNotThrow(() -> append(log));
                    ticket.request();
                }
                duringReport.set(oneMore);
            });
            append(log);
            ticket.request();
            try {
                await(reported);
                disk.awaitHeld();
                assertNotNull(turns.poll(20, TimeUnit.SECONDS), "the turn of the first append");
                var thread = Objects.requireNonNull(turns.poll(20, TimeUnit.SECONDS));
                assertEquals("weirlog-shard-0", thread.getName());
            } finally {
                disk.letGo();
            }
        }
        log.close();
        syncer.closeJournals();
    }

    /// Stands for a shard's turn, and reports whether the caller took it.
    private record ReportedTurn(Consumer<Boolean> taken) implements CallerRunsExecutor.Task {
        @Override
        public void here() {
            taken.accept(true);
        }

        @Override
        public void elsewhere() {
            taken.accept(false);
        }
    }

    @Test
    void theJournalsThreadTakesTheTurnsOfFewWritesAlthoughAppendsWait() throws Exception {
        var log = logs.getFirst();
        var taken = new LinkedBlockingQueue<Boolean>();
        var duringReport = new AtomicReference<Runnable>(() -> {});
        var config = new SyncConfig(1, false, 1 << 20);
        var syncer =
                SyncScheduler.of(disk.storage(), List.of(folder), config, new ThreadedExecution(1), System::nanoTime);
        try (syncer) {
            syncer.allowJournals(folder::equals);
            var ticket = syncer.ticket(
                    log,
                    _ -> {
                        duringReport.getAndSet(() -> {}).run();
                        CallerRunsExecutor.takeOnce(new ReportedTurn(taken::add));
                    },
                    _ -> {});
            Runnable write = () -> {
                assertDoesNotThrow(() -> append(log));
                ticket.request();
            };
            Await.await("the log is in the journal", () -> {
                write.run();
                assertNotNull(taken.poll(20, TimeUnit.SECONDS));
                return !syncer.journaledOffsets(folder).isEmpty();
            });

            // The writes of earlier syncs must not add up to a hand-over.
            for (var i = 0; i < DiskSyncs.HAND_OVER_WRITES_MIN; i++) {
                duringReport.set(write);
                write.run();
                assertEquals(true, taken.poll(20, TimeUnit.SECONDS), "while an append waits");
                assertEquals(true, taken.poll(20, TimeUnit.SECONDS), "while none waits");
            }
        }
        log.close();
        syncer.closeJournals();
    }

    @Test
    void fewAreSyncedByThemselves() throws Exception {
        try (var syncer = syncer(true)) {
            assertSynced(syncAll(syncer, SyncChoice.SHARING_LOGS_MIN - 1));
        }
        assertEquals(0, disk.fileSystemSyncs());
    }

    @Test
    void whereOneCallIsNotWantedEachIsSyncedByItself() throws Exception {
        try (var syncer = syncer(false)) {
            assertSynced(syncAll(syncer, SyncChoice.SHARING_LOGS_MIN));
        }
        assertEquals(0, disk.fileSystemSyncs());
    }

    @Test
    void aFailedCallFailsAllWhoWaitAndIsNotTriedAgain() throws Exception {
        try (var syncer = syncer(true)) {
            disk.failFileSystemSyncs();
            for (var result : syncAll(syncer, SyncChoice.SHARING_LOGS_MIN)) {
                assertTrue(result.handle((end, failure) -> failure instanceof LogPoisonedException)
                        .get(20, TimeUnit.SECONDS));
            }
            append(logs.getFirst());
            var result = new CompletableFuture<Offset>();
            syncer.ticket(logs.getFirst(), result::complete, result::completeExceptionally)
                    .request();
            assertEquals(new Offset(2), result.get(20, TimeUnit.SECONDS), "it is synced by itself");
        }
        assertEquals(1, disk.fileSystemSyncs());
    }

    /// It is written to so fast that it asks again during each sync.
    @Test
    void aBusyDirectoryKeepsNoOtherWaiting() throws Exception {
        logs.add(open(folder.resolve("other"), 0));
        var isBusy = new AtomicBoolean(true);
        try (var syncer = syncer(false)) {
            var busy = new AtomicReference<SyncScheduler.Ticket>();
            busy.set(syncer.ticket(
                    logs.getFirst(),
                    end -> {
                        if (isBusy.get()) {
                            busy.get().request();
                        }
                    },
                    failure -> {}));
            busy.get().request();
            var result = new CompletableFuture<Offset>();
            syncer.ticket(logs.getLast(), result::complete, result::completeExceptionally)
                    .request();
            try {
                assertSynced(List.of(result));
            } finally {
                isBusy.set(false);
            }
        }
    }

    /// Two threads, and a log that is asked for twice while its disk gives no answer: it takes one of them.
    @Test
    void aLogWaitsForItsDiskInOneThreadOnly() throws Exception {
        try (var syncer = SyncScheduler.of(
                disk.storage(),
                List.of(folder),
                new SyncConfig(2, false),
                new ThreadedExecution(1),
                System::nanoTime)) {
            var ticket = syncer.ticket(logs.getFirst(), end -> {}, failure -> {});
            disk.silence(folder.resolve("orders-0"));
            try {
                ticket.request();
                disk.awaitAsked();
                ticket.request();
                var result = new CompletableFuture<Offset>();
                syncer.ticket(logs.getLast(), result::complete, result::completeExceptionally)
                        .request();
                assertSynced(List.of(result));
            } finally {
                disk.answer();
            }
        }
    }

    @Test
    void anErrorCostsNoTurn() throws Exception {
        try (var syncer = syncer(true)) {
            var told = new CountDownLatch(1);
            var careless = syncer.ticket(
                    logs.getLast(),
                    end -> {
                        told.countDown();
                        throw new InvariantViolation("a test");
                    },
                    failure -> {});
            careless.request();
            await(told);
            assertSynced(syncAll(syncer, SyncChoice.SHARING_LOGS_MIN - 1));
        }
    }
}
