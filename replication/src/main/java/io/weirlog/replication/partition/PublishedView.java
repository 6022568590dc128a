package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.ReplicaLag;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Publishes a partition's view to other threads, and wakes the readers that wait for it to change.
///
/// Any thread may read the view and add watches. The rest is for the owner thread.
final class PublishedView {
    private final String name;
    private final WatermarkWatchers watchers = new WatermarkWatchers();
    /// Readers of committed records: they wait for the last stable offset.
    private final WatermarkWatchers stableWatchers = new WatermarkWatchers();
    private volatile PartitionView view = new PartitionView.Opening();
    private volatile Map<BrokerId, ReplicaLag> lags = Map.of();
    /// Only the owner thread writes this value. It outlives roles, and views that have no watermark.
    private volatile Offset highWatermark = Offset.ZERO;

    PublishedView(String name) {
        this.name = name;
    }

    // Any thread may call the following methods.

    PartitionView current() {
        return view;
    }

    boolean isFailed() {
        return view instanceof PartitionView.Failed;
    }

    boolean isClosed() {
        return view instanceof PartitionView.Closed;
    }

    Map<BrokerId, ReplicaLag> lags() {
        return lags;
    }

    /// Runs `wake` once the high watermark passes `at` or the role ends. Runs it at once if the watermark has passed
    /// already, or this replica cannot serve reads.
    ///
    /// @param inSync whether this replica is in sync; readers may wait on a follower only then
    /// @return an action that cancels the watch
    Runnable watch(Offset at, Runnable wake, BooleanSupplier inSync) {
        var watch = watchers.add(at, wake);
        boolean waits = switch (view) {
            case PartitionView.Leading leading -> !leading.highWatermark().isAfter(at);
            case PartitionView.Following following -> !following.highWatermark().isAfter(at) && inSync.getAsBoolean();
            case PartitionView.Opening _, PartitionView.Failed _, PartitionView.Closed _ -> false;
        };
        if (!waits) {
            watchers.wake(watch);
        }
        return () -> watchers.cancel(watch);
    }

    /// As [#watch], for the last stable offset.
    Runnable watchStable(Offset at, Runnable wake, BooleanSupplier inSync) {
        var watch = stableWatchers.add(at, wake);
        var now = view;
        var mayWait = now instanceof PartitionView.Leading
                || (now instanceof PartitionView.Following && inSync.getAsBoolean());
        if (!mayWait || lastStableOffset(now).isAfter(at)) {
            stableWatchers.wake(watch);
        }
        return () -> stableWatchers.cancel(watch);
    }

    /// Returns offset 0 if the view has no log.
    private static Offset lastStableOffset(PartitionView view) {
        return view instanceof PartitionView.Open open
                ? open.log().lastStableOffset(open.highWatermark())
                : Offset.ZERO;
    }

    // Only the owner thread may call the following methods.

    Offset highWatermark() {
        return highWatermark;
    }

    /// Sets the high watermark for later views, without changing the current one.
    void know(Offset newHighWatermark) {
        highWatermark = newHighWatermark;
    }

    /// Publishes the view and wakes all waiting readers.
    void publish(PartitionView newView) {
        view = newView;
        wakeAll();
    }

    /// Publishes the view without waking readers.
    void prepare(PartitionView newView) {
        view = newView;
    }

    void wakeAll() {
        watchers.wakeAll();
        stableWatchers.wakeAll();
    }

    void lags(Map<BrokerId, ReplicaLag> newLags) {
        lags = newLags;
    }

    /// Publishes a new high watermark. Readers are woken by [#wakeReaders], which may come later.
    void announce(Offset newHighWatermark) {
        highWatermark = newHighWatermark;
        switch (view) {
            case PartitionView.Leading leading -> {
                Invariant.check(
                        !newHighWatermark.isBefore(leading.highWatermark()),
                        "R7: the high watermark of %s went back to %s",
                        name,
                        newHighWatermark);
                view = leading.withHighWatermark(newHighWatermark);
            }
            case PartitionView.Following following -> view = following.withHighWatermark(newHighWatermark);
            case PartitionView.Opening opening -> {}
            case PartitionView.Failed failed -> {}
            case PartitionView.Closed closed -> {}
        }
    }

    void wakeReaders(Offset newHighWatermark) {
        watchers.advancedTo(newHighWatermark);
        // The last stable offset rises only with the watermark, because transaction markers are records too.
        if (!stableWatchers.isEmpty()) {
            stableWatchers.advancedTo(lastStableOffset(view));
        }
    }
}
