package io.weirlog.metadata;

/// The state that an earlier run of a node left in its metadata directory.
public enum PreviousVoterState {
    /// The node never took part in a quorum.
    NONE,
    /// The node was waiting to be added to a quorum, and never received anything from it.
    NEVER_ADDED,
    /// The directory holds the log of a voter, or of a node that is catching up to become one.
    VOTER,
    /// The node was a voter and has been removed from the quorum.
    REMOVED
}
