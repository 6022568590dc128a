package io.weirlog.client;

/// The resource that a [CapacityQuota] limits.
public enum CapacityKey {
    /// A user's connections to each broker.
    CONNECTIONS,
    /// The topics' partitions in the whole cluster.
    PARTITIONS,
    /// The bytes stored on all replicas of the topics.
    STORED_BYTES,
    /// The bytes that the subjects with the prefix take in the schema registry.
    SCHEMA_BYTES
}
