package io.weirlog.replication.core;

import static io.weirlog.replication.core.OneFollower.BOTH;
import static io.weirlog.replication.core.OneFollower.FOLLOWER;
import static io.weirlog.replication.core.OneFollower.SELF;
import static io.weirlog.replication.core.OneFollower.acked;
import static io.weirlog.replication.core.OneFollower.opened;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.PartitionMetadata.Standing;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A follower says nothing more, and its stream stays open. Without it there are fewer replicas in sync than the
/// minimum, so that the watermark stands still: the follower has everything below it.
class HangingFollowerTest {
    /// The least that the configuration allows.
    private static final int LAG_MILLIS_MAX = 500;
    /// The host pauses for 500 ms between two ticks.
    private static final long TICK_MILLIS = 501;

    private final PlainLog log = new PlainLog();
    private final LeaderPartition leader = new LeaderPartition(
            new LeaderPartition.Options(SELF, Durability.PAGE_CACHE, LAG_MILLIS_MAX),
            metadata(0, BOTH),
            log,
            Offset.ZERO,
            0);

    private static PartitionMetadata metadata(long partitionEpoch, List<BrokerId> inSync) {
        var standing = new Standing(new BrokerEpoch(1), true);
        return new PartitionMetadata(
                PlainLog.EPOCH, partitionEpoch, BOTH, inSync, 2, Map.of(SELF, standing, FOLLOWER, standing));
    }

    private List<List<BrokerId>> proposed(LeaderEvent event) {
        return leader.step(event).stream()
                .filter(LeaderEffect.ProposeIsr.class::isInstance)
                .map(effect -> ((LeaderEffect.ProposeIsr) effect).proposal().ids())
                .toList();
    }

    private void followToTheEnd() {
        leader.start();
        leader.step(opened(1, log.end()));
        leader.step(acked(log.end));
    }

    private void appendUpTo(long end) {
        log.end = end;
        leader.step(new LeaderEvent.Appended());
    }

    @Test
    void leavesTheInSyncSetOnceAndComesBackWhenItHasCaughtUp() {
        followToTheEnd();
        appendUpTo(200);
        assertEquals(List.of(List.of(SELF)), proposed(new LeaderEvent.Tick(2 * TICK_MILLIS)));
        assertEquals(List.of(), proposed(new LeaderEvent.MetadataChanged(metadata(1, List.of(SELF)))));
        assertEquals(List.of(), proposed(new LeaderEvent.Tick(3 * TICK_MILLIS)));
        assertEquals(List.of(BOTH), proposed(acked(200)));
    }

    @Test
    void oneThatAnswersAtOnceStaysThoughEachTickFindsARecordInFlight() {
        followToTheEnd();
        for (var ticks = 1; ticks <= 5; ticks++) {
            appendUpTo(log.end + 1);
            assertEquals(List.of(), proposed(new LeaderEvent.Tick(ticks * TICK_MILLIS)));
            assertEquals(List.of(), proposed(acked(log.end)));
        }
    }
}
