package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.BrokerLiveness;
import io.weirlog.metadata.image.BrokerImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CancelledDrainTest {
    private static final BrokerId ONE = new BrokerId(1);

    private final Cluster cluster = new Cluster();

    @BeforeEach
    void drain() {
        cluster.raiseLevel(3);
        cluster.register(1);
        cluster.create("t", 1, Map.of());
        cluster.drain(1);
    }

    private BrokerImage cancel() {
        cluster.accepted(new MetadataCommand.CancelDrain(Commands.request(), ONE, cluster.epoch(1)));
        return MetadataImage.of(cluster.state()).broker(ONE).orElseThrow();
    }

    @Test
    void aBrokerInServiceStaysInService() {
        var broker = cancel();
        assertEquals(List.of(false, false), List.of(broker.fenced(), broker.draining()));
    }

    @Test
    void aSilentBrokerStaysFencedUntilAnyLaterControllerHearsFromIt() {
        cluster.fence(1);
        var broker = cancel();
        assertTrue(broker.fenced());
        assertEquals(Optional.empty(), cluster.partition().leader());

        var image = MetadataImage.of(cluster.state());
        var next = new BrokerLiveness(new BrokerLiveness.Times(3_000, 100, 50));
        next.step(image, new BrokerLiveness.Event.Activated(0, Optional.empty()));
        var effects = next.step(
                image,
                new BrokerLiveness.Event.Heard(
                        1, 10, ONE, broker.epoch(), broker.incarnation(), image.index(), BrokerLiveness.Wish.SERVE));
        assertEquals(
                new BrokerLiveness.Effect.Propose(ONE, broker.epoch(), BrokerLiveness.Step.UNFENCE),
                effects.getFirst());
    }
}
