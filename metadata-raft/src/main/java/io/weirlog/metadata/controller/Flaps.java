package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Finds the brokers that are fenced again soon after their return. Each such fencing stops writes for a session.
///
/// | state    | the broker                                       | next              |
/// |----------|--------------------------------------------------|-------------------|
/// | any      | registers again, or drains                       | STARTING          |
/// | STARTING | is in service                                    | SERVING           |
/// | SERVING  | is fenced                                        | FENCED            |
/// | FENCED   | is in service                                    | RETURNED          |
/// | RETURNED | stays in service for its hold time               | SERVING           |
/// | RETURNED | is fenced, and so are most brokers               | FENCED            |
/// | RETURNED | is fenced                                        | RELAPSED          |
/// | RELAPSED | is fenced, and so are most brokers               | FENCED            |
/// | RELAPSED | is in service                                    | RETURNED, flapped |
///
/// Only one process counts, so a restart or an upgrade is never a flap.
final class Flaps {
    private enum State {
        STARTING,
        SERVING,
        FENCED,
        RETURNED,
        RELAPSED
    }

    private record Life(BrokerEpoch epoch, State state, long sinceMillis) {}

    private final Map<BrokerId, Life> lives = new HashMap<>();

    /// Returns the brokers that have flapped, and are back in service since the last call.
    List<BrokerImage> returned(MetadataImage image, long nowMillis, ToLongFunction<BrokerId> holdMillis) {
        lives.keySet().removeIf(broker -> image.broker(broker).isEmpty());
        long fenced = image.brokers().stream().filter(BrokerImage::fenced).count();
        // The sessions of an outage of all brokers expire one after another.
        var fencedAgain = 2 * fenced > image.brokers().size() ? State.FENCED : State.RELAPSED;
        var flapped = new ArrayList<BrokerImage>();
        for (var broker : image.brokers()) {
            var life = lives.get(broker.id());
            if (life == null || !life.epoch().equals(broker.epoch()) || broker.draining()) {
                life = new Life(broker.epoch(), State.STARTING, nowMillis);
            }
            var next = switch (life.state()) {
                case STARTING -> broker.fenced() ? State.STARTING : State.SERVING;
                case SERVING -> broker.fenced() ? State.FENCED : State.SERVING;
                case FENCED -> broker.fenced() ? State.FENCED : State.RETURNED;
                case RELAPSED -> broker.fenced() ? fencedAgain : State.RETURNED;
                case RETURNED -> {
                    if (broker.fenced()) {
                        yield fencedAgain;
                    }
                    boolean isHeld = nowMillis - life.sinceMillis() < holdMillis.applyAsLong(broker.id());
                    yield isHeld ? State.RETURNED : State.SERVING;
                }
            };
            if (life.state() == State.RELAPSED && next == State.RETURNED) {
                flapped.add(broker);
            }
            lives.put(broker.id(), next == life.state() ? life : new Life(broker.epoch(), next, nowMillis));
        }
        return flapped;
    }

    void clear() {
        lives.clear();
    }
}
