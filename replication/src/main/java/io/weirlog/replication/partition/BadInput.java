package io.weirlog.replication.partition;

/// The kinds of invalid input from other brokers. Such input is refused and harms no partition, but operators should
/// investigate it.
public enum BadInput {
    /// A stream from a broker of another cluster, or one that is not known, or meant for another node.
    STREAM,
    /// A malformed or out-of-order message. The stream is closed.
    MESSAGE,
    /// Credit for more bytes than are in flight. The stream is closed.
    CREDIT,
    /// Repeated `Open` messages with a stale broker epoch, or from a broker that has no replica.
    OPENING,
    /// An acknowledgement beyond the log's end, or one that goes back.
    ACKNOWLEDGEMENT,
    /// Batches that do not continue the log, are damaged, or are of a later epoch than the leader's.
    BATCHES
}
