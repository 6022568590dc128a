package io.weirlog.metadata;

/// Provides the current metadata image and notifies listeners of changes.
public interface MetadataFeed {
    /// Calls `listener` with a snapshot first, soon and on the feed's own thread, then with all events after
    /// it.
    Subscription subscribe(MetadataListener listener);

    /// The newest image. It already includes a command whose reply has been received from this node's
    /// [MetadataClient]; listeners may hear of it a little later.
    MetadataImage image();

    /// Unsubscribes a listener when closed. One callback may still be running when `close` returns.
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
