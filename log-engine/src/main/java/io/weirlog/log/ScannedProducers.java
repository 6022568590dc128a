package io.weirlog.log;

import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Follows the scan of an unclean start: takes each good batch into the table, and makes the transaction indexes of
/// the scanned segments anew, and their snapshots. A log that is never synced is scanned from the same place again
/// after the next crash; what retention has deleted by then only the snapshots know.
final class ScannedProducers {
    private final LogContext context;
    private final ProducerTable table;
    private final ProducerSnapshots snapshots;
    private final TransactionChecksums checksums;
    private final List<TransactionIndex> indexes = new ArrayList<>();
    private long segmentBase;
    private boolean isEmptyAtSegmentBase = true;

    /// @param table that of the offset at which the scan begins
    /// @param snapshots none of them of a later offset; get those of the scanned segments
    ScannedProducers(
            LogContext context, ProducerTable table, ProducerSnapshots snapshots, TransactionChecksums checksums) {
        this.context = context;
        this.table = table;
        this.snapshots = snapshots;
        this.checksums = checksums;
    }

    /// Says that the batches of the segment at this offset follow.
    void beginSegment(long baseOffset) throws IOException {
        segmentBase = baseOffset;
        isEmptyAtSegmentBase = table.isEmpty();
        if (!isEmptyAtSegmentBase) {
            snapshots.write(baseOffset, table);
        }
        indexes.add(TransactionIndex.create(context, baseOffset));
    }

    void take(RecordBatch batch) throws IOException {
        var aborted = table.take(batch);
        table.forgetSurplus();
        if (aborted.isPresent()) {
            indexes.getLast().append(aborted.get());
            checksums.add(segmentBase, List.of(aborted.get()));
        }
    }

    /// Makes durable what was written: what is scanned now need not be scanned next time.
    ProducerTable finish() throws IOException {
        for (var index : indexes) {
            index.sync();
        }
        context.storage().syncDirectory(context.directory());
        if (isEmptyAtSegmentBase) {
            snapshots.write(segmentBase, new ProducerTable());
        }
        return table;
    }

    void close() throws IOException {
        for (var index : indexes) {
            index.close();
        }
    }
}
