package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;

/// Builds a batch without records, like those that compaction leaves. It only assigns its offsets to a leader epoch.
public final class EmptyBatch {
    /// The most offsets in one batch, because a segment's relative offsets must fit an i32.
    public static final int OFFSETS_MAX = 1 << 30;

    private EmptyBatch() {}

    /// Whether [#of] has built the batch. One that compaction has emptied keeps its timestamp and its producer.
    public static boolean matches(RecordBatch batch) {
        return batch.recordCount() == 0 && batch.maxTimestamp() == BatchFormat.NO_TIMESTAMP && batch.producerId() < 0;
    }

    /// @param end one past its last offset
    public static ByteBuffer of(long baseOffset, long end, LeaderEpoch epoch) {
        var builder = new RecordBatchBuilder(Compression.NONE, BatchFormat.HEADER_BYTES);
        builder.append(BatchFormat.NO_TIMESTAMP, null, new byte[0], List.of());
        var batch = new BatchRewriter().empty(RecordBatch.of(builder.build()));
        batch.putInt(BatchFormat.LAST_OFFSET_DELTA_AT, Math.toIntExact(end - baseOffset - 1));
        RecordBatch.stampCrc(batch, 0);
        RecordBatch.stampBaseOffset(batch, 0, baseOffset);
        RecordBatch.stampLeaderEpoch(batch, 0, epoch.value());
        return batch;
    }
}
