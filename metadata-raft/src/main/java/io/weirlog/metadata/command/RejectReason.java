package io.weirlog.metadata.command;

/// Why a command was refused.
public enum RejectReason {
    INVALID_TOPIC_NAME,
    TOPIC_ALREADY_EXISTS,
    /// Another topic's name differs only in `.` and `_`, which metrics cannot tell apart.
    TOPIC_NAME_COLLISION,
    /// The proposer's new topic id belongs to another topic already.
    TOPIC_ID_IN_USE,
    TOPIC_NOT_FOUND,
    INVALID_PARTITIONS,
    INVALID_REPLICATION_FACTOR,
    INVALID_CONFIG,
    INVALID_BROKER,
    /// The command would exceed a limit in `MetadataLimits`.
    LIMIT_EXCEEDED,
    /// The command is larger than `MetadataLimits.COMMAND_BYTES_MAX`. Refused before it is proposed.
    COMMAND_TOO_LARGE,
    BROKER_NOT_FOUND,
    /// The command refers to an earlier incarnation of the broker (R10).
    STALE_BROKER_EPOCH,
    /// The broker has to be fenced first.
    BROKER_IN_SERVICE,
    /// The broker's replicas must be moved away first.
    BROKER_HAS_REPLICAS,
    /// An explicit replica list has the wrong length, a duplicate, or an unknown broker.
    INVALID_REPLICAS,
    PARTITION_NOT_FOUND,
    /// The partition is already being reassigned to a different target.
    REASSIGNMENT_IN_PROGRESS,
    /// There is no reassignment to cancel.
    NO_REASSIGNMENT,
    /// No replica that holds the acknowledged records would be left.
    WOULD_LOSE_RECORDS,
    INVALID_FEATURE_LEVEL,
    /// A node does not support the cluster's current or requested feature level.
    UNSUPPORTED_FEATURE_LEVEL,
    INVALID_CONTROLLER,
    CONTROLLER_NOT_FOUND,
    /// The command refers to an earlier incarnation of the controller.
    STALE_CONTROLLER_INCARNATION,
    /// The id belongs to another request, which was answered already.
    REQUEST_ID_REUSED,
    /// The user name is invalid.
    INVALID_PRINCIPAL,
    /// A password's or token's hash cannot be used.
    INVALID_CREDENTIALS,
    USER_ALREADY_EXISTS,
    USER_NOT_FOUND,
    TOKEN_NOT_FOUND,
    /// An access rule that is malformed, or could never apply.
    INVALID_RULE,
    INVALID_QUOTA,
    /// The topics with a prefix would have more partitions than their quota allows.
    QUOTA_FULL,
    /// The role's name is invalid.
    INVALID_ROLE,
    ROLE_ALREADY_EXISTS,
    ROLE_NOT_FOUND,
    /// The password that the user has logged in with was changed or deleted.
    STALE_PASSWORD,
    /// A limit on roles or on self-issued tokens is reached. A retry does not help until some are removed.
    ACCESS_LIMIT_REACHED,
    /// The partition's leader epoch or head has changed, or its topic is no longer archived.
    STALE_ARCHIVE_HEAD,
    /// The request contradicts the state of the archive.
    INVALID_ARCHIVE,
    /// The request contradicts the state of the recovery.
    INVALID_RECOVERY,
    /// A node's heap or open files cannot hold the result. The same request may succeed later.
    NO_ROOM,
    /// The topic's config `mirror`, or the version of the cluster's role, differs from the value that the command
    /// expects.
    MIRROR_MISMATCH,
    /// The cluster is a standby, or demoted.
    NOT_PRIMARY
}
