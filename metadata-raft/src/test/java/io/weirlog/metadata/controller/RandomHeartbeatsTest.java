package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Step;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import io.weirlog.metadata.core.MetadataState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RandomHeartbeatsTest extends LivenessFixture {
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
                } else if (effect instanceof Effect.FenceTogether(var lives)) {
                    lives.forEach(life ->
                            underWay.add(new Effect.Propose(life.id(), life.epoch(), BrokerLiveness.Step.FENCE)));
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
