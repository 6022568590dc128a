package io.weirlog.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.Journal;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.link.FromLeader;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowerThreadsTest {
    private static final BrokerId LEADER = new BrokerId(2);

    /// The test's thread stands for the connection's. The leader is one of four, so it has every fourth partition.
    @Test
    void allShardsWriteTheLargeBatchesOfOneStream(@TempDir Path folder) throws Exception {
        var config = LogConfig.builder().durability(Durability.PAGE_CACHE).build();
        var progress = LoneFollower.progress(0, 0);
        var writers = new HashSet<String>();
        try (var follower = new LoneFollower(List.of(folder), 8)) {
            for (var i = 0; i < 8; i++) {
                var id = new TopicPartition(LonePartition.ID.topicId(), 4 * i);
                follower.partitions
                        .assignments()
                        .assign(LonePartition.assignment(
                                id,
                                List.of(LEADER, LonePartition.SELF),
                                Optional.of(LEADER),
                                LoneFollower.EPOCH,
                                config));
                var session = follower.next(FollowerMessage.Open.class).session();
                var accepted = new LeaderMessage.Accepted(session, progress, Offset.ZERO, Optional.empty());
                follower.send(new FromLeader(id, accepted, 0, () -> {}));
                // A disk thread writes the first batch, which begins the epoch.
                for (var offset = 0; offset < 4; offset++) {
                    var batch = LoneFollower.batch(offset, Journal.APPEND_BYTES_MAX);
                    var writer = new CompletableFuture<Thread>();
                    var message = new FromLeader(
                            id,
                            new LeaderMessage.Batches(session, batch, progress, 0),
                            batch.remaining(),
                            () -> writer.complete(Thread.currentThread()));
                    CallerRunsExecutor.within(() -> follower.send(message));
                    writers.add(writer.get(20, TimeUnit.SECONDS).getName());
                }
                assertEquals(
                        new Offset(4),
                        follower.partitions.hosted().soundLog(id).orElseThrow().logEndOffset());
            }
        }
        assertFalse(writers.contains(Thread.currentThread().getName()));
        assertEquals(
                8,
                writers.stream()
                        .filter(name -> name.startsWith("weirlog-shard-"))
                        .count());
    }
}
