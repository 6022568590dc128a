package io.weirlog.simulation;

import io.weirlog.coordinator.group.Subscription;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.image.MetadataLineage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// The metadata as one node has them: behind the log, and told to each listener later still, as events or as a
/// snapshot in place of those that it missed.
final class SimFeed implements MetadataFeed {
    private static final int NOTHING_YET = -1;

    private final SimHost host;
    private final SimMetadata metadata;
    private final Random random;
    private final List<Told> listeners = new ArrayList<>();
    private int position;
    private boolean dispatching;
    private long stalledUntilMicros;

    private static final class Told {
        final MetadataListener listener;
        int upTo = NOTHING_YET;

        Told(MetadataListener listener) {
            this.listener = listener;
        }
    }

    SimFeed(SimHost host, SimMetadata metadata, Random random, int position) {
        this.host = host;
        this.metadata = metadata;
        this.random = random;
        this.position = position;
    }

    @Override
    public MetadataImage image() {
        return MetadataImage.of(metadata.at(position));
    }

    int position() {
        return position;
    }

    @Override
    public Subscription subscribe(MetadataListener listener) {
        var told = new Told(listener);
        listeners.add(told);
        dispatch();
        return () -> listeners.remove(told);
    }

    /// This node's copy of the log reaches up to there.
    void reached(int newPosition) {
        if (newPosition > position && (!metadata.wentBack(position, newPosition) || mayFollowRollback())) {
            position = newPosition;
            dispatch();
        }
    }

    /// A controller sends changes only to a follower whose position its history contains.
    private boolean mayFollowRollback() {
        var isContained = relationIn(MetadataImage.of(metadata.latest())).isPast();
        ClusterOracle.check(!isContained || !metadata.isLost(position), "M5: %s joins two histories", host);
        return isContained;
    }

    MetadataLineage.Relation relationIn(MetadataImage other) {
        return image().position().map(other::relationTo).orElse(MetadataLineage.Relation.CONTAINED);
    }

    /// Tells the listeners nothing until then, as if one of them were slow.
    void stall(long untilMicros) {
        stalledUntilMicros = untilMicros;
    }

    private void dispatch() {
        if (!dispatching) {
            dispatching = true;
            host.after(random.nextInt(random.nextInt(8) == 0 ? 100_000 : 300), this::tellNext);
        }
    }

    /// One listener after the other, as the one thread of the real feed does.
    private void tellNext() {
        if (host.nowMicros() < stalledUntilMicros) {
            host.after(stalledUntilMicros - host.nowMicros(), this::tellNext);
            return;
        }
        dispatching = false;
        for (var told : listeners) {
            if (told.upTo < position) {
                tell(told);
                dispatch();
                return;
            }
        }
    }

    private void tell(Told told) {
        var upTo = position;
        var missed = upTo - told.upTo;
        // Who is far behind is hardly told each event.
        if (told.upTo == NOTHING_YET
                || metadata.wentBack(told.upTo, upTo)
                || (missed > 1 && !host.cluster.plan.tellsEveryEvent() && random.nextInt(missed > 5 ? 2 : 4) == 0)) {
            host.cluster.world.count(told.upTo == NOTHING_YET ? "first snapshot" : "snapshot in place of events");
            told.upTo = upTo;
            told.listener.onSnapshot(MetadataImage.of(metadata.at(upTo)));
            return;
        }
        while (told.upTo < upTo) {
            told.upTo++;
            told.listener.onEvents(MetadataImage.of(metadata.at(told.upTo)), metadata.eventsOf(told.upTo));
        }
    }
}
