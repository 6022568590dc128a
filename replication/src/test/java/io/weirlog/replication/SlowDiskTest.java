package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LonePartition.ID;
import static io.weirlog.replication.LonePartition.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.sync.SyncConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A disk that takes its time for one file.
class SlowDiskTest {
    @TempDir
    private Path folder;

    private final FailingStorage disk = new FailingStorage();
    private ReplicaManager partitions;

    @BeforeEach
    void open() throws Exception {
        var setup = new BrokerSetup(List.of(folder));
        setup.storage = disk.storage();
        setup.sync = new SyncConfig(1, false);
        partitions = setup.open();
        var config = LogConfig.builder()
                .durability(Durability.PAGE_CACHE)
                .flushMillis(100)
                .build();
        partitions.assignments().assign(LonePartition.assignment(ID, List.of(SELF), Optional.of(SELF), 4, config));
        assertTrue(partitions.assignments().awaitOpen(List.of(ID), 20_000));
    }

    private void append() throws Exception {
        assertInstanceOf(AppendResult.Appended.class, append(ID));
    }

    private AppendResult append(TopicPartition id) throws Exception {
        return LonePartition.get(Appends.append(partitions, id, 100, Acks.LEADER));
    }

    /// `flush.ms` is looked at with each tick, as are the streams to and from other brokers.
    @Test
    void ticksGoOnWhileWatermarksAreWritten() throws Exception {
        append();
        disk.hold(HighWatermarkCheckpoint.FILE);
        try {
            disk.awaitHeld();
            append();
            var log = ((PartitionView.Leading) partitions.view(ID).orElseThrow()).log();
            await(() -> log.syncedOffset().equals(new Offset(2)));
        } finally {
            disk.letGo();
            partitions.close();
        }
        assertTrue(partitions.closedCleanly());
    }

    /// A closed segment may take the disk several seconds.
    @Test
    void anAcknowledgementDoesNotWaitForTheFlushOfAnotherTopic() throws Exception {
        var synced = new TopicPartition(new TopicId(new UUID(3, 4)), 1);
        partitions
                .assignments()
                .assign(LonePartition.assignment(synced, List.of(SELF), Optional.of(SELF), 0, LogConfig.defaults()));
        assertTrue(partitions.assignments().awaitOpen(List.of(synced), 20_000));
        disk.hold("00000000000000000000.log");
        try {
            append();
            disk.awaitHeld();
            disk.holdNoMore();
            assertInstanceOf(AppendResult.Appended.class, append(synced));
        } finally {
            disk.letGo();
            partitions.close();
        }
    }

    @Test
    void aSyncThatFailsWhenTheOwnersHaveEndedIsNoCleanEnd() throws Exception {
        disk.hold("00000000000000000000.log");
        var closing = new Thread(partitions::close);
        try {
            append();
            disk.awaitHeld();
            closing.start();
            await(() -> partitions.view(ID).orElseThrow() instanceof PartitionView.Closed);
        } finally {
            disk.fail(folder);
            disk.letGo();
        }
        closing.join();
        assertFalse(partitions.closedCleanly());
    }

    /// A topic is deleted and made anew while its partition is about to be led in another epoch: what that writes
    /// must not land in the new log.
    @Test
    void aDeletedPartitionWritesNothingIntoTheNextOfItsName() throws Exception {
        append();
        disk.silence(folder.resolve("orders-0/leader-epoch-checkpoint.tmp"));
        var config = LogConfig.defaults();
        partitions.assignments().assign(LonePartition.assignment(ID, List.of(SELF), Optional.of(SELF), 5, config));
        disk.awaitAsked();
        partitions.assignments().deleteTopic(ID.topicId());
        var next = new TopicPartition(new TopicId(new UUID(3, 4)), 0);
        partitions.assignments().assign(LonePartition.assignment(next, List.of(SELF), Optional.of(SELF), 0, config));
        var _ = partitions.assignments().awaitOpen(List.of(next), 1_000);
        disk.answer();
        assertTrue(partitions.assignments().awaitOpen(List.of(next), 20_000));
        partitions.close();
        try (var log = PartitionLog.open(
                new FileStorage(), folder.resolve("orders-0"), new PartitionIdentity("orders", next), config)) {
            assertEquals(Optional.of(new LeaderEpoch(0)), log.latestEpoch());
        }
    }
}
