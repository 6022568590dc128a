package io.weirlog.client;

import io.weirlog.common.KeyHash;
import java.util.OptionalInt;

/// Chooses the partitions of records that do not name one themselves ([ProducerRecord#toPartition]).
///
/// ```
/// Partitioner byTenant = (record, partitions) -> OptionalInt.of(tenantOf(record) % partitions);
/// ```
///
/// The sending threads call it once for each record, so it must be thread-safe and quick, and must not block.
@FunctionalInterface
public interface Partitioner {
    /// Returns the record's partition, from 0 inclusive to `partitions` exclusive, or empty for any partition. In that
    /// case the producer fills a batch for one partition before moving on, which gives fewer and larger batches. An
    /// invalid result or an exception fails only this record.
    OptionalInt partition(ProducerRecord record, int partitions);

    /// Returns the default partitioner. It maps a key to the same partition as Kafka's clients do (32-bit MurmurHash2).
    /// Records without a key go to any partition.
    static Partitioner keyHash() {
        return (record, partitions) -> {
            var key = record.key();
            return key == null ? OptionalInt.empty() : OptionalInt.of(KeyHash.partition(key, partitions));
        };
    }

    /// Returns a partitioner that ignores keys and fills one batch at a time, which gives the largest batches.
    static Partitioner sticky() {
        return (record, partitions) -> OptionalInt.empty();
    }

    /// Returns a partitioner that cycles through all partitions, even leaderless ones, and ignores keys. It gives the
    /// most even distribution, but many small batches. Producers that share an instance share its rotation.
    static Partitioner roundRobin() {
        return new RoundRobin();
    }
}
