package io.weirlog.client;

/// The state of a consumer group.
public enum GroupState {
    /// The group has committed offsets but no members.
    EMPTY,
    /// Every member owns exactly its assigned partitions.
    STABLE,
    /// Partitions are moving between members.
    RECONCILING,
    /// A state that this client does not know.
    UNKNOWN
}
