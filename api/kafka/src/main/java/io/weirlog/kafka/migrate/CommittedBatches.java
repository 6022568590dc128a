package io.weirlog.kafka.migrate;

import io.weirlog.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/// Turns fetched batches into a log without holes. It leaves out transaction markers and aborted records. Their offsets
/// go to the batch before them, as do those that compaction has freed.
///
/// ```
/// fetched   │ 3 to 7 │ aborted: 8 to 9 │ marker: 10 │ 12 to 15 │ marker: 16 │
/// made      │ 3 to 11                               │ 12 to 16              │
/// ```
final class CommittedBatches {
    private final List<ByteBuffer> batches = new ArrayList<>();
    /// The end offset of the last batch, or initially the offset at which the first must begin.
    private long end;

    private CommittedBatches(long from) {
        this.end = from;
    }

    /// @param from the offset that was asked for: the first batch may begin before it
    /// @param fetched batches up to the last stable offset
    /// @param aborted all aborted transactions that have records in `fetched`
    /// @return contiguous batches that start at `from`; empty only if nothing was fetched
    static List<ByteBuffer> of(
            long from, Iterable<? extends MutableRecordBatch> fetched, List<AbortedTransaction> aborted) {
        var made = new CommittedBatches(from);
        var ahead = new ArrayDeque<>(aborted.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList());
        var abortedProducers = new HashSet<Long>();
        var fetchedEnd = from;
        for (var batch : fetched) {
            while (!ahead.isEmpty() && ahead.getFirst().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(ahead.removeFirst().producerId());
            }
            if (batch.isControlBatch()) {
                if (isAbort(batch)) {
                    abortedProducers.remove(batch.producerId());
                }
            } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
                BatchConversion.convert(batch, from).ifPresent(made::add);
            }
            fetchedEnd = batch.nextOffset();
        }
        made.closeTo(fetchedEnd);
        return made.batches;
    }

    private static boolean isAbort(MutableRecordBatch marker) {
        var records = marker.iterator();
        return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
    }

    private void add(ByteBuffer batch) {
        closeTo(RecordBatch.of(batch).baseOffset());
        batches.add(batch);
        end = RecordBatch.of(batch).nextOffset();
    }

    /// Fills the gap before `offset` by extending the last batch, and adds empty batches for any remainder.
    private void closeTo(long offset) {
        if (end < offset && !batches.isEmpty()) {
            BatchConversion.extend(batches.getLast(), offset);
            end = RecordBatch.of(batches.getLast()).nextOffset();
        }
        while (end < offset) {
            batches.add(BatchConversion.gap(end, offset));
            end = RecordBatch.of(batches.getLast()).nextOffset();
        }
    }
}
