package io.weirlog.replication.scenario;

import static io.weirlog.fixture.LogBatches.forEachBatch;

import io.weirlog.log.PartitionLog;
import java.io.IOException;

/// Reads the records of logs.
final class LogContent {
    private LogContent() {}

    /// A record: in which epoch, and which.
    record Entry(int epoch, long value) {}

    interface Visitor {
        void visit(long offset, Entry entry);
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
