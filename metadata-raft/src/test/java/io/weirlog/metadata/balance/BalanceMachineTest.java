package io.weirlog.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.RebalanceRequest.ChangeState;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.RebalanceImage.State;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Checks the execution of plans under faults. The long run is `-Dweirlog.balance.seeds=1500`.
class BalanceMachineTest {
    private static final int SEEDS = Integer.getInteger("weirlog.balance.seeds", 5);

    @Test
    void threeBrokersBecomeFiveAndThreeAgain() {
        var cluster = new ModelCluster(0, 3, 2);
        assertEquals(Optional.of(new Imbalance(new BrokerId(4), 0, 18)), Imbalance.of(cluster.image()));
        cluster.start();
        var progress = cluster.finish().progress();
        assertEquals(36 * ModelCluster.REPLICA_BYTES, progress.done().bytes());
        assertEquals(RebalanceImage.Work.NONE, progress.left());
        assertEquals(List.of(18, 18, 18, 18, 18), cluster.replicas());
        assertEquals(List.of(6, 6, 6, 6, 6), cluster.leaders());
        cluster.start(4, 5);
        assertEquals(State.DONE, cluster.finish().state());
        assertEquals(List.of(30, 30, 30, 0, 0), cluster.replicas());
        assertEquals(List.of(10, 10, 10, 0, 0), cluster.leaders());
        assertEquals(Optional.empty(), Imbalance.of(cluster.image()), "the empty brokers are cordoned");
    }

    @Test
    void aRemovalSurvivesRestartsPausesAndLostProposals() throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            var cluster = new ModelCluster(seed, 4, 2);
            cluster.copyPercent = 40;
            cluster.lossPercent = 30;
            cluster.start(1);
            for (int fault = 0; fault < 4; fault++) {
                cluster.run(random.nextInt(3));
                int broker = 1 + random.nextInt(6);
                cluster.setAlive(broker, false);
                if (random.nextBoolean()) {
                    cluster.restartController();
                }
                cluster.request(new ChangeState(random.nextBoolean() ? State.PAUSED : State.RUNNING));
                cluster.run(random.nextInt(3));
                cluster.request(new ChangeState(State.RUNNING));
                cluster.setAlive(broker, true);
            }
            assertEquals(State.DONE, cluster.finish().state(), "seed " + seed);
            assertEquals(List.of(0, 18, 18, 18, 18, 18), cluster.replicas(), "seed " + seed);
        }
    }

    @Test
    void aPauseStartsNothingAndACancelLeavesNothingMoving() {
        var cluster = new ModelCluster(0, 3, 2);
        cluster.start();
        cluster.run(1);
        var beforeThePause = cluster.rebalance();
        cluster.request(new ChangeState(State.PAUSED));
        assertRejected(RejectReason.NO_REASSIGNMENT, cluster.request(new RebalanceRequest.Advance(beforeThePause)));
        assertRejected(RejectReason.REASSIGNMENT_IN_PROGRESS, cluster.start());
        cluster.run(5);
        assertEquals(
                beforeThePause.inFlight().size(),
                cluster.rebalance().progress().done().moves());
        var paused = cluster.replicas();
        cluster.request(new ChangeState(State.RUNNING));
        cluster.run(1);
        assertNotEquals(paused, cluster.replicas());
        cluster.request(new ChangeState(State.CANCELLED));
        cluster.run(5);
        assertEquals(paused, cluster.replicas());
        assertRejected(RejectReason.NO_REASSIGNMENT, cluster.request(new ChangeState(State.RUNNING)));
        assertRejected(RejectReason.BROKER_NOT_FOUND, cluster.start(9));
    }

    @Test
    void aBrokerThatJoinsIsPlannedIn() {
        var cluster = new ModelCluster(0, 3, 2);
        cluster.start();
        cluster.run(1);
        cluster.apply(Commands.register(6));
        assertEquals("planned again: broker 6 has joined", cluster.finish().note());
        assertEquals(Collections.nCopies(6, 15), cluster.replicas());
    }

    @Test
    void aBrokerThatDiesIsAwaitedAndThenPlannedOut() {
        var cluster = new ModelCluster(0, 3, 3);
        cluster.start();
        cluster.run(1);
        cluster.setAlive(6, false);
        cluster.run(5);
        assertEquals("waiting for broker 6", cluster.rebalance().note());
        assertEquals(State.DONE, cluster.finish().state());
        assertEquals(List.of(18, 18, 18, 18, 18, 0), cluster.replicas());
    }

    @Test
    void aRemovalFailsWhenItsOnlyDestinationFills() {
        var cluster = new ModelCluster(0, 3, 1);
        cluster.start(1);
        cluster.run(1);
        cluster.capacities.put(4, 25);
        assertEquals(State.FAILED, cluster.finish().state());
        assertTrue(
                cluster.rebalance().note().startsWith("the disks cannot hold"),
                cluster.rebalance().note());
        assertEquals(List.of(10, 30, 30, 20), cluster.replicas());
    }

    @Test
    void aRemovalWaitsForALeaderAndThenFails() {
        var cluster = new ModelCluster(0, 3, 3);
        List.of(1, 2, 3).forEach(broker -> cluster.setAlive(broker, false));
        cluster.start(1, 2, 3);
        cluster.run(5);
        assertEquals(
                "waiting: t-0 lacks a leader or an in-sync replica",
                cluster.rebalance().note());
        assertEquals(State.FAILED, cluster.finish().state());
    }

    @Test
    void theRateFollowsTheLatencyOfClients() {
        var configured = OptionalLong.of(ModelCluster.RATE);
        var cluster = new ModelCluster(0, 3, 1);
        cluster.copyPercent = 0;
        cluster.latencyMicros = OptionalLong.of(10_000);
        cluster.start();
        cluster.run(1);
        assertEquals(OptionalLong.of(ModelCluster.RATE / 4), cluster.rebalance().limit(configured));
        assertEquals(4, cluster.replicas().getLast());
        cluster.latencyMicros = OptionalLong.of(16_000);
        cluster.run(20);
        assertEquals(
                OptionalLong.of(ModelCluster.RATE / 16), cluster.rebalance().limit(configured));
        cluster.latencyMicros = OptionalLong.of(11_000);
        cluster.run(20);
        assertEquals(configured, cluster.rebalance().limit(configured));
        assertEquals(16, cluster.replicas().getLast());
    }

    @Test
    void movesAreSpacedByTheirShareOfTheWrites() {
        var cluster = new ModelCluster(0, 3, 2);
        cluster.latencyMicros = OptionalLong.of(10_000);
        cluster.trafficPerReplica = new Survey.Traffic(1_000, 0);
        cluster.roundMillis = 250;
        cluster.start();
        cluster.run(40);
        assertEquals(11, cluster.rebalance().progress().done().moves(), "one at once, and one a second");
        assertEquals("", cluster.rebalance().note());
        assertEquals(State.DONE, cluster.finish().state());
        assertEquals(Collections.nCopies(5, 18), cluster.replicas());
    }

    @Test
    void autoFillsNewBrokersOnlyWhenItIsOn() {
        var cluster = new ModelCluster(0, 3, 2);
        cluster.run(2 * ModelCluster.DEAD_SECONDS);
        assertEquals(Optional.empty(), cluster.image().state().rebalance());
        cluster.auto = true;
        assertEquals(
                "broker 4 has less than half of its share",
                cluster.finish().goal().trigger());
        assertEquals(Collections.nCopies(5, 18), cluster.replicas());
    }

    @Test
    void autoRespectsACancel() {
        var cluster = new ModelCluster(0, 3, 2);
        cluster.auto = true;
        cluster.start();
        cluster.request(new ChangeState(State.CANCELLED));
        cluster.run(3 * ModelCluster.DEAD_SECONDS);
        assertEquals(State.CANCELLED, cluster.rebalance().state());
    }

    @Test
    void autoReplacesADeadBrokerAfterItsTimeIfItCan() {
        var cluster = new ModelCluster(0, 3, 0);
        cluster.auto = true;
        cluster.setAlive(3, false);
        cluster.run(ModelCluster.DEAD_SECONDS);
        assertEquals(List.of(), cluster.warnings);
        cluster.run(ModelCluster.DEAD_SECONDS);
        assertEquals(
                List.of("offline replicas cannot be replaced [TOO_FEW_BROKERS]; see: weirlog explain cluster"),
                cluster.warnings);
        cluster.apply(Commands.register(4));
        assertEquals(State.DONE, cluster.finish().state());
        assertEquals(List.of(30, 30, 0, 30), cluster.replicas());
    }

    @Test
    void autoRelievesADiskThatFills() {
        var cluster = new ModelCluster(0, 5, 0);
        cluster.auto = true;
        cluster.capacities.put(1, 20);
        assertEquals("a disk of broker 1 is filling up", cluster.finish().goal().trigger());
        assertEquals(16, cluster.replicas().getFirst());
    }

    private static void assertRejected(RejectReason reason, MetadataReply reply) {
        assertEquals(
                reason, assertInstanceOf(MetadataReply.Rejected.class, reply).reason());
    }
}
