package io.weirlog.mirror.role;

import io.weirlog.record.CopiedMarker;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the markers that a promotion must append to one partition. Pure.
///
/// Each marker aborts a *run*: all of a producer's transactions from an offset on. Kafka's clients end an aborted range
/// at the producer's next abort marker, so each of those begins a new run.
final class AbortedRuns {
    private final long checkpointEnd;

    /// The first offset of each producer's current transaction.
    private final Map<Long, Long> begun = new HashMap<>();

    private final Set<Long> producersInRun = new HashSet<>();
    private final SortedMap<Long, Long> runs = new TreeMap<>();
    private final Set<Long> written = new HashSet<>();

    /// @param checkpointEnd the checkpoint includes exactly the transactions whose markers lie before this offset
    AbortedRuns(long checkpointEnd) {
        this.checkpointEnd = checkpointEnd;
    }

    void take(RecordBatch batch) {
        if (!CopiedMarker.isCopied(batch) || batch.recordCount() == 0) {
            return;
        }
        if (!batch.isControl()) {
            begun.putIfAbsent(batch.producerId(), batch.baseOffset());
        }
        CopiedMarker.in(batch).ifPresent(marker -> {
            var first = begun.remove(marker.producerId());
            // An interrupted promotion may have ended an open transaction with the marker of an earlier run.
            boolean isLate =
                    marker.outcome() == Outcome.COMMIT || marker.firstOffset().isPresent();
            if (first != null && isLate && batch.baseOffset() >= checkpointEnd) {
                add(marker.producerId(), first);
            }
            if (marker.outcome() == Outcome.ABORT) {
                producersInRun.remove(marker.producerId());
            }
            marker.firstOffset().ifPresent(written::add);
        });
    }

    private void add(long producerId, long firstOffset) {
        if (producersInRun.add(producerId)) {
            runs.put(firstOffset, producerId);
        }
    }

    /// Whether a later batch can still change the result, if it has no records.
    boolean awaitsMarker() {
        return !begun.isEmpty() || !runs.isEmpty();
    }

    /// Returns the producer of each run that lacks its marker, by the run's first offset.
    ///
    /// @param open the first offset of each open transaction, by its producer
    SortedMap<Long, Long> finish(Map<Long, Long> open) {
        runs.keySet().removeAll(written);
        open.forEach(this::add);
        return runs;
    }
}
