package io.weirlog.testing;

import io.weirlog.common.Offset;
import io.weirlog.log.LogSlice;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Reads the batches of a log.
public final class LogBatches {
    private LogBatches() {}

    public static ByteBuffer batchAt(PartitionLog log, long offset) throws IOException {
        try (var slice = ((ReadResult.Slice) log.read(new Offset(offset), 1, log.logEndOffset())).slice()) {
            return bytes(slice);
        }
    }

    /// Ends early at an offset that the log cannot serve.
    public static void forEachBatch(PartitionLog log, long from, long upTo, Consumer<RecordBatch> visitor)
            throws IOException {
        var at = from;
        while (at < upTo) {
            if (!(log.read(new Offset(at), 1 << 20, new Offset(upTo)) instanceof ReadResult.Slice(var slice))) {
                return;
            }
            ByteBuffer bytes;
            try (slice) {
                bytes = bytes(slice);
                at = slice.nextOffset().value();
            }
            if (!bytes.hasRemaining()) {
                return;
            }
            while (bytes.hasRemaining()) {
                var batch = RecordBatch.of(bytes);
                visitor.accept(batch);
                bytes.position(bytes.position() + batch.sizeBytes());
            }
        }
    }

    private static ByteBuffer bytes(LogSlice slice) throws IOException {
        var bytes = ByteBuffer.allocate(slice.length());
        slice.copyTo(bytes);
        return bytes.flip();
    }
}
