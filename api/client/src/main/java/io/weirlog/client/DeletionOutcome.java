package io.weirlog.client;

/// The result of deleting a partition's records before an offset.
public sealed interface DeletionOutcome {
    /// The records are deleted. `logStartOffset` is the first readable offset, which exceeds the requested one if the
    /// log already started later.
    record Begins(long logStartOffset) implements DeletionOutcome {}

    /// The deletion failed, or its outcome is unknown.
    record Refused(WeirlogException why) implements DeletionOutcome {}
}
