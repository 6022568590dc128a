package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.partition.PartitionView;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A leader knows whether it still leads before it says what it cannot take back.
class LeadershipTest extends ThreeBrokers {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private boolean leads(BrokerId broker, int epoch, Duration timeout) throws Exception {
        return broker(broker).confirmLeader(ID, new LeaderEpoch(epoch), timeout).get(30, TimeUnit.SECONDS);
    }

    @Test
    void aLeaderThatWasReplacedUnheardCannotProveThatItLeads() throws Exception {
        start(LogConfig.defaults(), 2);
        assertTrue(leads(ONE, 0, PATIENCE));
        assertFalse(leads(ONE, 1, PATIENCE));
        assertFalse(leads(TWO, 0, PATIENCE));
        withoutController.add(ONE);
        controller().elect(TWO);
        await(() -> broker(TWO).view(ID).orElseThrow() instanceof PartitionView.Leading);
        assertTrue(broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading);
        assertFalse(leads(ONE, 0, lagMax.plusMillis(100)));
        assertTrue(leads(TWO, 1, PATIENCE));
    }

    @Test
    void aDeletionIsConfirmedOnlyWhenEveryInSyncReplicaHasIt() throws Exception {
        start(LogConfig.defaults(), 2);
        assertTrue(leads(ONE, 0, PATIENCE));
        reachable.remove(ONE);
        transport(THREE).cut(ONE);
        assertTrue(broker(ONE).confirmLogStart(ID, new LeaderEpoch(0), PATIENCE).get(30, TimeUnit.SECONDS));
        assertFalse(controller().current().metadata().inSync().contains(THREE));
    }

    @Test
    void noControllerIsNeededWhileAllFollowersAnswer() throws Exception {
        start(LogConfig.defaults(), 2);
        withoutController.addAll(ALL);
        assertTrue(leads(ONE, 0, PATIENCE));
        // In the other order the follower can connect again in between.
        reachable.remove(ONE);
        transport(THREE).cut(ONE);
        assertFalse(leads(ONE, 0, lagMax.plusMillis(100)));
        assertEquals(ALL, controller().current().metadata().inSync());
        withoutController.clear();
        assertTrue(leads(ONE, 0, PATIENCE));
    }
}
