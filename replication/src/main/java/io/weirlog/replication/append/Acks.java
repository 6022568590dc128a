package io.weirlog.replication.append;

/// When an append is answered (Kafka's `acks`).
public enum Acks {
    /// The append is acknowledged once the leader has written the batch, without waiting for a sync.
    NONE,
    /// The append is acknowledged once the leader's own copy meets the topic's durability.
    LEADER,
    /// The append is acknowledged once all in-sync replicas meet the topic's durability, so that the high watermark
    /// has passed the batch.
    ALL
}
