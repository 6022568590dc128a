package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;

/// Confirms that the store has archived records before a replica deletes its copy of them (A9).
@FunctionalInterface
public interface ArchiveGuard {
    /// The guard of a broker without access to the object store. It confirms nothing.
    ArchiveGuard NO_STORE = (_, wanted, _) -> wanted.from();

    /// Returns the end of the confirmed offsets in `wanted`, and starts a check of the rest. It does not block.
    ///
    /// @param confirmed runs on any thread when more is confirmed, unless a later call has replaced it
    Offset confirmedEnd(TopicPartition id, OffsetRange wanted, Runnable confirmed);

    /// Whether the broker has yet to try its store after its start. A missing confirmation then says nothing about the
    /// store. Thread-safe.
    default boolean isStarting() {
        return false;
    }
}
