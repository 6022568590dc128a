package io.weirlog.mirror.copy;

import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.site.Site;
import io.weirlog.storage.v1.MirroredPartition;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/// Copies the committed batches of all lanes, with one stream for each leader in either cluster. All methods must be
/// called on `loop`, and none blocks.
public final class PartitionStreams implements AutoCloseable {
    /// @param copySchemas blocks, and must run between the arrival of a batch and its import (Y4)
    /// @param events gets `Copied` and `Broken` on `loop`, but never from within a method of this class
    public PartitionStreams(
            Site source,
            Site target,
            ScheduledExecutorService loop,
            Runnable copySchemas,
            Consumer<LaneEvent> events) {}

    /// @param from the copy's end
    public void open(Lane lane, MirroredPartition from) {
        throw new UnsupportedOperationException();
    }

    /// Ends a lane, if it is open. No event of it follows.
    public void close(Lane lane) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
