package io.weirlog.metadata.ratis;

/// The last change of one node's membership in a part of the Raft log. The change may still be in progress.
public enum VoteChange {
    NONE,
    JOINED,
    LEFT,
    /// A snapshot has replaced entries that could hold a change.
    UNKNOWN
}
