package io.weirlog.coordinator.queue.message;

/// Identifies the lease, or the holder of leases, under which a caller settles records.
public sealed interface Claim {
    /// One lease. It stays valid for a record, even after it expires, until the record is settled or leased again.
    ///
    /// @param incarnation distinguishes a queue from deleted ones of the same name
    /// @param number is never used twice in a queue
    record Lease(long incarnation, long number) implements Claim {}

    /// All unexpired leases of a holder, as in Kafka's share groups.
    record Holder(String name) implements Claim {}
}
