package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Brokers that fail together are fenced by one command.
class JointFenceTest extends LivenessFixture {
    @Override
    void fence(List<MetadataCommand.BrokerLife> lives) {
        together.add(lives);
    }

    /// A controller that has just become active has heard of none of them: nobody led alone in between.
    @Test
    void brokersThatFellSilentTogetherAreFencedTogether() {
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.FLOOR));
        step(failover(0));
        inService(1, 1, 0);
        inService(2, 2, 0);
        inService(3, 3, 0);
        step(new Event.StreamBroken(1, 100));
        step(new Event.StreamBroken(2, 150));
        step(new Event.Tick(399));
        assertEquals(List.of(), together);
        var barred = MetadataImage.of(state);
        step(new Event.Tick(400));
        var lives = List.of(
                new MetadataCommand.BrokerLife(ONE, broker(1).epoch()),
                new MetadataCommand.BrokerLife(new BrokerId(2), broker(2).epoch()));
        assertEquals(List.of(lives), together);
        assertEquals(List.of(), proposals);
        assertTrue(
                liveness.registrationBarrier(barred, ONE, new UUID(0, 9), 400).isPresent());
        apply(new MetadataCommand.FenceBrokers(request(), lives));
        lives.forEach(life -> step(new Event.ProposalEnded(life.id())));
        // The second one's grace goes on, but it has not spoken.
        step(new Event.Tick(449));
        assertEquals(List.of(), proposals);
        assertTrue(liveness.registrationBarrier(MetadataImage.of(state), ONE, new UUID(0, 9), 401)
                .isEmpty());
        step(failover(1_000));
        for (long now = 1_050; now < 4_000; now += 50) {
            step(new Event.Tick(now));
        }
        assertEquals(1, together.size());
        step(new Event.Tick(4_000));
        assertEquals(
                List.of(new MetadataCommand.BrokerLife(
                        new BrokerId(3), broker(3).epoch())),
                together.getLast());
    }

    /// Left out, the dead broker would become the only in-sync replica of the other one's partitions.
    @Test
    void anUnansweredProposalKeepsNoBrokerOutOfAJointFence() {
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.FLOOR));
        step(failover(0));
        register(1, new UUID(0, 1));
        beat(1, 0, 1, Wish.SERVE);
        apply(command(proposals.removeFirst()));
        inService(2, 2, 0);
        step(new Event.StreamBroken(1, 100));
        step(new Event.StreamBroken(2, 100));
        step(new Event.Tick(400));
        var lives = List.of(
                new MetadataCommand.BrokerLife(ONE, broker(1).epoch()),
                new MetadataCommand.BrokerLife(new BrokerId(2), broker(2).epoch()));
        assertEquals(List.of(lives), together);

        step(new Event.ProposalEnded(ONE));
        step(new Event.Tick(450));
        assertEquals(List.of(lives), together, "the fence is still under way");

        lives.forEach(life -> step(new Event.ProposalEnded(life.id())));
        step(new Event.Tick(500));
        assertEquals(List.of(lives, lives), together, "a lost fence is repeated");
        assertEquals(List.of(), proposals);
    }

    /// It gives all that it has heard of a new session then, and so those that died silently just before.
    @Test
    void aControllerThatStoodStillTakesNobodyIntoServiceWhoDoesNotSpeak() {
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.FLOOR));
        step(failover(0));
        inService(1, 1, 0);
        inService(2, 2, 0);
        beat(2, 1_400, 2, Wish.SERVE);
        long now = 0;
        for (; together.isEmpty(); now += 100) {
            step(new Event.Tick(now));
        }
        assertEquals(2, together.getFirst().size());
        apply(new MetadataCommand.FenceBrokers(request(), together.getFirst()));
        together.getFirst().forEach(life -> step(new Event.ProposalEnded(life.id())));
        for (now += 1_450; now < 10_000; now += 100) {
            step(new Event.Tick(now));
        }
        assertEquals(List.of(), proposals);
        assertTrue(broker(2).fenced());
    }

    /// Those who live have spoken meanwhile, and it has not read that yet.
    @Test
    void aControllerThatStoodStillForAMomentFencesOnlyWhoIsGone() {
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.FLOOR));
        step(failover(0));
        for (int id = 1; id <= 3; id++) {
            inService(id, id, 0);
            beat(id, 450, id, Wish.SERVE);
        }
        step(new Event.Tick(450));
        step(new Event.StreamBroken(1, 500));
        step(new Event.Tick(550));
        step(new Event.Tick(1_990));
        beat(2, 1_991, 2, Wish.SERVE);
        beat(3, 1_991, 3, Wish.SERVE);
        step(new Event.Tick(2_040));
        assertEquals(
                List.of(List.of(new MetadataCommand.BrokerLife(ONE, broker(1).epoch()))), together);
    }

    /// Fenced alone, the former leader would leave the other dead broker as the only one that can lead again.
    @Test
    void aBrokerThatFailedWithTheActiveControllerIsFencedWithIt() {
        assertEquals(1_900, fencedWithTheFormerLeader(true));
        assertEquals(3_400, fencedWithTheFormerLeader(false));
    }

    /// Nodes 1 and 2 of five fail at time 0, and the election takes 400 ms. Returns when both are fenced.
    private long fencedWithTheFormerLeader(boolean gone) {
        state = MetadataState.EMPTY;
        together.clear();
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), FeatureRange.FLOOR));
        step(failover(-10_000));
        for (int id = 1; id <= 5; id++) {
            inService(id, id, -10_000);
        }
        long now = 400;
        step(new Event.Activated(now, Optional.of(new FormerLeader(ONE, now, gone))));
        while (together.isEmpty() && now < 10_000) {
            now += 50;
            for (int id = 3; id <= 5; id++) {
                beat(5 + id, now, id, Wish.SERVE);
            }
            step(new Event.Tick(now));
        }
        assertEquals(List.of(), proposals);
        assertEquals(
                List.of(ONE, new BrokerId(2)),
                together.getFirst().stream().map(MetadataCommand.BrokerLife::id).toList());
        return now;
    }
}
