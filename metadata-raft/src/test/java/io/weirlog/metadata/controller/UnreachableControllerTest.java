package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// An active controller without a broker of its own hears no heartbeats.
class UnreachableControllerTest extends LivenessFixture {
    private long nowMillis;

    private void cluster(int controllers) {
        for (int id = 101; id <= 100 + controllers; id++) {
            apply(new MetadataCommand.RegisterController(
                    request(),
                    new BrokerId(id),
                    new UUID(0, id),
                    Map.of("internal", new Endpoint("host" + id, 7172)),
                    FeatureRange.SUPPORTED));
        }
        step(failover(0));
        inService(1, 1, 0);
        inService(2, 2, 0);
    }

    private void tickUntil(long endMillis) {
        while (nowMillis < endMillis) {
            nowMillis += 50;
            step(new Event.Tick(nowMillis));
            commit();
        }
    }

    private String outcomeAt(long millis) {
        tickUntil(millis);
        long fenced = Stream.of(1, 2).filter(id -> broker(id).fenced()).count();
        return handOvers + " hand-overs, " + fenced + " fenced";
    }

    @Test
    void itHandsOverInsteadOfFencingAllBrokersAndKeepsTryingAfterTheFence() {
        cluster(3);

        assertEquals("0 hand-overs, 0 fenced", outcomeAt(2_950));
        assertEquals("1 hand-overs, 0 fenced", outcomeAt(3_000));
        assertEquals("1 hand-overs, 0 fenced", outcomeAt(5_950));
        assertEquals("1 hand-overs, 2 fenced", outcomeAt(6_000));
        assertEquals("2 hand-overs, 2 fenced", outcomeAt(12_000));

        beat(3, nowMillis, 1, Wish.SERVE);
        step(new Event.StreamBroken(3, nowMillis));
        assertEquals("2 hand-overs, 2 fenced", outcomeAt(60_000));
    }

    @Test
    void itFencesBeforeItHandsOverIfTheLeadershipComesBack() {
        cluster(3);
        tickUntil(5_950);
        step(new Event.Deactivated());
        step(failover(nowMillis));

        assertEquals("1 hand-overs, 2 fenced", outcomeAt(8_950));
        assertEquals("2 hand-overs, 2 fenced", outcomeAt(11_950));
    }

    @Test
    void oneHeartbeatProvesItsPort() {
        cluster(3);
        tickUntil(2_000);
        beat(1, nowMillis, 1, Wish.SERVE);

        assertEquals("0 hand-overs, 1 fenced", outcomeAt(3_000));
    }

    @Test
    void killedBrokersAreFencedAfterTheGrace() {
        cluster(3);
        step(new Event.StreamBroken(1, 0));
        step(new Event.StreamBroken(2, 0));

        assertEquals("0 hand-overs, 2 fenced", outcomeAt(300));
        assertEquals("0 hand-overs, 2 fenced", outcomeAt(60_000));
    }

    @Test
    void aRestartedBrokerExplainsTheSilence() {
        cluster(3);
        assertTrue(liveness.registrationBarrier(MetadataImage.of(state), ONE, new UUID(0, 9), 0)
                .isPresent());

        assertEquals("0 hand-overs, 2 fenced", outcomeAt(3_000));
    }

    @Test
    void anOutageExplainsTheSilence() {
        cluster(3);
        step(new Event.Activated(0, Optional.empty()));

        assertEquals("0 hand-overs, 2 fenced", outcomeAt(9_000));
    }

    @Test
    void theOnlyControllerFencesAtOnce() {
        cluster(1);

        assertEquals("0 hand-overs, 2 fenced", outcomeAt(3_000));
    }
}
