package io.weirlog.log;

import io.weirlog.memory.WorkMemory;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/// Removes the records before an offset from batches. Headers and markers stay, as after a compaction, so the log's
/// epochs, producers and transactions do not change.
final class ErasedBatches {
    /// The batches were accepted under the topic's limit, which may have been higher than today's.
    private static final int DECOMPRESSED_BYTES_MAX = Integer.MAX_VALUE - 8;

    private final BatchRewriter rewriter = new BatchRewriter();
    private final long end;
    private final LeasedUnpacking unpacking;

    ErasedBatches(long end, WorkMemory work) {
        this.unpacking = new LeasedUnpacking(work, DECOMPRESSED_BYTES_MAX);
        this.end = end;
    }

    /// Whether the cursor's remaining batches have a record before the offset.
    static boolean hasRecordsBefore(HeaderCursor cursor, long end, WorkMemory work) throws IOException {
        for (var at = 0L; at < end && cursor.next(); at = cursor.header().nextOffset()) {
            if (mayHaveRecordsBefore(cursor.header(), end)) {
                if (cursor.header().nextOffset() <= end) {
                    return true;
                }
                try {
                    return new LeasedUnpacking(work, DECOMPRESSED_BYTES_MAX).read(cursor.header(), bytesMax -> {
                        var records = RecordReader.open(cursor.readBatch(), bytesMax);
                        return records.next() && records.offset() < end;
                    });
                } catch (MalformedBatchException e) {
                    throw cursor.corrupt(e);
                }
            }
        }
        return false;
    }

    private static boolean mayHaveRecordsBefore(RecordBatch header, long end) {
        return header.baseOffset() < end && header.recordCount() != 0 && !header.isControl();
    }

    /// Validates the cursor's batch, and returns its replacement. That is valid until the next call.
    ByteBuffer of(HeaderCursor cursor) throws IOException {
        var batch = cursor.readBatch();
        if (!mayHaveRecordsBefore(batch, end)) {
            return batch.slice();
        }
        if (batch.nextOffset() <= end) {
            return rewriter.empty(batch);
        }
        try {
            return unpacking.rewrite(batch, bytesMax -> rest(batch, RecordReader.open(batch, bytesMax)));
        } catch (MalformedBatchException e) {
            throw cursor.corrupt(e);
        }
    }

    private ByteBuffer rest(RecordBatch batch, RecordReader records) throws MalformedBatchException {
        var keepsAny = false;
        rewriter.start(batch, OptionalLong.empty());
        while (records.next()) {
            if (records.offset() >= end) {
                rewriter.keep(records);
                keepsAny = true;
            }
        }
        return keepsAny ? rewriter.finish(batch) : rewriter.empty(batch);
    }
}
