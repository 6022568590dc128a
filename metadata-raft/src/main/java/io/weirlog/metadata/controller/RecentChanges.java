package io.weirlog.metadata.controller;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Buffers the latest metadata changes for the nodes that follow them. All followers share one bounded buffer and track
/// only their own index. So a slow follower costs no memory, and gets a snapshot once its next change is evicted.
///
/// Used by one thread at a time.
public final class RecentChanges {
    private final int eventsMax;
    /// The events of each log entry, keyed by its index.
    private final TreeMap<Long, List<MetadataEvent>> changes = new TreeMap<>();
    private int events;
    /// All changes after this index are in `changes`.
    private long keptAfter;
    private MetadataImage newest = MetadataImage.EMPTY;

    /// The next item to send to a follower.
    public sealed interface Next {
        /// The follower is up to date.
        record Nothing() implements Next {}

        /// @param image replaces the follower's metadata
        record Snapshot(MetadataImage image) implements Next {}

        /// The log entry that the follower needs next. Its list of events may be empty.
        record Change(long index, List<MetadataEvent> events) implements Next {}
    }

    public RecentChanges(int eventsMax) {
        this.eventsMax = eventsMax;
    }

    /// Discards all buffered changes and continues from `image`.
    public void reset(MetadataImage image) {
        changes.clear();
        events = 0;
        keptAfter = image.index();
        newest = image;
    }

    /// Appends a change. `led` holds the events between the previous image and `image`.
    public void add(MetadataImage image, List<MetadataEvent> led) {
        changes.put(image.index(), List.copyOf(led));
        // An entry without events also counts towards the limit.
        events += weight(led);
        newest = image;
        while (events > eventsMax) {
            var oldest = changes.pollFirstEntry();
            events -= weight(oldest.getValue());
            keptAfter = oldest.getKey();
        }
    }

    private static int weight(List<MetadataEvent> led) {
        return Math.max(1, led.size());
    }

    public MetadataImage newest() {
        return newest;
    }

    /// Returns the next update for a follower that has applied everything up to index `known`.
    public Next next(long known) {
        // A controller that is behind its follower has nothing for it until it has caught up.
        if (known >= newest.index()) {
            return new Next.Nothing();
        }
        // A starting node gets a snapshot. It would act on replayed states, even those before its unregistration.
        if (known == 0 || known < keptAfter) {
            return new Next.Snapshot(newest);
        }
        Map.Entry<Long, List<MetadataEvent>> change = changes.higherEntry(known);
        return new Next.Change(change.getKey(), change.getValue());
    }
}
