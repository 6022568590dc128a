package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LoneFollower.progress;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.partition.BadInput;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A follower has ten records in ten segments, and no room for the next. Each remedy of the manual frees its disk.
@Timeout(20)
class FullFollowerTest {
    @TempDir
    private Path folder;

    @AutoClose
    private LoneFollower follower;

    private PartitionLog log;

    private static LogConfig.Builder config() {
        return LogConfig.builder().durability(Durability.PAGE_CACHE).segmentBytes(1_000);
    }

    @BeforeEach
    void fill() throws Exception {
        follower = new LoneFollower(folder);
        follower.assign(config().build());
        log = assertInstanceOf(PartitionView.Following.class, follower.view()).log();
        var session = follower.accept(progress(0, 0));
        for (var offset = 0; offset < 10; offset++) {
            follower.sendRecord(session, offset, offset + 1);
        }
        await(() -> log.logEndOffset().value() == 10);
        follower.full = true;
        follower.sendRecord(session, 10, 11);
        await(() -> follower.view() instanceof PartitionView.Failed);
    }

    @Test
    void retentionContinues() throws Exception {
        follower.assign(config().retentionBytes(OptionalLong.of(1_000)).build());
        await(() -> log.sizeBytes() < 2_000);
        assertInstanceOf(PartitionView.Failed.class, follower.view());
    }

    @Test
    void compactionContinues() throws Exception {
        follower.assign(config().compacted(true).build());
        await(() -> log.sizeBytes() < 3_000);
        assertInstanceOf(PartitionView.Failed.class, follower.view());
    }

    @Test
    void theLeadersLogStartIsAdoptedAndNoBatchIsTaken() throws Exception {
        follower.clock.step(Duration.ofSeconds(5));
        var session = follower.accept(progress(20, 8));
        follower.sendRecord(session, 10, 20);
        assertEquals(new FollowerMessage.Close(session), follower.next(FollowerMessage.class), "and no Ack");
        assertEquals(new Offset(8), log.logStartOffset());

        follower.clock.step(Duration.ofSeconds(5));
        var open = follower.next(FollowerMessage.Open.class);
        assertEquals(new Offset(10), open.logEnd());
        follower.send(new LeaderMessage.StartOver(open.session(), new Offset(20)), () -> {});
        await(() -> log.logStartOffset().value() == 20);
        assertEquals(0, log.sizeBytes());
        assertEquals(0, follower.partitions.replicationStats().refused(BadInput.BATCHES));

        follower.full = false;
        await(() -> follower.view() instanceof PartitionView.Following following
                && following.highWatermark().value() == 20);
    }

    @Test
    void retentionContinuesAfterAWriteHasFailed() throws Exception {
        follower.full = false;
        var session = follower.accept(progress(10, 0));
        follower.tight = true;
        follower.disk.fill(folder.resolve("a/orders-0"));
        follower.sendRecord(session, 10, 11);
        await(() -> log.isPoisoned() && follower.view() instanceof PartitionView.Failed);

        // Enough for small files, but less than a follower needs.
        follower.disk.makeRoom(folder.resolve("a/orders-0"));
        follower.assign(config().retentionBytes(OptionalLong.of(1_000)).build());
        follower.clock.step(Duration.ofSeconds(30));
        await(() -> !Files.exists(folder.resolve("a/orders-0/00000000000000000007.log")));
        assertInstanceOf(PartitionView.Failed.class, follower.view());

        follower.tight = false;
        await(() -> follower.view() instanceof PartitionView.Following);
    }
}
