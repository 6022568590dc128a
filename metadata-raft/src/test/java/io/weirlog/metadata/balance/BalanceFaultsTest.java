package io.weirlog.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.image.RebalanceImage.State;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Rebalances beside faults that last.
class BalanceFaultsTest {
    @Test
    void aCancelKeepsACopyThatStandsInForADeadReplica() {
        var cluster = copiedBesideTwoDeadBrokers();
        var moves = cluster.rebalance().inFlight();
        cluster.request(new RebalanceRequest.ChangeState(State.CANCELLED));
        assertEquals(List.of(0, 0, 30, moves.size()), cluster.inSync());
    }

    @Test
    void soDoesAMoveThatIsGivenUp() {
        var cluster = copiedBesideTwoDeadBrokers();
        var before = cluster.inSync();
        assertEquals(State.FAILED, cluster.finish().state());
        assertEquals(before, cluster.inSync());
    }

    private static ModelCluster copiedBesideTwoDeadBrokers() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.setAlive(1, false);
        cluster.start(1);
        cluster.run(1);
        cluster.setAlive(2, false);
        cluster.run(1);
        assertEquals(List.of(0, 0, 30, 16), cluster.inSync());
        return cluster;
    }

    @Test
    void aRemovalDoesNotWaitForAReassignmentToADeadBroker() {
        var cluster = new ModelCluster(0, 3, 2);
        var target = IntStream.of(2, 3, 5).mapToObj(BrokerId::new).toList();
        cluster.apply(new MetadataCommand.AlterReassignments(
                Commands.request(), List.of(new ReplicaMove(first(cluster), Optional.of(target))), true));
        cluster.setAlive(5, false);
        cluster.start(1);
        assertEquals(State.FAILED, cluster.finish().state());
        assertTrue(cluster.rebalance().note().startsWith("t-0 is in a reassignment that cannot finish"));
    }

    @Test
    void copiesToADiskThatBecomesOverfullAreCancelled() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.start(1);
        cluster.run(2);
        cluster.copyPercent = 0;
        cluster.capacities.put(4, 17);
        assertEquals(State.FAILED, cluster.finish().state());
        assertEquals(16, cluster.replicas().getLast());
    }

    @Test
    void aMoveIsNotGivenUpWhileItsCopyMayBeTheLastGoodOne() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.copyPercent = 0;
        cluster.start(1);
        cluster.run(2);
        cluster.damaged.addAll(List.of(1, 2, 3));
        cluster.setAlive(4, false);
        cluster.run(10 * ModelCluster.DEAD_SECONDS);
        assertEquals(List.of(30, 30, 30, 16), cluster.replicas());

        cluster.damaged.remove(2);
        assertEquals(State.FAILED, cluster.finish().state());
        assertEquals(List.of(30, 30, 30, 0), cluster.replicas());
    }

    @Test
    void slowedCopiesThatNeverCatchUpGetTheFullRate() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.copyPercent = 0;
        cluster.latencyMicros = OptionalLong.of(10_000);
        cluster.start();
        cluster.latencyMicros = OptionalLong.of(50_000);
        cluster.roundMillis = 60_000;
        cluster.run(5);
        assertEquals(
                OptionalLong.of(ModelCluster.RATE / 16), cluster.rebalance().limit(OptionalLong.empty()));
        cluster.run(150);
        assertEquals(OptionalLong.empty(), cluster.rebalance().limit(OptionalLong.empty()));
        cluster.copyPercent = 100;
        cluster.run(1);
        assertEquals(
                OptionalLong.of(ModelCluster.RATE / 16), cluster.rebalance().limit(OptionalLong.empty()));
    }

    @Test
    void autoFillsANewBrokerBesideADeadOneThatCannotBeEmptied() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.apply(Commands.create("single", 4, 1));
        cluster.setAlive(4, false);
        cluster.run(ModelCluster.DEAD_SECONDS + 1);
        cluster.apply(Commands.register(5));
        cluster.auto = true;
        assertEquals(State.DONE, cluster.finish().state());
        assertEquals(
                "broker 5 has less than half of its share",
                cluster.rebalance().goal().trigger());
    }

    @Test
    void autoStartsNoPlanThatLeavesItsTriggerAsItIs() {
        var cluster = new ModelCluster(0, 3, 0);
        cluster.setAlive(2, false);
        cluster.setAlive(2, true);
        cluster.capacities.put(1, 31);
        cluster.auto = true;
        cluster.run(5);
        assertEquals(List.of("a disk of broker 1 is filling up; no move would help"), cluster.warnings);
    }

    @Test
    void autoIsNotHeldUpByASilentBroker() {
        var cluster = new ModelCluster(0, 3, 2);
        cluster.silent.add(5);
        cluster.auto = true;
        assertEquals(State.DONE, cluster.finish().state());
    }

    @Test
    void autoRestsWhileHalfOfTheBrokersAreFencedButIgnoresEmptiedOnes() {
        var cluster = new ModelCluster(0, 3, 4);
        cluster.auto = true;
        List.of(1, 2, 5, 6, 7).forEach(broker -> cluster.setAlive(broker, false));
        cluster.run(2 * ModelCluster.DEAD_SECONDS);
        assertEquals(List.of(), cluster.warnings);
        cluster.setAlive(2, true);
        assertEquals("broker 1 is dead", cluster.finish().goal().trigger());
    }

    @Test
    void diskMovesOfADeletedTopicEndAtOnce() {
        var cluster = new ModelCluster(0, 3, 0);
        var disks = new DiskQueue();
        disks.replace(List.of(new BalancePlan.DiskMove(new BrokerId(1), first(cluster), "a", "b", 1)));
        disks.start(1);
        cluster.apply(Commands.delete("t"));
        disks.settle(
                new BalanceMachine.Input(cluster.image(), Survey.NONE, new BalanceSettings(false, 1_000, 80), 0, 0));
        assertTrue(disks.isIdle());
    }

    private static TopicPartition first(ModelCluster cluster) {
        return new TopicPartition(cluster.image().topic("t").orElseThrow().id(), 0);
    }
}
