package io.weirlog.metadata;

import io.weirlog.metadata.command.MetadataEvent;
import java.util.List;

/// Receives every metadata change, in log order and on one thread. Callbacks must not block, because that delays all
/// other listeners. A listener that falls too far behind gets a fresh snapshot instead of the events it missed.
public interface MetadataListener {
    /// Delivers the whole state. This is the first call after subscribing, and is repeated whenever events were
    /// dropped.
    void onSnapshot(MetadataImage image);

    /// Delivers the `events` between the previously delivered image and `image`. The list is empty if a log entry only
    /// advanced the index. A listener that needs only the image does not override this.
    default void onEvents(MetadataImage image, List<MetadataEvent> events) {
        onSnapshot(image);
    }
}
