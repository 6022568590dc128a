package io.weirlog.client;

/// The type of resource to which an [AccessRule] applies.
public enum ResourceType {
    TOPIC,
    GROUP,
    /// The cluster itself, whose resource name is `cluster`.
    CLUSTER,
    TRANSACTIONAL_ID,
    /// A type that this client version does not know.
    UNKNOWN
}
