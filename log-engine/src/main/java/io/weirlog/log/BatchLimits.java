package io.weirlog.log;

/// What a batch from outside may cost, and what it may look like.
///
/// @param batchBytesMax the batch as it is stored
/// @param decompressedBytesMax all its records once unpacked
/// @param keysRequired whether each record needs a key: without one, compaction would have to drop it
/// @param imported whether the batch comes from another log: then its offsets may have gaps, it may have no record at
///     all, and its time may be that of its append there
public record BatchLimits(int batchBytesMax, int decompressedBytesMax, boolean keysRequired, boolean imported) {
    /// Those of a producer's batch.
    public BatchLimits(int batchBytesMax, int decompressedBytesMax, boolean keysRequired) {
        this(batchBytesMax, decompressedBytesMax, keysRequired, false);
    }

    /// The same for a batch that may take so much less once unpacked.
    public BatchLimits unpackedTo(int bytesMax) {
        return new BatchLimits(batchBytesMax, bytesMax, keysRequired, imported);
    }
}
