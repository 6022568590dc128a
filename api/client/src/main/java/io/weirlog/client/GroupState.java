package io.weirlog.client;

/// The state of a consumer group.
public enum GroupState {
    /// No members, but committed offsets.
    EMPTY,
    /// Every member owns exactly its assigned partitions.
    STABLE,
    /// Partitions are moving between members.
    RECONCILING,
    /// A state that this client does not know.
    UNKNOWN
}
