package io.weirlog.replication.core;

import static io.weirlog.replication.core.OneFollower.BOTH;
import static io.weirlog.replication.core.OneFollower.FOLLOWER;
import static io.weirlog.replication.core.OneFollower.SELF;
import static io.weirlog.replication.core.OneFollower.acked;
import static io.weirlog.replication.core.OneFollower.opened;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.PartitionMetadata.Standing;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A leader alone in its in-sync set asks to take a follower in, and its disk fills up before the answer. Then it
/// leads again in the same epoch, and the controller may still grant what it asked for.
class ResumedLeaderTest {

    private final PlainLog log = new PlainLog();
    private final LeaderPartition former = leader(0);
    private long proposal;

    private LeaderPartition leader(long partitionEpoch) {
        return new LeaderPartition(
                new LeaderPartition.Options(SELF, Durability.PAGE_CACHE, 1_000),
                metadata(partitionEpoch, List.of(SELF)),
                log,
                log.end(),
                0);
    }

    private static PartitionMetadata metadata(long partitionEpoch, List<BrokerId> inSync) {
        var standing = new Standing(new BrokerEpoch(1), true);
        return new PartitionMetadata(
                PlainLog.EPOCH, partitionEpoch, BOTH, inSync, 1, Map.of(SELF, standing, FOLLOWER, standing));
    }

    @BeforeEach
    void askAndEnd() {
        former.start();
        follow(former);
        var asked = former.step(acked(100)).stream()
                .filter(LeaderEffect.ProposeIsr.class::isInstance)
                .map(effect -> ((LeaderEffect.ProposeIsr) effect).proposal())
                .toList();
        assertEquals(List.of(BOTH), asked.stream().map(IsrProposal::ids).toList());
        proposal = asked.getFirst().number();
        former.end();
    }

    private void follow(LeaderPartition leader) {
        leader.step(opened(1, log.end()));
    }

    private LeaderPartition resumed(long partitionEpoch) {
        var leader = leader(partitionEpoch);
        leader.continueFrom(former);
        leader.start();
        return leader;
    }

    private void append(LeaderPartition leader) {
        log.end += 100;
        leader.step(new LeaderEvent.Appended());
    }

    @Test
    void nothingIsAcknowledgedWithoutWhoMayBeInSync() {
        var leader = resumed(0);
        append(leader);
        assertEquals(new Offset(100), leader.highWatermark());
        leader.step(new LeaderEvent.IsrRefused(proposal, false));
        assertEquals(new Offset(200), leader.highWatermark());
    }

    @Test
    void anAnswerBetweenTheRolesCounts() {
        assertTrue(former.step(new LeaderEvent.IsrAltered(proposal, 1)).isEmpty());
        var leader = resumed(0);
        append(leader);
        assertEquals(new Offset(100), leader.highWatermark());
        leader.step(new LeaderEvent.MetadataChanged(metadata(1, BOTH)));
        assertEquals(new Offset(100), leader.highWatermark());
        follow(leader);
        leader.step(acked(200));
        assertEquals(new Offset(200), leader.highWatermark());
    }

    @Test
    void aRefusalBetweenTheRolesSettlesIt() {
        former.step(new LeaderEvent.IsrRefused(proposal, false));
        var leader = resumed(0);
        append(leader);
        assertEquals(new Offset(200), leader.highWatermark());
    }

    @Test
    void metadataOfALaterChangeSettleIt() {
        var leader = resumed(1);
        append(leader);
        assertEquals(new Offset(200), leader.highWatermark());
        // The late answer to the former proposal is not that to the next one.
        follow(leader);
        leader.step(acked(200));
        assertTrue(leader.hasPendingIsr());
        leader.step(new LeaderEvent.IsrRefused(proposal, false));
        assertTrue(leader.hasPendingIsr());
    }
}
