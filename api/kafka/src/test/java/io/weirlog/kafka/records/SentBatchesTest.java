package io.weirlog.kafka.records;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.LogSlice;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SentBatchesTest {
    private final HeapAccount account = new HeapAccount(128 << 20, 100, Runnable::run);

    /// Reads from offset 1 in a batch of which compaction has left only offset 0.
    private boolean hasRecordsAfterTheFirst() throws Exception {
        var builder = new RecordBatchBuilder(Compression.ZSTD, 128);
        builder.append(1, null, new byte[6 << 20], List.of());
        builder.append(1, null, new byte[1], List.of());
        var batch = RecordBatch.of(builder.build());
        var records = RecordReader.open(batch, 8 << 20);
        var rewriter = new BatchRewriter();
        rewriter.start(batch, OptionalLong.empty());
        assertTrue(records.next());
        rewriter.keep(records);
        var sent =
                SentBatches.of(LogSlice.ofCopy(rewriter.finish(batch), Offset.ZERO, new Offset(2)), 1, account.work());
        sent.close();
        return sent.hasRecords();
    }

    @Test
    void aFullNodeSendsALargeBatchWithoutLookingForItsLastRecord() throws Exception {
        assertFalse(hasRecordsAfterTheFirst());
        account.heap().charge(Holder.GROUPS, account.heap().room());
        assertTrue(hasRecordsAfterTheFirst());
    }
}
