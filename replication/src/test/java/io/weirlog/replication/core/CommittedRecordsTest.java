package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A follower outside the in-sync set has committed records of epoch 3 up to offset 80. Its leader ends earlier.
class CommittedRecordsTest {
    private final FollowerPartition follower = new FollowerPartition(
            new FollowerPartition.Terms(new LeaderEpoch(6), new BrokerEpoch(1), Durability.FSYNC, 100),
            new PlainLog(),
            new Offset(80),
            new StreamSession(0),
            0);

    private void connect(boolean compacted, int losslessSince) {
        follower.step(new FollowerEvent.Assigned(false, compacted, Optional.of(new LeaderEpoch(losslessSince))));
        follower.step(new FollowerEvent.Connected());
    }

    private List<FollowerEffect> leaderEndsAt(long end) {
        return follower.step(new FollowerEvent.Received(
                new LeaderMessage.Diverged(follower.session(), PlainLog.EPOCH, new Offset(end))));
    }

    private static List<FollowerEffect> cutTo(long end) {
        return List.of(new FollowerEffect.CutLog(new Offset(end)));
    }

    @Test
    void afterCleanElectionsTheyAreKeptUntilTheTopicAllowsTheLoss() {
        connect(false, 3);
        assertEquals(List.of(new FollowerEffect.ReportLeaderLacks(new Offset(79))), leaderEndsAt(79));
        assertEquals(List.of(), follower.step(new FollowerEvent.Tick(60_000)));

        var effects = follower.step(new FollowerEvent.Assigned(false, false, Optional.empty()));
        assertInstanceOf(FollowerEffect.Send.class, effects.getFirst());
        assertEquals(cutTo(79), leaderEndsAt(79));
    }

    @Test
    void uncommittedRecordsGo() {
        connect(false, 3);
        assertEquals(cutTo(80), leaderEndsAt(80));
    }

    @Test
    void aLaterUncleanElectionTakesThem() {
        connect(false, 4);
        assertEquals(cutTo(50), leaderEndsAt(50));
    }

    @Test
    void aCompactedLogFetchesThemAgain() {
        connect(true, 3);
        assertEquals(cutTo(50), leaderEndsAt(50));
    }
}
