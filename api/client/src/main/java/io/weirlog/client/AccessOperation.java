package io.weirlog.client;

/// The operation that an [AccessRule] allows or denies, as in Kafka. Allowing [#READ], [#WRITE], [#DELETE] or [#ALTER]
/// also allows [#DESCRIBE]; [#ALTER_CONFIGS] allows [#DESCRIBE_CONFIGS].
public enum AccessOperation {
    ALL,
    READ,
    WRITE,
    CREATE,
    DELETE,
    ALTER,
    DESCRIBE,
    CLUSTER_ACTION,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
    IDEMPOTENT_WRITE,
    /// An operation that this client version does not know.
    UNKNOWN
}
