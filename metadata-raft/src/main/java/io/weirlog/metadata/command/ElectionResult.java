package io.weirlog.metadata.command;

/// The result of a requested election for one partition.
public enum ElectionResult {
    ELECTED,
    /// The preferred leader already leads or, for an unclean election, the partition already has a leader.
    LEADS_ALREADY,
    UNKNOWN_PARTITION,
    /// The preferred leader is out of sync, fenced or draining, or no replica is available for an unclean election.
    NOT_AVAILABLE
}
