package io.weirlog.kafka.migrate;

import io.weirlog.log.ContiguousBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/// Turns fetched batches into a log without holes. It leaves out transaction markers and aborted records.
final class CommittedBatches {
    private CommittedBatches() {}

    /// @param from the offset that was asked for: the first batch may begin before it
    /// @param fetched batches up to the last stable offset
    /// @param aborted all aborted transactions that have records in `fetched`
    /// @return contiguous batches that start at `from`; empty only if nothing was fetched
    static List<ByteBuffer> of(
            long from, Iterable<? extends MutableRecordBatch> fetched, List<AbortedTransaction> aborted)
            throws IOException, MalformedBatchException {
        var batches = new ArrayList<ByteBuffer>();
        var made = new ContiguousBatches(from, batches::add);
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
                var converted = BatchConversion.convert(batch, from);
                if (converted.isPresent()) {
                    made.add(RecordBatch.of(converted.get()), from);
                }
            }
            fetchedEnd = batch.nextOffset();
        }
        made.finish(fetchedEnd);
        return batches;
    }

    private static boolean isAbort(MutableRecordBatch marker) {
        var records = marker.iterator();
        return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
    }
}
