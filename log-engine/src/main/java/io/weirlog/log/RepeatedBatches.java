package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/// Distinguishes a retry from other records under the same sequence, by reading the first batch back from the log.
///
/// Nothing is remembered for this, so the answer is the same after a restart and at a new leader.
public final class RepeatedBatches {
    /// The log's owner compares, and other partitions wait meanwhile. Packed and unpacked.
    private static final int COMPARED_BYTES_MAX = 4 << 20;

    private RepeatedBatches() {}

    /// Whether the batch at `first` certainly has other keys, values or headers than `batch`. Times and compression
    /// do not count: a broker encodes plain records anew for each attempt. Returns false if the first batch is
    /// deleted, unreadable or too large, so that a retry is never refused.
    public static boolean differ(PartitionLog log, Offset first, ByteBuffer batch) {
        try {
            if (log.holds(batch, first)
                    || !(log.read(first, 1, log.logEndOffset()) instanceof ReadResult.Slice(var slice))) {
                return false;
            }
            try (slice) {
                if (slice.isEmpty() || !slice.baseOffset().equals(first) || slice.length() > COMPARED_BYTES_MAX) {
                    return false;
                }
                var bytes = ByteBuffer.allocate(slice.length());
                slice.copyTo(bytes);
                var stored = RecordBatch.parse(bytes.flip());
                return stored.crcIsValid() && differ(stored, RecordBatch.of(batch));
            }
        } catch (IOException | MalformedBatchException unknown) {
            return false;
        }
    }

    /// Compares the records that compaction has left of the stored batch.
    private static boolean differ(RecordBatch stored, RecordBatch repeated) throws MalformedBatchException {
        var kept = RecordReader.open(stored, COMPARED_BYTES_MAX);
        var sent = RecordReader.open(repeated, COMPARED_BYTES_MAX);
        var hasKept = kept.next();
        while (hasKept && sent.next()) {
            if (sent.offsetDelta() == kept.offsetDelta()) {
                if (!Objects.equals(kept.key(), sent.key())
                        || !Objects.equals(kept.value(), sent.value())
                        || !kept.headers().equals(sent.headers())) {
                    return true;
                }
                hasKept = kept.next();
            }
        }
        return false;
    }
}
