package io.weirlog.coordinator.group;

/// The reason why a group refused a request.
public enum GroupError {
    /// The group has no such member.
    UNKNOWN_MEMBER,
    /// The epoch belongs to an earlier incarnation of the member, or was never issued to it.
    STALE_MEMBER_EPOCH,
    /// Another process has joined under the instance id.
    FENCED_MEMBER,
    /// A running member has the instance id.
    UNRELEASED_INSTANCE,
    /// Members of the classic group have to join again.
    REBALANCING,
    /// The group has members of the other kind, or of another protocol type, or none of the protocols is known to all.
    INCONSISTENT_PROTOCOL,
    /// The coordinator still waits for its log, the topics, or the members of its predecessor.
    COORDINATOR_LOADING,
    GROUP_NOT_EMPTY,
    UNKNOWN_GROUP,
    INVALID_GROUP,
    INVALID_SUBSCRIPTION,
    INVALID_REQUEST,
    INVALID_SESSION_TIMEOUT,
    /// The metadata of a committed offset exceed their size limit.
    NOTE_TOO_LONG,
    /// The request would exceed a limit of [GroupConfig], or the user's share of the memory.
    LIMIT_REACHED,
    /// The coordinator has too much to do at the moment.
    BUSY,
    PARTITION_NOT_OWNED,
    /// Offsets were to be committed in a transaction that is over.
    TRANSACTION_ENDED,
    /// An open transaction may still change offsets that the request concerns.
    OFFSETS_PENDING,
    /// The cluster is demoted, or is a standby whose source has the group.
    NOT_PRIMARY,
    UNKNOWN_PARTITION
}
