package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Step;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import io.weirlog.metadata.core.MetadataState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// A newly active controller gives the brokers their sessions, after a failover or an outage.
class NewControllerTest extends LivenessFixture {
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
}
