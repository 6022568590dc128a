package io.weirlog.deploy.room;

import io.weirlog.memory.Holder;

/// A valid use that makes one holder grow, in steps that [Clients] takes.
enum Filling {
    /// Topics of 100 partitions, with one record in each.
    PARTITIONS(Holder.REPLICAS, 100, 10_000, 2),
    /// Topics of one partition, with long names and many configs.
    TOPICS(Holder.REPLICAS, 50, 12_000, 1),
    /// A producer writes once to each partition of a topic, and never again. The unit is one producer in one partition.
    PRODUCERS(Holder.PRODUCERS, Clients.WIDE_PARTITIONS, 230, 16),
    SEGMENTS(Holder.SEGMENTS, Clients.WIDE_PARTITIONS, 1_400, 2),
    /// Groups without members, which commit an offset for each partition of a topic.
    OFFSETS(Holder.GROUPS, Clients.WIDE_PARTITIONS, 280, 8),
    /// Transactional ids of the greatest length.
    TRANSACTIONAL_IDS(Holder.TRANSACTIONS, 1, 2_400, 128),
    /// The unit is one partition of one queue.
    QUEUES(Holder.QUEUES, Clients.WIDE_PARTITIONS, 2_300, 2),
    /// Schemas of 100 kB, each in its own subject.
    SCHEMAS(Holder.SCHEMAS, 1, 100_000, 2),
    /// Idle gRPC connections that have made one call.
    CONNECTIONS(Holder.CONNECTIONS, 1, 12_000, 16),
    /// Kafka's fetch sessions. The unit is one partition of one session.
    FETCH_SESSIONS(Holder.CACHES, Clients.WIDE_PARTITIONS, 512, 2);

    final Holder holder;
    final int unitsPerStep;
    /// Only sets the pace when several fillings take turns.
    final int roughUnitBytes;

    final int threads;

    Filling(Holder holder, int unitsPerStep, int roughUnitBytes, int threads) {
        this.holder = holder;
        this.unitsPerStep = unitsPerStep;
        this.roughUnitBytes = roughUnitBytes;
        this.threads = threads;
    }

    int stepsFor(long bytes) {
        return (int) Math.ceilDiv(bytes, (long) unitsPerStep * roughUnitBytes);
    }
}
