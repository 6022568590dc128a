package io.weirlog.mirror.copy;

import io.weirlog.log.ContiguousBatches;
import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.site.Site;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.partition.AbortedBatches;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Decides in which form a lane imports the source's transactions (ADR 181). Not thread-safe.
///
/// | Batch | Before the settled offset | From there on |
/// |---|---|---|
/// | known to be aborted | left out | left out |
/// | other records | without their transaction | in their transaction, so that a promotion can abort it |
/// | a marker | only if the copy has its transaction open | always |
public final class LaneTransactions {
    private final LongSupplier settled;

    /// The first offset of each transaction that the copy has open, by its producer.
    private final Map<Long, Long> open;

    /// Those of which the source has none of the copied records left. It may have removed their markers too, so the
    /// next free offsets abort them.
    private final NavigableSet<Long> vanished = new TreeSet<>();

    /// @param settled no promotion will abort a transaction that begins before this offset
    public LaneTransactions(LongSupplier settled, Map<Long, Long> open) {
        this.settled = settled;
        this.open = new HashMap<>(open);
    }

    /// Returns those of a lane that copies only committed records.
    public static LaneTransactions none() {
        return new LaneTransactions(() -> Long.MAX_VALUE, Map.of());
    }

    /// Finds the transactions that the copy has open. It blocks.
    ///
    /// @param end the copy's, or 0 if it cannot have any
    public static LaneTransactions resume(Site source, Site target, Lane lane, long end, LongSupplier settled) {
        var open = end == 0
                ? Map.<Long, Long>of()
                : new RemoteLog(target, lane.target(), lane.partition())
                        .transactions()
                        .getOpenTransactionsMap();
        var resumed = new LaneTransactions(settled, open);
        if (!open.isEmpty() && lane.source().wasCompacted()) {
            resumed.vanished.addAll(open.keySet());
            new RemoteLog(source, lane.source(), lane.partition()).scan(Collections.min(open.values()), end, batch -> {
                if (batch.recordCount() > 0 && batch.nextOffset() > open.getOrDefault(batch.producerId(), end)) {
                    resumed.vanished.remove(batch.producerId());
                }
                return !resumed.vanished.isEmpty();
            });
        }
        return resumed;
    }

    /// Whether the lane must read open transactions too, from this offset on.
    boolean isUnsettled(long offset) {
        return offset >= settled.getAsLong();
    }

    /// Returns the first offset that the copy loses with a gap, because it then aborts its open transactions.
    long firstLostWith(long gapStart) {
        return open.values().stream().reduce(gapStart, Math::min);
    }

    /// Notes that the source has deleted all records so far.
    void missGap() {
        vanished.addAll(open.keySet());
    }

    /// @param start the copy has the offsets before it
    /// @param aborted present if the batch was read as committed
    void add(RecordBatch batch, long start, Optional<AbortedBatches> aborted, ContiguousBatches copy)
            throws IOException, MalformedBatchException {
        long producerId = batch.producerId();
        long offset = batch.baseOffset();
        boolean isFinal = aborted.isPresent() && !isUnsettled(offset);
        boolean isAborted = aborted.filter(known -> known.has(batch)).isPresent();
        abortVanished(offset, copy);
        if (batch.isControl()) {
            var marker = TransactionMarker.decode(batch);
            if (marker.isPresent() && offset >= start && (open.containsKey(producerId) || !isFinal)) {
                var reach =
                        CopiedMarker.in(batch).map(CopiedMarker::firstOffset).orElseGet(OptionalLong::empty);
                var outcome = isAborted ? Outcome.ABORT : marker.get().outcome();
                end(
                        new CopiedMarker(producerId, outcome, settled.getAsLong(), reach),
                        offset,
                        batch.maxTimestamp(),
                        copy);
            }
        } else if (!isAborted && batch.recordCount() > 0) {
            boolean staysInTransaction = batch.isTransactional() && !isFinal;
            copy.add(batch, start, staysInTransaction ? OptionalLong.of(producerId) : OptionalLong.empty());
            if (staysInTransaction) {
                open.putIfAbsent(producerId, offset);
                vanished.remove(producerId);
            }
        }
    }

    /// Uses the free offsets before `end`.
    void abortVanished(long end, ContiguousBatches copy) {
        while (!vanished.isEmpty() && copy.end() < end) {
            var marker = new CopiedMarker(vanished.first(), Outcome.ABORT, settled.getAsLong(), OptionalLong.empty());
            end(marker, copy.end(), BatchFormat.NO_TIMESTAMP, copy);
        }
    }

    private void end(CopiedMarker marker, long offset, long timestampMillis, ContiguousBatches copy) {
        open.remove(marker.producerId());
        vanished.remove(marker.producerId());
        copy.add(marker, offset, timestampMillis);
    }
}
