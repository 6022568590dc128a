package io.weirlog.coordinator.group;

/// The reason why a group refused a request.
public enum GroupError {
    /// The group has no such member.
    UNKNOWN_MEMBER,
    /// The member is not in that epoch: an earlier life of it, or one never told.
    STALE_MEMBER_EPOCH,
    /// Another process has joined under the instance id.
    FENCED_MEMBER,
    /// Members of the classic group have to join again.
    REBALANCING,
    /// The group has members of the other kind, or of another protocol type, or none of the protocols is known to all.
    INCONSISTENT_PROTOCOL,
    /// The machine has not been told everything yet.
    COORDINATOR_LOADING,
    GROUP_NOT_EMPTY,
    UNKNOWN_GROUP,
    INVALID_GROUP,
    INVALID_SUBSCRIPTION,
    INVALID_REQUEST,
    INVALID_SESSION_TIMEOUT,
    /// Of a committed offset.
    NOTE_TOO_LONG,
    /// A bound of [GroupConfig], or the user's share of the memory, would be passed.
    LIMIT_REACHED,
    /// The coordinator has too much to do at the moment.
    BUSY,
    PARTITION_NOT_OWNED,
    /// Offsets were to be committed in a transaction that is over.
    TRANSACTION_ENDED,
    /// A transaction that is not over may change offsets that matter for the request.
    OFFSETS_PENDING,
    UNKNOWN_PARTITION
}
