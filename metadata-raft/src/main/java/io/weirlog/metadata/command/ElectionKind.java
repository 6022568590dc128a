package io.weirlog.metadata.command;

/// The type of a requested leader election.
public enum ElectionKind {
    /// The preferred leader leads again, if it is in sync and in service.
    PREFERRED,
    /// Elects any live replica if no in-sync or eligible one is available. Acknowledged records may be lost, so this
    /// needs explicit consent (R12).
    UNCLEAN
}
