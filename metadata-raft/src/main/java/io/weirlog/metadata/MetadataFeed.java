package io.weirlog.metadata;

/// Provides the current metadata image and notifies listeners of changes.
public interface MetadataFeed {
    /// Sends `listener` a snapshot soon, and then all later events, on the feed's own thread.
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
