package io.weirlog.replication.append;

import java.util.function.Consumer;

/// A completion of an [AppendCommand] that is also notified of the write. It runs on the owner thread and must not
/// block.
public interface AppendProgress extends Consumer<AppendResult> {
    /// Reports that the batch is in the log. The result follows once its acks are satisfied.
    ///
    /// @param begunNanos when the write that included the batch began, on `ReplicationClock.nanoTime`
    /// @param writtenNanos when that write ended
    void written(long begunNanos, long writtenNanos);
}
