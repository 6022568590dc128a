package io.weirlog.coordinator.delay;

/// The state of the partition that a parcel is addressed to.
public sealed interface Target {
    /// @param batchBytesMax the size limit for the records of one batch, without its header
    record Open(int batchBytesMax, boolean keysRequired) implements Target {
        /// Checks the records again, because the topic's configs may have changed while they were delayed.
        boolean accepts(DelayedBatch.Content content) {
            return content.batchBytes() <= batchBytesMax && !(keysRequired && content.keyless());
        }
    }

    record Unavailable() implements Target {}

    /// A mirror has closed the topic, perhaps for months.
    record Closed() implements Target {}

    /// A promotion has replaced the parcel with the other cluster's, so dropping it loses nothing.
    record Superseded() implements Target {}

    record Deleted() implements Target {}

    /// The topic was deleted, and a restored one has replaced it.
    record Restored(DelayedBatch.Address address) implements Target {}
}
