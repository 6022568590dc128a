package io.weirlog.client;

/// The result of a leader election for one partition.
public record ElectedPartition(PartitionRef partition, Outcome outcome) {
    public enum Outcome {
        /// The partition has a new leader.
        ELECTED,
        /// No election was needed.
        LEADS_ALREADY,
        UNKNOWN_PARTITION,
        /// No replica is eligible for this kind of election.
        NOT_AVAILABLE
    }
}
