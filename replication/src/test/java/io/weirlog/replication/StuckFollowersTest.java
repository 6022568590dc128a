package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.fixture.Folders;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The streams between the brokers live all the time: only single partitions on them have stopped.
@Execution(ExecutionMode.CONCURRENT)
class StuckFollowersTest extends ThreeBrokers {
    /// Nothing is written meanwhile, so that the failed replica has acknowledged all there is.
    @Test
    void aReplicaWhoseDiskFailsLeavesTheInSyncSetForGood() throws Exception {
        start(LogConfig.defaults(), 2);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        // They go to the folders by turns: the first of them keeps the streams alive.
        var onTheOtherDisk = host(1);
        var onTheSameDisk = host(2);
        disk.fail(folder.resolve(THREE.toString()));
        for (var partition : List.of(onTheSameDisk, onTheOtherDisk)) {
            var written = append(partition, ONE, Acks.LEADER, new RecordBatchBuilder(Compression.NONE, 128));
            assertInstanceOf(AppendResult.Appended.class, written.get(20, TimeUnit.SECONDS));
        }
        await(() -> controller().current().metadata().inSync().equals(List.of(ONE, TWO)));
        var left = controller().current().metadata().partitionEpoch();
        var begunNanos = System.nanoTime();
        await(() -> controller().current().metadata().partitionEpoch() - left > 10
                || System.nanoTime() - begunNanos > TimeUnit.SECONDS.toNanos(1));
        // It may have joined once more before the leader heard that it follows no longer.
        var changes = controller().current().metadata().partitionEpoch() - left;
        assertTrue(changes <= 2, changes + " changes of the in-sync set");
        assertEquals(List.of(ONE, TWO), controller().current().metadata().inSync());
    }

    /// Another partition with the same replicas and leader.
    private TopicPartition host(int partition) throws Exception {
        var first = controller().current();
        var other = new TopicPartition(ID.topicId(), partition);
        for (var broker : brokers.values()) {
            broker.assignments()
                    .assign(new PartitionAssignment(
                            other, first.topic(), first.leader(), first.metadata(), first.logConfig()));
            assertTrue(broker.assignments().awaitOpen(List.of(other), 20_000));
        }
        return other;
    }

    @Test
    void aReplicaWithoutRoomComesBackOnceThereIsRoom() throws Exception {
        start(LogConfig.defaults(), 2);
        appended(ONE);
        full.add(THREE);
        appended(ONE);
        await(() -> controller().current().metadata().inSync().equals(List.of(ONE, TWO)));
        appended(ONE);
        full.clear();
        await(() -> controller().current().metadata().inSync().size() == 3);
        awaitSameLogs(ALL, 6);
    }

    /// Nobody can take the leadership over, so the same leader goes on in the same epoch.
    @Test
    void aLeaderThatFoundNoRoomIsFollowedAgainOnceItGoesOn() throws Exception {
        start(LogConfig.defaults(), 1);
        appended(ONE);
        withoutController.addAll(ALL);
        disk.fill(folder.resolve(ONE.toString()));
        assertInstanceOf(AppendResult.Unknown.class, append(ONE, Acks.ALL).get(20, TimeUnit.SECONDS));
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Failed);
        disk.makeRoom(folder.resolve(ONE.toString()));
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(3, appended(ONE).acknowledgedBy());
        awaitSameLogs(ALL, 4);
    }

    /// The replica must drop records that its leader lacks, and first has no room to lower its saved watermark.
    @Test
    void aReplicaThatWasCutShowsNoWatermarkBeyondItsEnd() throws Exception {
        start(LogConfig.defaults(), 1);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        var third = folder.resolve(THREE.toString());
        await(() -> HighWatermarkCheckpoint.read(new FileStorage(), third).equals(Map.of(ID, new Offset(2))));
        var notes = third.resolve(HighWatermarkCheckpoint.FILE + ".tmp");
        var bytesBefore = segment(THREE).length;
        disk.fill(notes);
        broker(TWO).close();
        Folders.delete(folder.resolve(TWO.toString()));
        start(TWO);
        controller().restartWith(List.of(TWO));
        await(() -> broker(THREE).view(ID).orElseThrow() instanceof PartitionView.Failed);
        assertEquals(bytesBefore, segment(THREE).length);
        disk.makeRoom(notes);
        await(() -> highWatermark(THREE) == 0);
        assertEquals(0, segment(THREE).length);
    }
}
