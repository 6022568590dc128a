package io.weirlog.log;

/// The limits and rules for validating an incoming batch.
///
/// @param batchBytesMax the maximum size of the batch as stored
/// @param decompressedBytesMax the maximum size of its records after decompression
/// @param keysRequired whether each record needs a key: without one, compaction would have to drop it
/// @param imported whether the batch comes from another log: then its offsets may have gaps, it may have no record at
///     all, and its time may be that of its append there
public record BatchLimits(int batchBytesMax, int decompressedBytesMax, boolean keysRequired, boolean imported) {
    /// Creates the limits for a batch from a producer.
    public BatchLimits(int batchBytesMax, int decompressedBytesMax, boolean keysRequired) {
        this(batchBytesMax, decompressedBytesMax, keysRequired, false);
    }

    /// Returns these limits with another maximum decompressed size.
    public BatchLimits unpackedTo(int bytesMax) {
        return new BatchLimits(batchBytesMax, bytesMax, keysRequired, imported);
    }
}
