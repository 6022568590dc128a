package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Step;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// A broker drains before it stops, or an operator drains it and cancels that.
class DrainingBrokerTest extends LivenessFixture {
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
}
