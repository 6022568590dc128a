package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LoneFollower.EPOCH;
import static io.weirlog.replication.LoneFollower.progress;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The owner serves its other partitions while a follower's new epoch or truncation waits for the disk.
class FollowerDiskWaitsTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().durability(Durability.PAGE_CACHE).build();

    @TempDir
    private Path folder;

    @AutoClose
    private LoneFollower follower;

    @BeforeEach
    void start() throws Exception {
        follower = new LoneFollower(folder);
        follower.assign(CONFIG);
    }

    /// Only for files of epochs and truncations: the owner itself looks at the segments for retention.
    private void stallDisk() {
        follower.disk.silence(folder.resolve("a/orders-0/leader-epoch-checkpoint.tmp"));
        follower.disk.silence(folder.resolve("a/orders-0/00000000000000000000.index"));
    }

    /// The owner answers this request after all that it was handed before.
    private void assertOwnerWorks() throws Exception {
        follower.disk.awaitAsked();
        assertFalse(follower.partitions
                .confirmLeader(LonePartition.ID, new LeaderEpoch(EPOCH), Duration.ofSeconds(10))
                .get(10, TimeUnit.SECONDS));
    }

    private PartitionView.Following view() {
        return assertInstanceOf(PartitionView.Following.class, follower.view());
    }

    @Test
    void theFirstBatchOfAnEpochWaitsElsewhereAndLaterOnesKeepTheirOrder() throws Exception {
        var session = follower.accept(progress(0, 0));
        follower.next(FollowerMessage.Ack.class);
        stallDisk();
        follower.sendRecord(session, 0, 0);
        follower.sendRecord(session, 1, 1);
        follower.send(new LeaderMessage.Moved(session, progress(2, 0)), () -> {});
        assertOwnerWorks();
        assertEquals(Offset.ZERO, view().log().logEndOffset());

        follower.disk.answer();
        await(() -> view().highWatermark().value() == 2);
    }

    @Test
    void aTruncationWaitsElsewhere() throws Exception {
        var session = follower.accept(progress(0, 0));
        follower.sendRecord(session, 0, 0);
        follower.sendRecord(session, 1, 1);
        await(() -> view().log().logEndOffset().value() == 2);
        follower.hand(CONFIG, EPOCH + 1);
        var open = follower.next(FollowerMessage.Open.class);
        stallDisk();
        follower.send(new LeaderMessage.Diverged(open.session(), new LeaderEpoch(EPOCH), new Offset(1)), () -> {});
        assertOwnerWorks();

        follower.disk.answer();
        assertEquals(new Offset(1), follower.next(FollowerMessage.Open.class).logEnd());
    }

    @Test
    void theNextEpochBeginsAfterTheWriteAndReleasesWaitingMessages() throws Exception {
        var session = follower.accept(progress(0, 0));
        stallDisk();
        follower.sendRecord(session, 0, 0);
        var released = new AtomicBoolean();
        follower.send(new LeaderMessage.Moved(session, progress(1, 0)), () -> released.set(true));
        follower.hand(CONFIG, EPOCH + 1);
        assertOwnerWorks();
        assertEquals(new LeaderEpoch(EPOCH), view().epoch());

        follower.disk.answer();
        var open = follower.next(FollowerMessage.Open.class);
        assertEquals(new LeaderEpoch(EPOCH + 1), open.leaderEpoch());
        assertEquals(new Offset(1), open.logEnd());
        await(released::get);
    }
}
