package io.weirlog.metadata.controller;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Step;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BrokerLivenessTest {
    private static final BrokerLiveness.Times TIMES = new BrokerLiveness.Times(3_000, 300, 20);
    private static final BrokerId ONE = new BrokerId(1);

    private final BrokerLiveness liveness = new BrokerLiveness(TIMES);
    private final List<Effect.Answer> answers = new ArrayList<>();
    private final List<Effect.Propose> proposals = new ArrayList<>();
    private final List<List<MetadataCommand.BrokerLife>> together = new ArrayList<>();
    private final List<Effect.EndLife> ended = new ArrayList<>();
    private MetadataState state = MetadataState.EMPTY;

    /// The former leader was no broker.
    private static Event failover(long now) {
        return new Event.Activated(now, Optional.of(new FormerLeader(new BrokerId(100), 400, false)));
    }

    private void apply(MetadataCommand command) {
        state = MetadataMachine.apply(state, state.index() + 1, command).state();
    }

    private void register(int id, UUID incarnation) {
        apply(registration(id, incarnation)
                .requestId(request())
                .endpoints(Map.of("client", new Endpoint("host" + id, 7171)))
                .fenced(true)
                .build());
    }

    private RequestId request() {
        return new RequestId(new UUID(7, state.index()));
    }

    private BrokerImage broker(int id) {
        return MetadataImage.of(state).broker(new BrokerId(id)).orElseThrow();
    }

    private void step(Event event) {
        for (var effect : liveness.step(MetadataImage.of(state), event)) {
            switch (effect) {
                case Effect.Answer answer -> answers.add(answer);
                case Effect.EndLife life -> ended.add(life);
                case Effect.Propose propose -> proposals.add(propose);
                case Effect.FenceTogether(var lives) -> together.add(lives);
            }
        }
    }

    /// Lets all proposals be committed.
    private void commit() {
        for (var propose : List.copyOf(proposals)) {
            proposals.remove(propose);
            apply(command(propose));
            step(new Event.ProposalEnded(propose.broker()));
        }
    }

    private MetadataCommand command(Effect.Propose propose) {
        return switch (propose.step()) {
            case FENCE -> new MetadataCommand.FenceBroker(request(), propose.broker(), propose.epoch());
            case UNFENCE -> new MetadataCommand.UnfenceBroker(request(), propose.broker(), propose.epoch());
            case DRAIN -> new MetadataCommand.DrainBroker(request(), propose.broker(), propose.epoch());
        };
    }

    private void beat(long stream, long now, int id, Wish wish) {
        var broker = broker(id);
        step(new Event.Heard(stream, now, broker.id(), broker.epoch(), broker.incarnation(), state.index(), wish));
    }

    private void inService(int id, long stream, long now) {
        register(id, new UUID(0, id));
        beat(stream, now, id, Wish.SERVE);
        commit();
        assertFalse(broker(id).fenced());
    }

    @Test
    void aBrokerThatIsBehindIsNotPutIntoService() {
        step(failover(0));
        register(1, new UUID(0, 1));
        register(2, new UUID(0, 2));
        var broker = broker(1);
        step(new Event.Heard(1, 0, ONE, broker.epoch(), broker.incarnation(), 1, Wish.SERVE));
        assertEquals(List.of(), proposals);
        assertTrue(answers.getLast().fenced());
        assertEquals(20, answers.getLast().nextHeartbeatMillis());
        step(new Event.Heard(1, 20, ONE, broker.epoch(), broker.incarnation(), 2, Wish.SERVE));
        assertEquals(List.of(new Effect.Propose(ONE, broker.epoch(), Step.UNFENCE)), proposals);
        commit();
        beat(1, 40, 1, Wish.SERVE);
        assertFalse(answers.getLast().fenced());
        assertEquals(500, answers.getLast().nextHeartbeatMillis());
    }

    /// A controller that has just become active has heard of none of them: nobody led alone in between.
    @Test
    void brokersThatFellSilentTogetherAreFencedTogether() {
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), 2));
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
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), 2));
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
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), 2));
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
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), 2));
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

    @Test
    void aControllerWhoseTicksAreAllLateJudgesAllTheSame() {
        step(failover(0));
        inService(1, 1, 0);
        for (long now = 1_000; now <= 4_000; now += 1_000) {
            step(new Event.Tick(now));
        }
        assertEquals(Step.FENCE, proposals.getFirst().step());
    }

    @Test
    void aBrokenStreamHasAGrace() {
        step(failover(0));
        inService(1, 1, 0);
        step(new Event.StreamBroken(1, 100));
        step(new Event.Tick(399));
        assertEquals(List.of(), proposals);
        step(new Event.Tick(400));
        assertEquals(List.of(new Effect.Propose(ONE, broker(1).epoch(), Step.FENCE)), proposals);
        step(new Event.Tick(450));
        assertEquals(1, proposals.size(), "one proposal at a time");
        commit();
        assertTrue(broker(1).fenced());
        beat(2, 500, 1, Wish.SERVE);
        commit();
        assertFalse(broker(1).fenced());
    }

    @Test
    void aStreamThatComesBackInTimeIsNoMatter() {
        step(failover(0));
        inService(1, 1, 0);
        beat(2, 100, 1, Wish.SERVE);
        step(new Event.StreamBroken(1, 150)); // The old one, after the new one.
        step(new Event.StreamBroken(2, 200));
        beat(3, 450, 1, Wish.SERVE);
        step(new Event.Tick(1_000));
        assertEquals(List.of(), proposals);
    }

    @Test
    void silenceEndsASession() {
        step(failover(0));
        inService(1, 1, 0);
        for (long now = 50; now < 3_000; now += 50) {
            step(new Event.Tick(now));
        }
        assertEquals(List.of(), proposals);
        step(new Event.Tick(3_000));
        assertEquals(Step.FENCE, proposals.getFirst().step());
    }

    /// Node 1 led until time 0, and node 2 becomes active after the election. Returns when `late` is fenced, if that
    /// happens within ten seconds. The other brokers report at once.
    ///
    /// @param backMillis when `late` reports too
    private OptionalLong fencedAfterFailover(long electionMillis, boolean gone, int late, long backMillis) {
        state = MetadataState.EMPTY;
        proposals.clear();
        step(failover(-10_000));
        for (int id = 1; id <= 3; id++) {
            inService(id, id, -10_000);
        }
        step(new Event.Activated(electionMillis, Optional.of(new FormerLeader(ONE, electionMillis, gone))));
        for (long now = electionMillis; now < electionMillis + 10_000; now += 50) {
            for (int id = 1; id <= 3; id++) {
                if (id != late || now >= backMillis) {
                    beat(3 + id, now, id, Wish.SERVE);
                }
            }
            step(new Event.Tick(now));
            if (!proposals.isEmpty()) {
                var broker = broker(late);
                assertEquals(List.of(new Effect.Propose(broker.id(), broker.epoch(), Step.FENCE)), proposals);
                return OptionalLong.of(now);
            }
        }
        return OptionalLong.empty();
    }

    @Test
    void aPausedActiveControllerHasItsWholeSession() {
        for (long election = 200; election <= 1_500; election += 50) {
            assertEquals(OptionalLong.empty(), fencedAfterFailover(election, false, 1, 2_000));
            assertEquals(OptionalLong.empty(), fencedAfterFailover(election, false, 1, 3_000));
        }
    }

    @Test
    void theSessionOfASilentActiveControllerRunsFromItsLastContact() {
        for (long election = 200; election <= 1_500; election += 50) {
            assertEquals(OptionalLong.of(3_000), fencedAfterFailover(election, false, 1, Long.MAX_VALUE));
        }
    }

    @Test
    void aSlowElectionLeavesTheFormerLeaderHalfASession() {
        assertEquals(OptionalLong.of(5_500), fencedAfterFailover(4_000, false, 1, Long.MAX_VALUE));
    }

    @Test
    void aKilledActiveControllerHasTheGraceOnly() {
        assertEquals(OptionalLong.of(500), fencedAfterFailover(200, true, 1, Long.MAX_VALUE));
        assertEquals(OptionalLong.empty(), fencedAfterFailover(200, true, 1, 500));
    }

    @Test
    void aConnectionThatClosedBeforeAnOutageProvesNothing() {
        assertEquals(OptionalLong.of(9_000), fencedAfterFailover(6_000, true, 1, Long.MAX_VALUE));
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
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), 2));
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

    @Test
    void otherBrokersHaveAWholeSessionToFindTheSuccessor() {
        assertEquals(OptionalLong.of(3_400), fencedAfterFailover(400, true, 3, Long.MAX_VALUE));
    }

    @Test
    void afterAnOutageAllHaveAFullSessionToFindTheController() {
        step(failover(0));
        for (int id = 1; id <= 3; id++) {
            inService(id, id, 0);
        }
        step(new Event.Deactivated());
        step(new Event.Activated(600_000, Optional.empty()));
        beat(4, 600_100, 1, Wish.SERVE);
        beat(5, 600_100, 2, Wish.SERVE);
        for (long now = 600_100; now < 603_100; now += 50) {
            step(new Event.Tick(now));
            beat(4, now, 1, Wish.SERVE);
            beat(5, now, 2, Wish.SERVE);
        }
        assertEquals(List.of(), proposals);
        step(new Event.Tick(603_100));
        assertEquals(
                List.of(new BrokerId(3)),
                proposals.stream().map(Effect.Propose::broker).toList());
    }

    /// A controller that has just started on a busy machine needs seconds for its first answer.
    @Test
    void afterAnOutageSessionsBeginWithTheFirstHeartbeat() {
        step(failover(0));
        inService(1, 1, 0);
        inService(2, 2, 0);
        step(new Event.Deactivated());
        step(new Event.Activated(600_000, Optional.empty()));
        for (long now = 600_050; now < 608_000; now += 50) {
            step(new Event.Tick(now));
            if (now >= 605_000) {
                beat(4, now, 1, Wish.SERVE);
            }
        }
        assertEquals(List.of(), proposals);
        step(new Event.Tick(608_000));
        assertEquals(
                List.of(new BrokerId(2)),
                proposals.stream().map(Effect.Propose::broker).toList());
    }

    @Test
    void afterAnOutageBrokersThatAllStaySilentAreFencedInTheEnd() {
        step(failover(0));
        inService(1, 1, 0);
        step(new Event.Deactivated());
        step(new Event.Activated(600_000, Optional.empty()));
        for (long now = 600_050; now < 609_000; now += 50) {
            step(new Event.Tick(now));
        }
        assertEquals(List.of(), proposals);
        step(new Event.Tick(609_000));
        assertEquals(1, proposals.size());
    }

    /// As where all nodes were killed and start again.
    @Test
    void afterAnOutageWhoWasRestartedNeedNotWaitSoLong() {
        apply(new MetadataCommand.FinalizeFeatureLevel(request(), 2));
        step(failover(0));
        inService(1, 1, 0);
        inService(2, 2, 0);
        step(new Event.Deactivated());
        step(new Event.Activated(600_000, Optional.empty()));
        assertTrue(liveness.registrationBarrier(MetadataImage.of(state), ONE, new UUID(0, 9), 600_100)
                .isPresent());
        for (long now = 600_050; now < 601_000; now += 50) {
            step(new Event.Tick(now));
        }
        assertEquals(List.of(), together);
        step(new Event.Tick(601_000));
        assertEquals(2, together.getFirst().size());
    }

    @Test
    void aControllerThatStoodStillBlamesNobody() {
        step(failover(0));
        inService(1, 1, 0);
        step(new Event.Tick(50));
        step(new Event.Tick(60_000));
        assertEquals(List.of(), proposals);
        beat(1, 60_010, 1, Wish.SERVE);
        step(new Event.Tick(60_050));
        assertEquals(List.of(), proposals);
    }

    @Test
    void aFreshControllerThatStoodStillHurriesNobody() {
        step(failover(0));
        for (int id = 1; id <= 3; id++) {
            inService(id, id, 0);
        }
        step(new Event.Deactivated());
        step(new Event.Activated(100_000, Optional.of(new FormerLeader(new BrokerId(3), 1_500, false))));
        beat(4, 100_100, 1, Wish.SERVE);
        beat(5, 100_100, 2, Wish.SERVE);
        step(new Event.Tick(102_000));
        step(new Event.Tick(102_500));
        assertEquals(List.of(), proposals);
        beat(6, 102_600, 3, Wish.SERVE);
        step(new Event.Tick(102_650));
        assertEquals(List.of(), proposals);
    }

    @Test
    void aDrainEndsInAStop() {
        step(failover(0));
        inService(1, 1, 0);
        beat(1, 100, 1, Wish.DRAIN);
        assertFalse(answers.getLast().mayStop());
        commit();
        assertTrue(broker(1).draining());
        beat(1, 120, 1, Wish.DRAIN);
        assertTrue(answers.getLast().mayStop(), "nobody else could lead what it leads");
        beat(1, 140, 1, Wish.STOP);
        commit();
        assertTrue(broker(1).fenced());
        beat(1, 160, 1, Wish.STOP);
        assertTrue(answers.getLast().fenced());
        assertEquals(List.of(), proposals);
    }

    @Test
    void aBrokerMayStopOnlyAfterItHasAppliedItsDrain() {
        drained();
        var broker = broker(1);
        long drain = state.index();
        step(new Event.Heard(1, 20, ONE, broker.epoch(), broker.incarnation(), drain - 1, Wish.DRAIN));
        assertFalse(answers.getLast().mayStop());
        register(2, new UUID(0, 2));
        step(new Event.Heard(1, 40, ONE, broker.epoch(), broker.incarnation(), drain, Wish.DRAIN));
        assertTrue(answers.getLast().mayStop(), "later changes do not hold it back");
    }

    @Test
    void aStoppingBrokerThatDoesNotApplyItsDrainIsFenced() {
        drained();
        var broker = broker(1);
        for (long now = 20; now <= 2_020; now += 20) {
            assertEquals(List.of(), proposals);
            step(new Event.Heard(1, now, ONE, broker.epoch(), broker.incarnation(), 1, Wish.DRAIN));
        }
        assertEquals(List.of(new Effect.Propose(ONE, broker.epoch(), Step.FENCE)), proposals);
        commit();
        step(new Event.Heard(1, 2_040, ONE, broker.epoch(), broker.incarnation(), 1, Wish.DRAIN));
        assertTrue(answers.getLast().mayStop());
    }

    @Test
    void anOperatorsDrainIsNotCalledOff() {
        step(failover(0));
        inService(1, 1, 0);
        apply(new MetadataCommand.DrainBroker(request(), ONE, broker(1).epoch()));
        apply(new MetadataCommand.FenceBroker(request(), ONE, broker(1).epoch()));
        beat(1, 100, 1, Wish.SERVE);
        assertEquals(List.of(), proposals);
    }

    private void drained() {
        step(failover(0));
        inService(1, 1, 0);
        apply(new MetadataCommand.DrainBroker(request(), ONE, broker(1).epoch()));
    }

    private boolean defersCancel(long now) {
        return liveness.defersCancel(MetadataImage.of(state), ONE, broker(1).epoch(), now);
    }

    private void drainedAndFenced() {
        drained();
        step(new Event.StreamBroken(1, 10));
        step(new Event.Tick(400));
        commit();
        assertTrue(broker(1).fenced());
    }

    @Test
    void theDrainOfALivingBrokerIsCancelledAtOnce() {
        drained();
        assertFalse(defersCancel(10));
        apply(new MetadataCommand.FenceBroker(request(), ONE, broker(1).epoch()));
        beat(1, 100, 1, Wish.SERVE);
        assertFalse(defersCancel(110));
    }

    @Test
    void aCancelDoesNotUndoAFenceThatIsOnItsWay() {
        drained();
        step(new Event.StreamBroken(1, 10));
        step(new Event.Tick(400));
        assertFalse(broker(1).fenced());
        assertTrue(defersCancel(401));
    }

    @Test
    void aCancelWaitsUntilTheBrokerIsBackAndHasCaughtUp() {
        drainedAndFenced();
        assertTrue(defersCancel(450));
        step(new Event.Tick(500));
        step(new Event.Heard(2, 510, ONE, broker(1).epoch(), broker(1).incarnation(), 1, Wish.SERVE));
        assertTrue(defersCancel(515));
        assertEquals(List.of(), proposals);
        beat(2, 520, 1, Wish.SERVE);
        commit();
        assertFalse(broker(1).fenced());
        assertFalse(broker(1).draining());
    }

    @Test
    void anotherDrainOverridesADeferredCancel() {
        drainedAndFenced();
        assertTrue(defersCancel(450));
        liveness.drainAsked(ONE, broker(1).epoch());
        beat(2, 500, 1, Wish.SERVE);
        assertEquals(List.of(), proposals);
    }

    @Test
    void anEarlierLifeIsOver() {
        step(failover(0));
        inService(1, 1, 0);
        var before = broker(1);
        register(1, new UUID(0, 99));
        step(new Event.Heard(1, 10, ONE, before.epoch(), before.incarnation(), 1, Wish.SERVE));
        assertEquals(1, ended.getFirst().stream());
        step(new Event.Heard(2, 10, new BrokerId(5), new BrokerEpoch(1), new UUID(0, 5), 1, Wish.SERVE));
        assertEquals(2, ended.getLast().stream());
    }

    @Test
    void aLivingBrokerKeepsItsPlace() {
        step(failover(0));
        inService(1, 1, 0);
        var image = MetadataImage.of(state);
        var other = new UUID(0, 99);
        assertTrue(liveness.registrationBarrier(image, ONE, other, 100).isPresent());
        assertTrue(liveness.registrationBarrier(image, ONE, new UUID(0, 1), 100).isEmpty());
        assertTrue(
                liveness.registrationBarrier(image, new BrokerId(2), other, 100).isEmpty());
        step(new Event.StreamBroken(1, 100));
        assertTrue(liveness.registrationBarrier(image, ONE, other, 399).isPresent());
        assertTrue(liveness.registrationBarrier(image, ONE, other, 400).isEmpty());
    }

    /// Whatever happens, a broker that is heard of in time stays in service, one that is not leaves it in time, and
    /// each that is well comes back.
    @Test
    void whoIsHeardOfServesAndWhoIsNotDoesNot() {
        int fenced = 0;
        for (long seed = 0; seed < 300; seed++) {
            fenced += new Simulation(seed).run();
        }
        assertTrue(fenced > 300, "fenced: " + fenced);
    }

    /// One controller that changes its mind about being active, brokers that come, go and fall silent, and proposals
    /// that take their time or are lost.
    private final class Simulation {
        private static final long STEP_MILLIS = 25;
        private final long seed;
        private final Random random;
        private final BrokerLiveness machine = new BrokerLiveness(TIMES);
        private final Map<Integer, Long> streams = new HashMap<>();
        private final Map<Integer, Long> lastBeat = new HashMap<>();
        private final List<Effect.Propose> underWay = new ArrayList<>();
        private long nextStream;
        private boolean active;
        private long activeSince;

        Simulation(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            state = MetadataState.EMPTY;
            for (int id = 1; id <= 4; id++) {
                register(id, new UUID(seed, id));
            }
        }

        int run() {
            int fences = 0;
            for (long now = 0; now < 30_000; now += STEP_MILLIS) {
                if (random.nextInt(200) == 0 || now == 0) {
                    active = !active || now == 0;
                    activeSince = now;
                    streams.clear();
                    step(active ? failover(now) : new Event.Deactivated());
                }
                if (active) {
                    brokers(now);
                    step(new Event.Tick(now));
                }
                fences += proposals();
                check(now);
            }
            return fences;
        }

        private void step(Event event) {
            for (var effect : machine.step(MetadataImage.of(state), event)) {
                if (effect instanceof Effect.Propose propose) {
                    underWay.add(propose);
                }
            }
        }

        private void brokers(long now) {
            for (int id = 1; id <= 4; id++) {
                // Broker 1 is always well; the others are silent for some seconds now and then.
                boolean silent = id > 1 && (now / 5_000 + id + seed) % 3 == 0;
                if (silent) {
                    var stream = streams.remove(id);
                    if (stream != null && random.nextBoolean()) {
                        step(new Event.StreamBroken(stream, now));
                    }
                } else if (now % 100 == 0) {
                    long stream = streams.computeIfAbsent(id, _ -> ++nextStream);
                    lastBeat.put(id, now);
                    var broker = broker(id);
                    step(new Event.Heard(
                            stream, now, broker.id(), broker.epoch(), broker.incarnation(), state.index(), Wish.SERVE));
                }
            }
        }

        private int proposals() {
            int fences = 0;
            for (var propose : List.copyOf(underWay)) {
                if (random.nextInt(3) == 0) {
                    underWay.remove(propose);
                    if (random.nextInt(4) != 0) {
                        apply(command(propose));
                        fences += propose.step() == Step.FENCE ? 1 : 0;
                    }
                    step(new Event.ProposalEnded(propose.broker()));
                }
            }
            return fences;
        }

        private void check(long now) {
            if (!active || now - activeSince < TIMES.sessionMillis() + 1_500) {
                return;
            }
            assertFalse(broker(1).fenced(), () -> "seed " + seed + ": broker 1 is out of service at " + now);
            for (int id = 2; id <= 4; id++) {
                if (now - lastBeat.getOrDefault(id, 0L) > TIMES.sessionMillis() + 1_500) {
                    int silent = id;
                    assertTrue(broker(id).fenced(), () -> "seed " + seed + ": broker " + silent + " serves at " + now);
                }
            }
        }
    }
}
