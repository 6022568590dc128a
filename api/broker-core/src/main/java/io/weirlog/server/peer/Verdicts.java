package io.weirlog.server.peer;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.image.BrokerImage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the cluster's verdicts on its brokers, as this broker knows them. Calls between nodes and the client libraries
/// act on them, so that a silent broker costs no more than a killed one. Verdicts only save time: no safety may depend
/// on them. Thread-safe.
public final class Verdicts implements MetadataListener {
    /// A demotion ends unless it is repeated within this time, so it cannot outlast the controller that decided it.
    public static final Duration DEMOTION_LIFETIME = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(Verdicts.class);

    private final Timer timer;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile View view = new View(0, Map.of(), Set.of(), false);
    /// Counts the calls of [#demote], so that an expiry that has already begun cannot undo a later one.
    private long demotions;

    private Future<?> expiry = CompletableFuture.completedFuture(null);

    /// @param metadataIndex the index of the metadata that `fenced` comes from
    /// @param fenced may include this broker
    /// @param demoted the brokers that are in service, but slow, flapping or at one end of a broken link
    /// @param cutOff whether this broker hears no other node, which makes the other parts stale
    public record View(long metadataIndex, Map<BrokerId, BrokerEpoch> fenced, Set<BrokerId> demoted, boolean cutOff) {
        public View {
            fenced = Collections.unmodifiableMap(new TreeMap<>(fenced));
            demoted = Collections.unmodifiableSet(new TreeSet<>(demoted));
        }

        /// Returns the brokers that are fenced now, and in `before` were not, or under another epoch.
        public Set<BrokerId> fencedSince(View before) {
            var since = new TreeSet<BrokerId>();
            fenced.forEach((broker, epoch) -> {
                if (!epoch.equals(before.fenced.get(broker))) {
                    since.add(broker);
                }
            });
            return since;
        }

        private boolean saysTheSameAs(View other) {
            return fenced.equals(other.fenced) && demoted.equals(other.demoted) && cutOff == other.cutOff;
        }
    }

    @FunctionalInterface
    public interface Listener {
        /// Receives each change in order. It runs under the holder's lock, and must not block.
        void changed(View before, View now);
    }

    @FunctionalInterface
    public interface Timer {
        Future<?> later(Runnable task, long delayMillis);
    }

    public Verdicts(Timer timer) {
        this.timer = timer;
    }

    public View current() {
        return view;
    }

    /// Reports later changes until the result is closed. A new metadata index alone is no change.
    public AutoCloseable subscribe(Listener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public synchronized void onSnapshot(MetadataImage image) {
        var fenced = new TreeMap<BrokerId, BrokerEpoch>();
        image.brokers().stream().filter(BrokerImage::fenced).forEach(broker -> fenced.put(broker.id(), broker.epoch()));
        publish(new View(image.index(), fenced, view.demoted(), view.cutOff()));
    }

    /// Replaces the set of demoted brokers, for [#DEMOTION_LIFETIME].
    public synchronized void demote(Set<BrokerId> brokers) {
        long number = ++demotions;
        expiry.cancel(false);
        if (!brokers.isEmpty()) {
            try {
                expiry = timer.later(() -> expire(number), DEMOTION_LIFETIME.toMillis());
            } catch (RejectedExecutionException stopped) {
                return; // The broker stops, and its last heartbeats are still answered.
            }
        }
        publish(new View(view.metadataIndex(), view.fenced(), brokers, view.cutOff()));
    }

    private synchronized void expire(long number) {
        if (number == demotions) {
            demote(Set.of());
        }
    }

    public synchronized void cutOff(boolean isCutOff) {
        publish(new View(view.metadataIndex(), view.fenced(), view.demoted(), isCutOff));
    }

    private void publish(View next) {
        var before = view;
        view = next;
        if (next.saysTheSameAs(before)) {
            return;
        }
        for (var listener : listeners) {
            try {
                listener.changed(before, next);
            } catch (RuntimeException e) {
                LOG.error("a listener failed to act on the verdicts {}", next, e);
            }
        }
    }
}
