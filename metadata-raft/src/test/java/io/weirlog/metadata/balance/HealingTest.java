package io.weirlog.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.image.RebalanceImage.State;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// `balance.auto` replaces offline replicas, partition by partition.
class HealingTest {
    private static final int SEEDS = Integer.getInteger("weirlog.balance.seeds", 5);
    private static final int TIMEOUT = ModelCluster.DEAD_SECONDS;

    /// The paused rebalance keeps `balance.auto` from evening the cluster out.
    private static ModelCluster paused(int emptyBrokers) {
        var cluster = new ModelCluster(0, 3, emptyBrokers);
        cluster.start();
        cluster.request(new RebalanceRequest.ChangeState(State.PAUSED));
        cluster.auto = true;
        return cluster;
    }

    private static void kill(ModelCluster cluster, int... brokers) {
        IntStream.of(brokers).forEach(broker -> cluster.setAlive(broker, false));
        cluster.run(TIMEOUT + 8);
    }

    private static void reassignFirst(ModelCluster cluster, int... brokers) {
        var target = IntStream.of(brokers).mapToObj(BrokerId::new).toList();
        var move = new ReplicaMove(cluster.id(cluster.partitions().getFirst()), Optional.of(target));
        cluster.apply(new MetadataCommand.AlterReassignments(Commands.request(), List.of(move), true));
    }

    private static void assertBlocked(ModelCluster cluster, int replicas, Obstacle obstacle) {
        assertEquals(
                Collections.nCopies(replicas, obstacle),
                List.copyOf(cluster.healPlan().obstacles(cluster.image()).values()));
    }

    @Test
    void replicasWithoutSpaceStopNoOthers() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.auto = true;
        cluster.copyPercent = 70;
        cluster.capacities.put(4, 25);
        kill(cluster, 1);
        assertEquals(List.of(10, 30, 30, 20), cluster.replicas());
        assertBlocked(cluster, 10, Obstacle.NO_SPACE);
    }

    @Test
    void aCordonedBrokerIsNoPlace() {
        var cluster = paused(1);
        cluster.apply(
                new MetadataCommand.AlterCordon(Commands.request(), new BrokerId(4), CordonAction.CORDON, List.of()));
        kill(cluster, 1);
        assertBlocked(cluster, 30, Obstacle.TOO_FEW_BROKERS);
    }

    @Test
    void onlyTheClosedLogsOfALiveBrokerAreReplaced() {
        var cluster = paused(1);
        cluster.closed.addAll(cluster.dropOut(1).subList(0, 10));
        cluster.run(TIMEOUT);
        assertEquals(List.of(), cluster.healed);
        cluster.run(5);
        assertEquals(List.of(20, 30, 30, 10), cluster.replicas());
        assertEquals(State.PAUSED, cluster.rebalance().state());
    }

    @Test
    void anOpenLogStaysUnlessItsDiskHangs() {
        var cluster = paused(1);
        cluster.lagging.addAll(cluster.dropOut(1));
        cluster.run(2 * TIMEOUT);
        assertEquals(List.of(), cluster.healed);
        cluster.late.add(1);
        cluster.run(TIMEOUT + 5);
        assertEquals(List.of(0, 30, 30, 30), cluster.replicas());
    }

    @Test
    void shortOutagesDoNotAddUpAndNothingMovesWithoutAuto() {
        var cluster = paused(1);
        for (int outage = 0; outage < 2; outage++) {
            cluster.closed.addAll(cluster.dropOut(1));
            cluster.run(TIMEOUT - 1);
            cluster.closed.clear();
            cluster.run(1);
        }
        cluster.auto = false;
        kill(cluster, 1);
        assertEquals(List.of(), cluster.healed);
    }

    @Test
    void healingRunsBesideMovesThatNeverEnd() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.start();
        cluster.run(1);
        cluster.lagging.addAll(ReplicaId.outOfSync(cluster.image()).toList());
        cluster.auto = true;
        cluster.closed.addAll(cluster.dropOut(1).stream()
                .filter(replica -> !cluster.lagging.contains(new ReplicaId(replica.partition(), new BrokerId(4))))
                .toList());
        cluster.run(TIMEOUT + 5);
        assertEquals(14, cluster.healed.size());
        assertEquals(cluster.lagging, ReplicaId.outOfSync(cluster.image()).collect(Collectors.toSet()));
        assertEquals(State.RUNNING, cluster.rebalance().state());
    }

    @Test
    void replacementsAreLimitedAndGetANewTargetIfTheirsDies() {
        var cluster = paused(1);
        cluster.copyPercent = 0;
        kill(cluster, 1);
        assertEquals(List.of(30, 30, 30, 16), cluster.replicas());
        cluster.apply(Commands.register(5));
        cluster.copyPercent = 100;
        kill(cluster, 4);
        assertEquals(List.of(0, 30, 30, 0, 30), cluster.replicas());
    }

    @Test
    void twoOfflineReplicasWithOnePlaceGetOneCopyAndBothStay() {
        var cluster = paused(1);
        cluster.closed.addAll(cluster.dropOut(2));
        kill(cluster, 1);
        assertEquals(List.of(0, 0, 30, 30), cluster.inSync());
        assertEquals(List.of(30, 30, 30, 30), cluster.replicas());
        cluster.apply(Commands.register(5));
        cluster.run(5);
        assertEquals(List.of(0, 0, 30, 30, 30), cluster.replicas());
    }

    @Test
    void aPartitionWithoutALeaderKeepsAllReplicas() {
        var cluster = paused(4);
        kill(cluster, 1, 2, 3);
        assertEquals(List.of(), cluster.healed);
        assertBlocked(cluster, 60, Obstacle.NO_SOURCE);
    }

    @Test
    void anAddedReplicaThatIsEligibleStays() {
        var cluster = paused(4);
        List.of(1, 2).forEach(broker -> cluster.setAlive(broker, false));
        reassignFirst(cluster, 2, 3, 4);
        cluster.run(1);
        kill(cluster, 4);
        assertEquals(List.of(new BrokerId(4)), cluster.partitions().getFirst().eligibleLeaderReplicas());
        assertBlocked(cluster, 2, Obstacle.ADDED_REPLICA_AWAY);
    }

    @Test
    void anAddedReplicaStaysWhileItMayHaveTheLastGoodCopy() {
        var cluster = paused(2);
        cluster.copyPercent = 0;
        reassignFirst(cluster, 2, 3, 4);
        cluster.damaged.addAll(List.of(1, 2, 3));
        kill(cluster, 4);
        assertEquals(List.of(30, 30, 30, 1, 0), cluster.replicas());

        cluster.damaged.remove(2);
        cluster.run(TIMEOUT);
        assertEquals(0, cluster.replicas().get(3));
    }

    @Test
    void aPartitionThatChangedDuringTheSurveyIsLeftOut() {
        var cluster = paused(1);
        cluster.setAlive(1, false);
        var replacements = new Replacements(cluster.image(), cluster.healPlan().moves(), true);
        reassignFirst(cluster, 2, 3);
        assertEquals(
                29,
                replacements
                        .command(cluster.image(), Commands.request())
                        .orElseThrow()
                        .moves()
                        .size());
    }

    @Test
    void aCancelStopsTheReplacementOfADeadBrokerButAPauseOnlyDelaysIt() {
        for (var state : List.of(State.CANCELLED, State.PAUSED)) {
            var cluster = new ModelCluster(0, 3, 1);
            cluster.auto = true;
            cluster.copyPercent = 0;
            kill(cluster, 1);
            cluster.request(new RebalanceRequest.ChangeState(state));
            cluster.copyPercent = 100;
            cluster.run(TIMEOUT);
            assertEquals(state == State.PAUSED ? 0 : 30, cluster.replicas().getFirst());
        }
    }

    private static ModelCluster cancelled() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.auto = true;
        cluster.copyPercent = 0;
        kill(cluster, 1);
        cluster.request(new RebalanceRequest.ChangeState(State.CANCELLED));
        cluster.run(1);
        return cluster;
    }

    @Test
    void aCancelledRebalanceIsNamedAndStartsAgainAfterAnHour() {
        var cluster = cancelled();
        assertBlocked(cluster, 30, Obstacle.REBALANCE_STOPPED);
        cluster.roundMillis = 3_600_000;
        cluster.run(1);
        assertEquals(State.RUNNING, cluster.rebalance().state());
        assertBlocked(cluster, 0, Obstacle.REBALANCE_STOPPED);
    }

    @Test
    void aCancelDoesNotCoverTheFailedDiskOfABrokerThatIsBack() {
        var cluster = cancelled();
        cluster.copyPercent = 100;
        cluster.closed.addAll(cluster.dropOut(1));
        cluster.run(TIMEOUT + 5);
        assertEquals(List.of(0, 30, 30, 30), cluster.replicas());
    }

    @Test
    void afterALongOutageBrokersGetTimeToStartAndToOpenTheirLogs() {
        var cluster = paused(1);
        kill(cluster, 1, 2);
        cluster.closed.addAll(cluster.dropOut(1));
        cluster.run(TIMEOUT - 1);
        assertEquals(0, cluster.healed.size());
        cluster.closed.clear();
        cluster.run(8);
        assertEquals(List.of(30, 0, 30, 30), cluster.replicas());
    }

    /// [ModelCluster] checks the safety of each step.
    @Test
    void afterAnyFaultsAllPartitionsBecomeWholeAndRest() throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            var cluster = new ModelCluster(seed, 4, 1 + random.nextInt(2));
            cluster.auto = true;
            cluster.roundMillis = 4_000;
            cluster.copyPercent = 15;
            cluster.lossPercent = 30;
            cluster.start();
            int[] faulty = {1 + random.nextInt(4), 1 + random.nextInt(5)};
            for (int fault = 0; fault < 8; fault++) {
                int broker = faulty[random.nextInt(2)];
                switch (random.nextInt(6)) {
                    case 0 -> cluster.closed.addAll(cluster.dropOut(broker));
                    case 1 -> cluster.restartController();
                    case 2 -> cluster.request(new RebalanceRequest.ChangeState(State.PAUSED));
                    default -> cluster.setAlive(broker, random.nextInt(3) == 0);
                }
                cluster.run(random.nextInt(9));
                cluster.closed.retainAll(ReplicaId.outOfSync(cluster.image()).toList());
            }
            cluster.copyPercent = 100;
            cluster.lossPercent = 0;
            for (int round = 0; round < 40; round++) {
                cluster.run(1);
                cluster.closed.retainAll(ReplicaId.outOfSync(cluster.image()).toList());
            }
            var healed = cluster.partitions();
            var blocked = cluster.healPlan().blocked();
            assertTrue(
                    blocked.values().stream().allMatch(Obstacle.ADDED_REPLICA_AWAY::equals), "seed " + seed + blocked);
            var named = blocked.keySet().stream().map(ReplicaId::partition).toList();
            assertFalse(
                    ReplicaId.outOfSync(cluster.image()).anyMatch(replica -> !named.contains(replica.partition())),
                    "seed " + seed);
            cluster.run(12);
            assertEquals(healed, cluster.partitions(), "seed " + seed);
        }
    }
}
