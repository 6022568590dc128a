package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Step;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BrokerLivenessTest extends LivenessFixture {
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
        assertTrue(liveness.registrationBarrier(image, ONE, other, 400).isPresent());
        step(new Event.Tick(400));
        commit();
        assertTrue(liveness.registrationBarrier(MetadataImage.of(state), ONE, other, 400)
                .isEmpty());
    }
}
