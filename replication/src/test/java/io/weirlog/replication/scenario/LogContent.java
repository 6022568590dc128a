package io.weirlog.replication.scenario;

import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Reads the records of logs.
public final class LogContent {
    private LogContent() {}

    /// A record: in which epoch, and which.
    record Entry(int epoch, long value) {}

    interface Visitor {
        void visit(long offset, Entry entry);
    }

    public static void forEachBatch(PartitionLog log, long from, long upTo, Consumer<RecordBatch> visitor)
            throws IOException {
        var at = from;
        while (at < upTo) {
            if (!(log.read(new Offset(at), 1 << 20, new Offset(upTo)) instanceof ReadResult.Slice(var slice))) {
                return;
            }
            ByteBuffer bytes;
            try (slice) {
                bytes = ByteBuffer.allocate(slice.length());
                slice.copyTo(bytes);
                at = slice.nextOffset().value();
            }
            bytes.flip();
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

    /// The records of batches have their numbers from the batch's first timestamp on.
    static void forEach(PartitionLog log, long from, long upTo, Visitor visitor) throws IOException {
        forEachBatch(log, from, upTo, batch -> {
            for (var i = 0; i < batch.recordCount(); i++) {
                var offset = batch.baseOffset() + i;
                if (offset >= from && offset < upTo) {
                    visitor.visit(offset, new Entry(batch.leaderEpoch(), batch.baseTimestamp() + i));
                }
            }
        });
    }
}
