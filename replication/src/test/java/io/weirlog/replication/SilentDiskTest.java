package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LonePartition.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.sync.SyncConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker with two disks, of which one gives no answer any more. What is on the other must go on.
class SilentDiskTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final TopicPartition SILENT = new TopicPartition(TOPIC, 0);
    private static final TopicPartition SOUND = new TopicPartition(TOPIC, 1);
    private static final BrokerId OTHER = new BrokerId(2);

    @TempDir
    private Path folder;

    private final FailingStorage disks = new FailingStorage();
    private ReplicaManager partitions;

    @BeforeEach
    void open() throws Exception {
        var setup = new BrokerSetup(List.of(folder.resolve("a"), folder.resolve("b")));
        setup.storage = disks.storage();
        setup.sync = new SyncConfig(1, false);
        setup.retentionInterval = Duration.ofMillis(50);
        setup.closeGrace = Duration.ofMillis(100);
        partitions = setup.open();
        assign(SILENT, SELF, 1);
        assign(SOUND, SELF, 1);
        awaitRole(SILENT);
        awaitRole(SOUND);
        append(SOUND).get(20, TimeUnit.SECONDS);
    }

    @AfterEach
    void close() {
        disks.letGo();
        disks.answer();
        partitions.close();
    }

    private void assign(TopicPartition id, BrokerId leader, int epoch) {
        assign(id, leader, epoch, LogConfig.defaults());
    }

    private void assign(TopicPartition id, BrokerId leader, int epoch, LogConfig config) {
        partitions
                .assignments()
                .assign(LonePartition.assignment(
                        id, List.of(SELF, leader).stream().distinct().toList(), Optional.of(leader), epoch, config));
    }

    private void awaitRole(TopicPartition id) throws InterruptedException {
        assertTrue(partitions.assignments().awaitOpen(List.of(id), 10_000));
    }

    private CompletableFuture<AppendResult> append(TopicPartition id) {
        return Appends.append(partitions, id, 100, Acks.ALL);
    }

    private void assertAppends() throws Exception {
        assertInstanceOf(AppendResult.Appended.class, append(SOUND).get(10, TimeUnit.SECONDS));
    }

    /// Its write waits, and so does its owner.
    @Test
    void othersAreWrittenAndSynced() throws Exception {
        disks.silence(folder.resolve("a"));
        var _ = append(SILENT);
        disks.awaitAsked();
        assertAppends();
    }

    @Test
    void aNetworkThreadDoesNotWait() throws Exception {
        disks.silence(folder.resolve("a"));
        assertTimeoutPreemptively(
                Duration.ofSeconds(20),
                () -> CallerRunsExecutor.within(() -> {
                    var _ = append(SILENT);
                }));
        disks.awaitAsked();
        assertAppends();
    }

    /// A coordinator may append to any partition in answer to an acknowledgement.
    @Test
    void theThreadsOfTheOtherDiskTakeNoneOfItsTurns() throws Exception {
        disks.silence(folder.resolve("a"));
        var deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        partitions.append(SOUND, Appends.command(100, Acks.ALL, deadlineNanos, _ -> {
            var _ = append(SILENT);
        }));
        disks.awaitAsked();
        assertAppends();
    }

    @Test
    void theThreadThatHasSyncedAnswersWithoutWakingTheShard() throws Exception {
        // The shard's thread takes the turn if it happens to be awake.
        await(() -> {
            var answering = new CompletableFuture<String>();
            var deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
            partitions.append(
                    SOUND,
                    Appends.command(
                            100,
                            Acks.ALL,
                            deadlineNanos,
                            _ -> answering.complete(Thread.currentThread().getName())));
            return answering.get(20, TimeUnit.SECONDS).matches("weirlog-(sync-.*|journal)");
        });
    }

    @Test
    void itsWritersAreAnsweredOnceAnotherBrokerLeads() throws Exception {
        disks.hold("00000000000000000000.log");
        var taken = append(SILENT);
        disks.awaitHeld();
        disks.silence(folder.resolve("a/orders-0"));
        var _ = append(SILENT);
        disks.awaitAsked();
        var queued = append(SILENT);
        partitions.bypass(folder.resolve("a"));
        assertFalse(taken.isDone() || queued.isDone(), "this broker still leads");

        assign(SILENT, OTHER, 2);
        partitions.bypass(folder.resolve("a"));

        assertInstanceOf(AppendResult.Unknown.class, taken.get(0, TimeUnit.SECONDS));
        assertEquals(new AppendResult.NotAppended(new AppendRefusal.NotLeader()), queued.get(0, TimeUnit.SECONDS));
        disks.letGo();
        disks.answer();
        awaitRole(SILENT);
        var view = assertInstanceOf(
                PartitionView.Following.class, partitions.view(SILENT).orElseThrow());
        assertTrue(view.log().logEndOffset().value() <= 2, "the refused batch is not written");
    }

    @Test
    void othersAreSyncedWhileSyncsWait() throws Exception {
        disks.hold("00000000000000000000.log");
        var _ = append(SILENT);
        disks.awaitHeld();
        disks.holdNoMore();
        assertAppends();
    }

    /// Many begin to lead at once where another broker has failed.
    @Test
    void othersBeginToLead() throws Exception {
        List<TopicPartition> silent = new ArrayList<>();
        for (var i = 2; i < 120; i++) {
            var id = new TopicPartition(TOPIC, i);
            assign(id, OTHER, 1);
            if (i % 2 == 0) {
                silent.add(id);
            }
        }
        assertTrue(partitions.assignments().awaitOpen(silent, 20_000));
        disks.silence(folder.resolve("a"));
        silent.forEach(id -> assign(id, SELF, 2));
        disks.awaitAsked();
        assign(SOUND, SELF, 2);
        awaitRole(SOUND);
        assertEquals(
                new LeaderEpoch(2),
                assertInstanceOf(
                                PartitionView.Leading.class,
                                partitions.view(SOUND).orElseThrow())
                        .epoch());
    }

    @Test
    void othersGoOnWhileWatermarksAreNoted() throws Exception {
        disks.silence(folder.resolve("a").resolve(HighWatermarkCheckpoint.FILE + ".tmp"));
        append(SILENT).get(20, TimeUnit.SECONDS);
        disks.awaitAsked();
        assign(SOUND, OTHER, 2);
        awaitRole(SOUND);
        assign(
                SOUND,
                SELF,
                3,
                LogConfig.builder().retentionMillis(OptionalLong.of(1)).build());
        awaitRole(SOUND);
        var log = ((PartitionView.Leading) partitions.view(SOUND).orElseThrow()).log();
        await(() -> log.logStartOffset().equals(new Offset(1)));
    }

    /// A directory is out of service as a whole.
    @Test
    void whatIsBeingOpenedAsItsDiskFailsStaysOutOfService() throws Exception {
        var opening = new TopicPartition(TOPIC, 2);
        disks.silence(folder.resolve("a/orders-2"));
        assign(opening, SELF, 1);
        disks.awaitAsked();
        disks.fail(folder.resolve("a/orders-0"));
        var _ = append(SILENT);
        await(() -> partitions
                .disks()
                .dataDirectories()
                .getOrDefault(folder.resolve("a"), Optional.empty())
                .isPresent());
        disks.answer();
        awaitRole(opening);
        await(() -> partitions.view(opening).orElseThrow() instanceof PartitionView.Failed);
    }
}
