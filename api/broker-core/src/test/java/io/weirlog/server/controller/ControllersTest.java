package io.weirlog.server.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.image.Endpoint;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ControllersTest {
    private static final Map<BrokerId, Endpoint> TWO = Map.of(
            new BrokerId(1), new Endpoint("control-1", 7172),
            new BrokerId(2), new Endpoint("control-2", 7172));

    private final AtomicLong nanos = new AtomicLong(-7);

    /// The node looks for a controller all the time.
    private void pass(Controllers controllers, long seconds) {
        for (int half = 0; half < 2 * seconds; half++) {
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(500));
            var _ = controllers.outage();
        }
    }

    @Test
    void aBrokerSaysWhoHasBeenAwayForLong() {
        var controllers = new Controllers(new BrokerId(9), TWO, Optional.empty(), nanos::get);
        pass(controllers, 4);
        assertEquals(Optional.empty(), controllers.outage(), "another one may be being elected");
        pass(controllers, 1);
        assertEquals(
                Optional.of("the controllers cannot be reached, or too few of them run: node 1 at control-1:7172,"
                        + " node 2 at control-2:7172; none has been active for 5 s"),
                controllers.outage());
        controllers.answered();
        assertEquals(Optional.empty(), controllers.outage());
    }

    @Test
    void brokersBeginWithDifferentControllers() {
        var chosen = new HashSet<BrokerId>();
        for (int broker = 0; broker < 100; broker++) {
            chosen.add(new Controllers(new BrokerId(9), TWO, Optional.empty()).next());
        }
        assertEquals(TWO.keySet(), chosen);
    }

    @Test
    void aNodeThatStoodStillBlamesNobody() {
        var controllers = new Controllers(new BrokerId(9), TWO, Optional.empty(), nanos::get);
        pass(controllers, 1);
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertEquals(Optional.empty(), controllers.outage());
        pass(controllers, 3);
        assertEquals(Optional.empty(), controllers.outage());
        pass(controllers, 1);
        assertEquals(true, controllers.outage().isPresent());
    }

    @Test
    void aControllerKnowsFromItsQuorum() {
        var role = new AtomicReference<QuorumRole>(new QuorumRole.Following(new BrokerId(2)));
        var controllers = new Controllers(new BrokerId(1), TWO, Optional.of(role::get), nanos::get);
        pass(controllers, 600);
        assertEquals(Optional.empty(), controllers.outage());
        role.set(new QuorumRole.Searching());
        pass(controllers, 4);
        assertEquals(Optional.empty(), controllers.outage());
        pass(controllers, 1);
        assertEquals(true, controllers.outage().isPresent());
    }
}
