package io.weirlog.metadata;

import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands the changes that one thread publishes to listeners on another, so that no listener can delay or break
/// the log.
///
/// Each listener has a bounded queue. On overflow the queue is dropped and the listener gets a snapshot instead, which
/// is cheap because images are immutable. A listener that threw also gets a snapshot, at the next change.
public final class LocalFeed implements MetadataFeed, AutoCloseable {
    /// Changes kept for a listener that is behind.
    static final int QUEUE_CHANGES_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(LocalFeed.class);

    private final List<Queue> queues = new ArrayList<>();
    private final Dispatcher dispatcher = new Dispatcher("metadata-feed", this::takeDue);
    private volatile MetadataImage image = MetadataImage.EMPTY;

    private record Change(MetadataImage image, List<MetadataEvent> events) {}

    private static final class Queue {
        final MetadataListener listener;
        final ArrayDeque<Change> changes = new ArrayDeque<>();
        /// The listener needs a snapshot before any event.
        boolean stale = true;
        /// Whether the listener has a pending notification.
        boolean due = true;

        Queue(MetadataListener listener) {
            this.listener = listener;
        }
    }

    public LocalFeed() {
        dispatcher.start();
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public Subscription subscribe(MetadataListener listener) {
        var queue = new Queue(listener);
        dispatcher.update(() -> queues.add(queue));
        return () -> dispatcher.update(() -> queues.remove(queue));
    }

    /// Publishes `state` as the new image. `events` are the changes since the previous image.
    public void publish(MetadataState state, List<MetadataEvent> events) {
        dispatcher.update(() -> {
            image = MetadataImage.of(state);
            var change = new Change(image, events);
            queues.forEach(queue -> enqueue(queue, change));
        });
    }

    /// Replaces the image with `state` and sends every listener a snapshot.
    public void reset(MetadataState state) {
        dispatcher.update(() -> {
            image = MetadataImage.of(state);
            queues.forEach(LocalFeed::dropToSnapshot);
        });
    }

    /// Calls [#publish] unless the change is already published. Two sources may each deliver the whole log in
    /// order, and the first to deliver a change publishes it.
    public void publishIfNewer(MetadataState state, List<MetadataEvent> events) {
        dispatcher.update(() -> {
            if (state.index() > image.index()) {
                publish(state, events);
            }
        });
    }

    /// As [#reset], unless another source has already published later changes.
    public void resetUnlessOlder(MetadataState state) {
        dispatcher.update(() -> {
            if (state.index() >= image.index()) {
                reset(state);
            }
        });
    }

    private static void enqueue(Queue queue, Change change) {
        queue.due = true;
        if (queue.stale) {
            return; // The listener's pending snapshot will include this change.
        }
        if (queue.changes.size() == QUEUE_CHANGES_MAX) {
            dropToSnapshot(queue);
        } else {
            queue.changes.add(change);
        }
    }

    private static void dropToSnapshot(Queue queue) {
        queue.changes.clear();
        queue.stale = true;
        queue.due = true;
    }

    @Override
    public void close() {
        dispatcher.close();
    }

    private List<Runnable> takeDue() {
        return queues.stream().filter(queue -> queue.due).map(this::take).toList();
    }

    /// Removes a listener's pending changes and returns the call that delivers them. Run that call without the lock.
    private Runnable take(Queue queue) {
        queue.due = false;
        if (queue.stale) {
            queue.stale = false;
            queue.changes.clear();
            var snapshot = image;
            return () -> call(queue, () -> queue.listener.onSnapshot(snapshot));
        }
        var changes = List.copyOf(queue.changes);
        queue.changes.clear();
        return () ->
                call(queue, () -> changes.forEach(change -> queue.listener.onEvents(change.image(), change.events())));
    }

    private void call(Queue queue, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a metadata listener failed; it will get a snapshot with the next change", e);
            dispatcher.update(() -> {
                queue.changes.clear();
                queue.stale = true;
            });
        }
    }
}
