package io.weirlog.replication.partition;

import io.weirlog.common.Offset;

/// The outcome of a request to delete the records before an offset.
public sealed interface DeletionResult {
    /// The partition now begins at `logStart`: durably on this broker, or in the metadata if it is tiered.
    record Begins(Offset logStart) implements DeletionResult {}

    /// The offset is beyond the high watermark.
    record OutOfRange(Offset logStart, Offset highWatermark) implements DeletionResult {}

    /// This broker is a new leader, and does not know yet how far the previous high watermark had advanced.
    record EndUnknown() implements DeletionResult {}

    /// The topic's `cleanup.policy` does not contain `delete`.
    record OnlyCompacted() implements DeletionResult {}

    /// A recovery of the cluster suspends all deletions (M6).
    record Held() implements DeletionResult {}

    /// This broker does not lead the partition.
    record NotLeader() implements DeletionResult {}

    /// The broker has reached the limit that `limit` names.
    record Overloaded(String limit) implements DeletionResult {}

    /// The log failed; the records may or may not be gone.
    record StorageFailed(String message) implements DeletionResult {}

    /// The controllers have not confirmed the start of a tiered partition; the records may or may not be gone.
    record Unconfirmed() implements DeletionResult {}

    record ShuttingDown() implements DeletionResult {}

    /// Returns the result for a partition that this broker does not lead.
    static DeletionResult withoutLeader(PartitionView view) {
        return switch (view) {
            case PartitionView.Opening _, PartitionView.Leading _, PartitionView.Following _ -> new NotLeader();
            case PartitionView.Failed(var _, var message) -> new StorageFailed(message);
            case PartitionView.Closed() -> new ShuttingDown();
        };
    }
}
