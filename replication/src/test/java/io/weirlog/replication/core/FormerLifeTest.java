package io.weirlog.replication.core;

import static io.weirlog.replication.core.OneFollower.BOTH;
import static io.weirlog.replication.core.OneFollower.FOLLOWER;
import static io.weirlog.replication.core.OneFollower.SELF;
import static io.weirlog.replication.core.OneFollower.SESSION;
import static io.weirlog.replication.core.OneFollower.acked;
import static io.weirlog.replication.core.OneFollower.opened;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.PartitionMetadata.Standing;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A follower has registered anew and left the in-sync set by that, so that a replica outside of the set that this
/// leader knows may lead by now. The leader was paused and has heard of nothing.
class FormerLifeTest {

    private final LeaderPartition leader = new LeaderPartition(
            new LeaderPartition.Options(SELF, Durability.PAGE_CACHE, 1_000),
            metadata(1),
            new PlainLog(),
            Offset.ZERO,
            0);

    private static PartitionMetadata metadata(long followersLife) {

        var standings = Map.of(
                SELF,
                new Standing(new BrokerEpoch(1), true),
                FOLLOWER,
                new Standing(new BrokerEpoch(followersLife), true));
        return new PartitionMetadata(PlainLog.EPOCH, 0, BOTH, BOTH, 1, standings);
    }

    @Test
    void whatANewLifeSaysCountsOnceItsRegistrationIsKnown() {
        leader.start();
        leader.step(opened(2, new Offset(100)));
        leader.step(acked(100));
        assertEquals(new Offset(10), leader.highWatermark());
        leader.step(new LeaderEvent.ProofWanted(1, false));
        var answer = new LeaderEvent.FollowerStillFollows(FOLLOWER, new FollowerMessage.StillFollows(SESSION, 1));
        assertEquals(List.of(), leader.step(answer));
        leader.step(new LeaderEvent.MetadataChanged(metadata(2)));
        assertEquals(new Offset(100), leader.highWatermark());
        assertTrue(leader.step(answer).contains(new LeaderEffect.LeadershipProved(1)));
    }
}
