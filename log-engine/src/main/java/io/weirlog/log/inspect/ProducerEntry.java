package io.weirlog.log.inspect;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// One producer's state in a snapshot.
///
/// @param lastBatch empty if the producer's epoch has only a marker yet
/// @param timestampMillis the timestamp of its last batch or marker
/// @param coordinatorEpoch the coordinator epoch of its last marker
/// @param transactionStart the first offset of its open transaction
public record ProducerEntry(
        long producerId,
        short epoch,
        Optional<LastBatch> lastBatch,
        long timestampMillis,
        OptionalInt coordinatorEpoch,
        OptionalLong transactionStart) {
    /// The end of a producer's newest batch.
    public record LastBatch(int lastSequence, long lastOffset) {}

    /// Reads the entry at the buffer's position and advances past it. The file stores absent values as -1.
    static ProducerEntry next(ByteBuffer snapshot) {
        var producerId = snapshot.getLong();
        var epoch = snapshot.getShort();
        var lastBatch = new LastBatch(snapshot.getInt(), snapshot.getLong());
        snapshot.getInt(); // Skips the batch's last offset delta.
        var timestampMillis = snapshot.getLong();
        var coordinatorEpoch = snapshot.getInt();
        var transactionStart = snapshot.getLong();
        return new ProducerEntry(
                producerId,
                epoch,
                Optional.of(lastBatch).filter(batch -> batch.lastOffset() >= 0),
                timestampMillis,
                coordinatorEpoch < 0 ? OptionalInt.empty() : OptionalInt.of(coordinatorEpoch),
                transactionStart < 0 ? OptionalLong.empty() : OptionalLong.of(transactionStart));
    }
}
