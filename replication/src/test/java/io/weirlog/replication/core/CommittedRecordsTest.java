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
            new FollowerPartition.Options(new LeaderEpoch(6), new BrokerEpoch(1), Durability.FSYNC, 100),
            new PlainLog(),
            new Offset(80),
            new StreamSession(0),
            0);

    private static FollowerEvent assigned(boolean complete, boolean compacted, int losslessSince, boolean lossAllowed) {
        return new FollowerEvent.Assigned(
                complete, compacted, Optional.of(new LeaderEpoch(losslessSince)), lossAllowed, false);
    }

    private void connect(boolean compacted, int losslessSince) {
        follower.step(assigned(false, compacted, losslessSince, false));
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

        var effects = follower.step(assigned(false, false, 3, true));
        assertInstanceOf(FollowerEffect.Send.class, effects.getFirst());
        assertEquals(cutTo(79), leaderEndsAt(79));
    }

    @Test
    void anEligibleFollowerGivesThemUpTooIfTheTopicAllowsTheLoss() {
        follower.step(assigned(true, false, 4, false));
        follower.step(new FollowerEvent.Connected());
        assertEquals(List.of(new FollowerEffect.ReportLeaderLacks(new Offset(79))), leaderEndsAt(79));
        follower.step(assigned(true, false, 4, true));
        assertEquals(cutTo(79), leaderEndsAt(79));
    }

    /// The leader may learn of the new cleanup policy first.
    @Test
    void theFollowerAsksAgainWhenTheTopicBecomesCompacted() {
        connect(false, 3);
        assertEquals(List.of(new FollowerEffect.ReportLeaderLacks(new Offset(50))), leaderEndsAt(50));
        follower.step(assigned(false, true, 3, false));
        assertEquals(cutTo(50), leaderEndsAt(50));
    }

    @Test
    void anEligibleFollowerCutsNothingUntilItsLogWasCompared() {
        follower.step(new FollowerEvent.Assigned(true, false, Optional.empty(), false, true));
        follower.step(new FollowerEvent.Connected());
        assertEquals(List.of(), leaderEndsAt(90));
        assertEquals(List.of(), follower.step(new FollowerEvent.Tick(60_000)));

        assertInstanceOf(
                FollowerEffect.Send.class,
                follower.step(assigned(false, false, 3, false)).getFirst());
        assertEquals(cutTo(90), leaderEndsAt(90));
        assertEquals(new CutEvidence(Offset.ZERO, true, false), follower.evidence());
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
