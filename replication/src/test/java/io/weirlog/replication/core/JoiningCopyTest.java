package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A follower with `durability=page-cache` has records up to offset 100, of which those before 10 are synced.
class JoiningCopyTest {
    private final PlainLog log = new PlainLog();

    private FollowerPartition follower(LeaderEpoch epoch, boolean complete) {
        log.synced = 10;
        var options = new FollowerPartition.Options(epoch, new BrokerEpoch(1), Durability.PAGE_CACHE, 100);
        var follower = new FollowerPartition(options, log, Offset.ZERO, new StreamSession(0), 0);
        follower.step(new FollowerEvent.Assigned(complete, false, Optional.empty(), false, false));
        return follower;
    }

    private static List<String> accept(FollowerPartition follower, long watermark) {
        follower.step(new FollowerEvent.Connected());
        var progress = new LeaderMessage.Progress(new Offset(watermark), Offset.ZERO);
        return step(
                follower,
                new FollowerEvent.Received(
                        new LeaderMessage.Accepted(follower.session(), progress, Offset.ZERO, Optional.empty())));
    }

    private List<String> appendUpTo(FollowerPartition follower, long end) {
        log.end = end;
        return step(follower, new FollowerEvent.Appended());
    }

    private List<String> syncUpTo(FollowerPartition follower, long end) {
        log.synced = end;
        return step(follower, new FollowerEvent.Synced());
    }

    private static List<String> step(FollowerPartition follower, FollowerEvent event) {
        var done = new ArrayList<String>();
        for (var effect : follower.step(event)) {
            if (effect instanceof FollowerEffect.Send(FollowerMessage.Ack ack)) {
                done.add("ack " + ack.end().value());
            } else if (effect instanceof FollowerEffect.SyncLog) {
                done.add("sync");
            }
        }
        return done;
    }

    @Test
    void oneSyncPrecedesTheAcknowledgementThatLetsItJoin() {
        var follower = follower(PlainLog.EPOCH, false);
        assertEquals(List.of("ack 100"), accept(follower, 200));
        assertEquals(List.of("sync"), appendUpTo(follower, 200));
        assertEquals(List.of("sync"), appendUpTo(follower, 210));
        assertEquals(List.of("ack 210"), syncUpTo(follower, 200));
        assertEquals(List.of("ack 220"), appendUpTo(follower, 220));
        assertEquals(List.of("ack 200", "sync"), accept(follower, 220));
    }

    @Test
    void theOldWatermarkOfANewLeaderDoesNotEndTheCopy() {
        var follower = follower(PlainLog.EPOCH.next(), false);
        assertEquals(List.of("ack 10", "sync"), accept(follower, 50));
        assertEquals(List.of("ack 100"), syncUpTo(follower, 100));
        assertEquals(List.of("sync"), appendUpTo(follower, 200));
    }

    @Test
    void aFollowerThatHasNotJoinedSoonSyncsAgain() {
        var follower = follower(PlainLog.EPOCH, false);
        assertEquals(List.of("ack 10", "sync"), accept(follower, 100));
        assertEquals(List.of("ack 100"), syncUpTo(follower, 100));
        assertEquals(List.of("ack 110"), appendUpTo(follower, 110));

        assertEquals(List.of("sync"), step(follower, new FollowerEvent.Tick(1_000)));
        assertEquals(List.of("sync"), appendUpTo(follower, 120));
        assertEquals(List.of(), step(follower, new FollowerEvent.Tick(3_000)));
        assertEquals(List.of("ack 120"), syncUpTo(follower, 110), "a slow sync still lets it join");
    }

    @Test
    void recordsThatArriveAfterAStallWaitForASync() {
        var follower = follower(PlainLog.EPOCH, false);
        assertEquals(List.of("ack 10", "sync"), accept(follower, 100));
        assertEquals(List.of("ack 100"), syncUpTo(follower, 100));

        assertEquals(List.of(), step(follower, new FollowerEvent.Tick(4_000)));
        assertEquals(List.of("sync"), appendUpTo(follower, 900));
    }

    @Test
    void aCompleteReplicaWaitsForNoSync() {
        var follower = follower(PlainLog.EPOCH, true);
        assertEquals(List.of("ack 100"), accept(follower, 100));
        assertEquals(List.of("ack 110"), appendUpTo(follower, 110));
    }
}
