package io.weirlog.metadata.access;

/// The rates that a quota can limit on each broker.
public enum QuotaKey {
    BYTES_WRITTEN_PER_SECOND,
    BYTES_READ_PER_SECOND,
    REQUESTS_PER_SECOND,
    PARTITIONS_CREATED_PER_MINUTE,
    /// Kafka's share of a broker's threads. It is stored for Kafka's tools, and limits nothing.
    REQUEST_PERCENTAGE
}
