package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.PartitionMetadata.Standing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeadershipProofTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);
    private static final BrokerId THREE = new BrokerId(3);
    private static final Map<BrokerId, Standing> STANDINGS =
            Map.of(SELF, standing(), TWO, standing(), THREE, standing());

    private final Map<BrokerId, ReplicaProgress> followers = new HashMap<>();

    private static Standing standing() {
        return new Standing(new BrokerEpoch(1), true);
    }

    private LeadershipProof proof(List<BrokerId> inSync, int inSyncMin) {
        var replicas = List.of(SELF, TWO, THREE);
        var metadata = new PartitionMetadata(new LeaderEpoch(4), 7, replicas, inSync, inSyncMin, STANDINGS);
        return new LeadershipProof(SELF, new InSyncSet(metadata), followers);
    }

    private void follows(BrokerId follower) {
        var progress = new ReplicaProgress(Offset.ZERO, 0);
        progress.opened(
                new FollowerMessage.Open(
                        new StreamSession(1),
                        new LeaderEpoch(4),
                        new BrokerEpoch(1),
                        Optional.empty(),
                        Offset.ZERO,
                        Offset.ZERO),
                true);
        followers.put(follower, progress);
    }

    private static LeaderEffect probe(BrokerId follower, long number) {
        return new LeaderEffect.Answer(follower, new LeaderMessage.Probe(new StreamSession(1), number));
    }

    private static LeaderEffect proved(long number) {
        return new LeaderEffect.LeadershipProved(number);
    }

    @Test
    void aDeletionThatAwaitsAHungFollowerHoldsUpNoOtherRequest() {
        follows(TWO);
        var proof = proof(List.of(SELF, TWO), 2);
        var effects = new ArrayList<LeaderEffect>();
        proof.askedOfFollowers(1, effects);
        proof.asked(2, effects);
        effects.clear();
        proof.controllerAnswered(1, true, effects);
        proof.controllerAnswered(2, true, effects);
        proof.askedOfFollowers(3, effects);
        assertEquals(List.of(proved(1), probe(TWO, 2), proved(2), probe(TWO, 3)), effects);
        effects.clear();

        // This probe was sent before the second deletion.
        proof.answered(TWO, 2, effects);
        assertEquals(List.of(new LeaderEffect.LogStartProved(2)), effects);
        effects.clear();
        proof.answered(TWO, 3, effects);
        assertEquals(List.of(proved(3), new LeaderEffect.LogStartProved(3)), effects);
    }

    @Test
    void allInSyncFollowersHaveToAnswerAndWhoAsksMeanwhileSharesTheNextRound() {
        follows(TWO);
        follows(THREE);
        var proof = proof(List.of(SELF, TWO, THREE), 2);
        var effects = new ArrayList<LeaderEffect>();
        proof.asked(1, effects);
        assertEquals(2, effects.size());
        assertTrue(effects.containsAll(List.of(probe(TWO, 1), probe(THREE, 1))));
        effects.clear();
        proof.asked(2, effects);
        proof.asked(3, effects);
        proof.answered(TWO, 1, effects);
        proof.answered(TWO, 1, effects);
        assertEquals(List.of(), effects);
        proof.answered(THREE, 1, effects);
        assertEquals(proved(1), effects.removeFirst());
        assertTrue(effects.containsAll(List.of(probe(TWO, 3), probe(THREE, 3))));
        effects.clear();
        // An answer to the former round says nothing of those who asked after it.
        proof.answered(TWO, 1, effects);
        proof.answered(THREE, 3, effects);
        assertEquals(List.of(), effects);
        proof.answered(TWO, 3, effects);
        assertEquals(List.of(proved(3)), effects);
    }

    @Test
    void theOnlyInSyncReplicaNeedsNobody() {
        var effects = new ArrayList<LeaderEffect>();
        proof(List.of(SELF), 1).asked(1, effects);
        assertEquals(List.of(proved(1)), effects);
    }

    /// Another replica may be eligible then.
    @Test
    void belowTheMinimumOnlyTheControllerCounts() {
        follows(TWO);
        var proof = proof(List.of(SELF, TWO), 3);
        var effects = new ArrayList<LeaderEffect>();
        proof.asked(1, effects);
        assertTrue(effects.stream().anyMatch(LeaderEffect.AskController.class::isInstance));
        effects.clear();
        proof.answered(TWO, 1, effects);
        assertEquals(List.of(), effects);
        proof.controllerAnswered(1, true, effects);
        assertEquals(List.of(proved(1)), effects);
    }

    /// A follower without a session: nobody waits until it could have answered.
    @Test
    void theControllerIsAskedAtOnceForAFollowerThatCannotBe() {
        follows(TWO);
        var proof = proof(List.of(SELF, TWO, THREE), 2);
        var effects = new ArrayList<LeaderEffect>();
        proof.asked(1, effects);
        assertEquals(probe(TWO, 1), effects.removeFirst());
        assertEquals(1, effects.size());
        assertTrue(effects.getFirst() instanceof LeaderEffect.AskController);
        effects.clear();
        proof.answered(TWO, 1, effects);
        assertEquals(List.of(), effects);
        proof.controllerAnswered(1, true, effects);
        assertEquals(List.of(proved(1)), effects);
    }

    @Test
    void theControllerIsAskedWhereAFollowerIsSilentAndAgainIfItDoesNotKnow() {
        follows(TWO);
        var proof = proof(List.of(SELF, TWO), 1);
        var effects = new ArrayList<LeaderEffect>();
        proof.asked(1, effects);
        assertEquals(List.of(probe(TWO, 1)), effects);
        effects.clear();
        proof.tick(effects);
        assertEquals(List.of(), effects, "the follower has hardly been asked");
        for (var times = 0; times < 2; times++) {
            effects.clear();
            proof.tick(effects);
            proof.tick(effects);
            assertEquals(1, effects.size());
            assertTrue(effects.getFirst() instanceof LeaderEffect.AskController(var number, var unchanged)
                    && number == 1
                    && unchanged.ids().equals(List.of(SELF, TWO)));
            effects.clear();
            proof.controllerAnswered(1, false, effects);
            assertEquals(List.of(), effects);
        }
        proof.answered(TWO, 1, effects);
        assertEquals(List.of(proved(1)), effects);
    }
}
