package io.weirlog.server.scale;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.BrokerLiveness;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.config.NodeConfig;
import java.util.Optional;
import java.util.function.Predicate;

/// The brokers' heartbeats at the active controller, which decides from them whom to fence. Time is simulated.
final class Heartbeats {
    private static final long TICK_MILLIS = 50;
    private static final long BEAT_MILLIS = 500;
    private static final NodeConfig.Liveness DEFAULTS =
            IdleNode.CONFIG.cluster().liveness();

    private Heartbeats() {}

    /// Lets the lost brokers fall silent, each after a heartbeat at a time of its own, and returns the controller's
    /// command.
    static MetadataCommand afterLoss(MetadataState state, Predicate<BrokerImage> isLost) {
        var image = MetadataImage.of(state);
        var liveness = new BrokerLiveness(new BrokerLiveness.Times(
                DEFAULTS.sessionTimeoutMillis(), DEFAULTS.brokenStreamGraceMillis(), BEAT_MILLIS));
        var _ = liveness.step(image, new Event.Activated(0, Optional.empty()));
        for (long now = 0; now < 2L * DEFAULTS.sessionTimeoutMillis(); now += TICK_MILLIS) {
            for (var broker : image.brokers()) {
                int number = broker.id().value();
                boolean isAlive = !broker.fenced() && (now < BEAT_MILLIS || !isLost.test(broker));
                if (isAlive && (now + number * TICK_MILLIS) % BEAT_MILLIS == 0) {
                    var _ = liveness.step(
                            image,
                            new Event.Heard(
                                    number,
                                    now,
                                    broker.id(),
                                    broker.epoch(),
                                    broker.incarnation(),
                                    state.index(),
                                    BrokerLiveness.Wish.SERVE));
                }
            }
            for (var effect : liveness.step(image, new Event.Tick(now))) {
                if (effect instanceof Effect.FenceTogether(var lives)) {
                    if (lives.size() != image.brokers().stream().filter(isLost).count()) {
                        throw new IllegalStateException(
                                "the controller fences " + lives + ", and not the lost brokers");
                    }
                    return new MetadataCommand.FenceBrokers(Commands.request(), lives);
                }
            }
        }
        throw new IllegalStateException("the controller fences no broker");
    }
}
