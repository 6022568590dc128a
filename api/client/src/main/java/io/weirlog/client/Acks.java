package io.weirlog.client;

/// Determines when the broker acknowledges a write.
public enum Acks {
    /// Acknowledges as soon as the leader accepts the write. The record may still be lost, and its offset is unknown.
    NONE(io.weirlog.v1.Acks.ACKS_NONE),
    /// Acknowledges when the leader has stored the write with the topic's durability.
    LEADER(io.weirlog.v1.Acks.ACKS_LEADER),
    /// Acknowledges when every in-sync replica has stored the write with the topic's durability.
    ALL(io.weirlog.v1.Acks.ACKS_ALL);

    private final io.weirlog.v1.Acks proto;

    Acks(io.weirlog.v1.Acks proto) {
        this.proto = proto;
    }

    io.weirlog.v1.Acks toProto() {
        return proto;
    }
}
