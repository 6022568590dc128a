package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.LeaderEpoch;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CleanSinceTest {
    private final Cluster cluster = new Cluster();

    private void start(int level, int replicas) {
        cluster.raiseLevel(level);
        cluster.register(1, 2);
        cluster.create("t", replicas, Map.of("unclean.leader.election.enable", "true"));
    }

    private void assertCleanSinceNow() {
        assertEquals(
                Optional.of(cluster.partition().leaderEpoch()),
                cluster.partition().cleanSince());
    }

    @Test
    void onlyAnUncleanElectionRaisesIt() {
        start(3, 2);
        cluster.fence(1);
        cluster.fence(2);
        assertEquals(Optional.of(new LeaderEpoch(0)), cluster.partition().cleanSince());

        cluster.unfence(1);
        assertCleanSinceNow();
        var unclean = cluster.partition().cleanSince();
        cluster.fence(1);
        cluster.unfence(1);
        assertEquals(unclean, cluster.partition().cleanSince());
    }

    @Test
    void anOnlyReplicaVouchesForNoEarlierEpoch() {
        start(3, 1);
        cluster.restart(cluster.partition().replicas().getFirst().value());
        assertCleanSinceNow();
    }

    @Test
    void levelTwoRecordsNothing() {
        start(2, 2);
        cluster.fence(1);
        assertEquals(Optional.empty(), cluster.partition().cleanSince());
    }
}
