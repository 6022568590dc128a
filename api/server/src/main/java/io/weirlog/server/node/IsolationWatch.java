package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ServerProblems;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ScheduledFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the waits of clients while [Isolation] finds that this broker cannot reach other nodes. Without it, they would
/// wait for as long as the fault lasts.
final class IsolationWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationWatch.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final BrokerContext broker;
    private final Isolation isolation;
    private final ScheduledFuture<?> looks;
    private volatile Optional<String> problem = Optional.empty();

    IsolationWatch(BrokerContext broker) {
        this.broker = broker;
        this.isolation = new Isolation(broker.config.cluster().liveness().sessionTimeoutMillis());
        this.looks = Scheduler.every(INTERVAL, broker.relay.timers(), "isolation", this::look);
    }

    /// Returns why the broker is not ready (ADR 73).
    Optional<String> problem() {
        return problem;
    }

    private void look() {
        var finding = isolation.step(sight(broker.topics.image()));
        broker.relay.giveUp(finding.unreachable());
        var now = describe(finding);
        if (!now.equals(problem)) {
            problem = now;
            broker.verdicts.cutOff(finding.state() == Isolation.State.CUT_OFF);
            now.ifPresentOrElse(
                    why -> LOG.warn("this broker {}. It sends waiting clients to other brokers", why),
                    () -> LOG.info("this broker no longer sends waiting clients to other brokers"));
        }
        // A demoted broker may still lead partitions, so it ends only the calls that it forwards.
        if (now.isPresent() && finding.state() != Isolation.State.DEMOTED) {
            broker.streams.interrupt(ServerProblems.isolated(broker.identity.nodeId(), now.get()));
        }
    }

    private static Optional<String> describe(Isolation.Finding finding) {
        var others = "cannot reach the brokers " + finding.unreachable();
        return switch (finding.state()) {
            case CONNECTED -> Optional.empty();
            case DEMOTED -> Optional.of("is demoted, and " + others);
            case STRANDED -> Optional.of("is fenced, and " + others);
            case CUT_OFF -> Optional.of("is cut off: it hears no other node");
        };
    }

    private Isolation.Sight sight(MetadataImage image) {
        var self = broker.identity.nodeId();
        var peers = new TreeMap<BrokerId, Isolation.Peer>();
        for (var other : image.brokers()) {
            var id = other.id();
            broker.links
                    .silenceMillis(id)
                    .ifPresent(millis -> peers.put(
                            id, new Isolation.Peer(millis, broker.links.waitMillis(id), broker.links.refuses(id))));
        }
        var controllers = broker.metadata.controllers();
        var all = controllers.addresses().keySet();
        long others = all.stream()
                .filter(id -> !id.equals(self) && !isFenced(id, image))
                .count();
        return new Isolation.Sight(standing(self, image), peers, 2 * others > all.size(), controllers::silenceMillis);
    }

    private Isolation.Standing standing(BrokerId self, MetadataImage image) {
        if (isFenced(self, image)) {
            return Isolation.Standing.FENCED;
        }
        return broker.verdicts.current().demoted().contains(self)
                ? Isolation.Standing.DEMOTED
                : Isolation.Standing.TRUSTED;
    }

    private static boolean isFenced(BrokerId id, MetadataImage image) {
        return image.broker(id).filter(BrokerImage::fenced).isPresent();
    }

    @Override
    public void close() {
        looks.cancel(false);
    }
}
