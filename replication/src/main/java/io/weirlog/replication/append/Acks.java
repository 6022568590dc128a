package io.weirlog.replication.append;

/// When an append is answered (Kafka's `acks`).
public enum Acks {
    /// Once the leader has written the batch, without waiting for a sync.
    NONE,
    /// Once the leader's own copy is as safe as the topic's durability says.
    LEADER,
    /// Once all in-sync replicas meet the topic's durability, so that the high watermark has passed the batch.
    ALL
}
