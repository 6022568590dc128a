package io.weirlog.metadata.command;

/// The result of one item of a batch command.
public sealed interface ItemResult {
    record Accepted() implements ItemResult {}

    /// The item changed nothing. The other items are not affected.
    ///
    /// @param reason the reason of the first problem found
    /// @param message a human-readable description of all problems found
    record Refused(RejectReason reason, String message) implements ItemResult {}
}
