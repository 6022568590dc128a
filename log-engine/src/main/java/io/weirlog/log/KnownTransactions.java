package io.weirlog.log;

import io.weirlog.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A log's live producers and aborted transactions at the start of a cleaning. All transactions below the clean point
/// are complete.
final class KnownTransactions implements BatchFilter.Transactions {
    private final Map<Long, ProducerTable.Entry> live = new HashMap<>();
    private final Map<Long, List<AbortedTransaction>> aborted = new HashMap<>();

    /// @param producers the producers that may still write
    /// @param abortedTransactions all aborted transactions with a record in the cleaned range
    KnownTransactions(List<ProducerTable.Entry> producers, List<AbortedTransaction> abortedTransactions) {
        producers.forEach(producer -> live.put(producer.producerId(), producer));
        abortedTransactions.forEach(
                transaction -> aborted.computeIfAbsent(transaction.producerId(), _ -> new ArrayList<>())
                        .add(transaction));
    }

    @Override
    public boolean isAborted(RecordBatch batch) {
        if (!batch.isTransactional() || batch.isControl()) {
            return false;
        }
        for (var transaction : aborted.getOrDefault(batch.producerId(), List.of())) {
            if (transaction.firstOffset() <= batch.baseOffset() && batch.baseOffset() < transaction.lastOffset()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isLastOfLiveProducer(RecordBatch batch) {
        var producer = batch.hasProducer() ? live.get(batch.producerId()) : null;
        if (producer == null) {
            return false;
        }
        return producer.last()
                .map(last -> last.lastOffset() == batch.lastOffset()
                        || producer.earlier().stream().anyMatch(earlier -> earlier.lastOffset() == batch.lastOffset()))
                // If the producer has no data batch, only its last marker preserves its epoch.
                .orElseGet(() -> batch.isControl() && batch.producerEpoch() == producer.epoch());
    }
}
