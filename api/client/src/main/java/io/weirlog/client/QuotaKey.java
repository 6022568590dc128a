package io.weirlog.client;

/// The rate that a [Quota] limits, on each broker.
public enum QuotaKey {
    BYTES_WRITTEN_PER_SECOND,
    BYTES_READ_PER_SECOND,
    REQUESTS_PER_SECOND,
    PARTITIONS_CREATED_PER_MINUTE
}
