package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the archived transactions whose markers are lost. A restore or an unclean election continues a log at the
/// archive's end, which may lie before a marker. Only the objects' footers then know the outcome. In a log, such a
/// transaction would stay open for ever, or take the outcome of its producer's next one (P3).
final class LostMarkers {
    private final Map<Long, Run> open = new TreeMap<>();

    /// The offset ranges of transactions whose marker is lost, by producer id.
    private final Map<Long, List<OffsetRange>> lost = new TreeMap<>();

    /// The batches of one producer since its last marker.
    private record Run(OffsetRange offsets, Optional<AbortedTransaction> abort) {}

    /// Processes the next batch of a segment.
    ///
    /// @param abort the aborted transaction to which the archive assigns it
    void take(RecordBatch batch, Optional<AbortedTransaction> abort) throws MalformedBatchException {
        var id = batch.producerId();
        var run = open.get(id);
        if (batch.isControl()) {
            var marker = TransactionMarker.decode(batch);
            if (run != null && marker.isPresent()) {
                end(
                        id,
                        run.abort()
                                .map(aborted -> aborted.lastOffset() == batch.lastOffset() && !commits(marker.get()))
                                .orElse(commits(marker.get())));
            }
        } else if (batch.isTransactional() && batch.recordCount() > 0) {
            if (run != null && !run.abort().equals(abort)) {
                end(id, false);
            }
            open.merge(
                    id,
                    new Run(OffsetRange.of(batch.baseOffset(), batch.nextOffset()), abort),
                    (first, next) -> new Run(first.offsets().span(next.offsets()), abort));
        }
    }

    static Optional<AbortedTransaction> abortOf(RecordBatch batch, List<AbortedTransaction> aborted) {
        return aborted.stream()
                .filter(one -> one.producerId() == batch.producerId()
                        && one.firstOffset() <= batch.baseOffset()
                        && batch.baseOffset() <= one.lastOffset())
                .findFirst();
    }

    private static boolean commits(TransactionMarker marker) {
        return marker.outcome() == TransactionMarker.Outcome.COMMIT;
    }

    private void end(long producerId, boolean hasMarker) {
        var run = Objects.requireNonNull(open.remove(producerId));
        if (!hasMarker) {
            lost.computeIfAbsent(producerId, _ -> new ArrayList<>()).add(run.offsets());
        }
    }

    /// Ends the aborted transactions that are open at the segment's end.
    ///
    /// @param indexed those that the rest of the log lists there
    void endAborted(List<AbortedTransaction> indexed) {
        new TreeMap<>(open).forEach((id, run) -> {
            if (run.abort().isPresent()) {
                end(
                        id,
                        indexed.stream()
                                .anyMatch(one -> one.producerId() == id
                                        && one.firstOffset()
                                                <= run.offsets().from().value()));
            }
        });
    }

    boolean hasOpen() {
        return !open.isEmpty();
    }

    /// Looks for the markers of the open transactions in a later segment of the log.
    void search(LogView view, int index) throws IOException, MalformedBatchException {
        var segment = view.segment(index);
        if (!segment.retain()) {
            throw new IOException("the log has changed");
        }
        try (var headers = new HeaderCursor(segment, 0, view.endPosition(index), view.endOffset(index))) {
            while (hasOpen() && headers.next()) {
                if (headers.header().isControl()) {
                    take(headers.readBatch(), Optional.empty());
                }
            }
        } finally {
            segment.release();
        }
    }

    /// Ends the search, and returns whether any marker is lost.
    boolean finish() {
        List.copyOf(open.keySet()).forEach(id -> end(id, false));
        return !lost.isEmpty();
    }

    /// Returns a batch in a form that needs no lost marker: empty if it was aborted, otherwise without its producer.
    ByteBuffer resolved(RecordBatch batch, boolean isAborted) {
        var offset = new Offset(batch.baseOffset());
        if (batch.isControl()
                || !batch.isTransactional()
                || lost.getOrDefault(batch.producerId(), List.of()).stream().noneMatch(run -> run.contains(offset))) {
            return batch.slice();
        }
        if (isAborted) {
            return EmptyBatch.of(batch.baseOffset(), batch.nextOffset(), new LeaderEpoch(batch.leaderEpoch()));
        }
        var copy = ByteBuffer.allocate(batch.sizeBytes()).put(batch.slice()).flip();
        copy.putShort(BatchFormat.ATTRIBUTES_AT, (short)
                (copy.getShort(BatchFormat.ATTRIBUTES_AT) & ~BatchFormat.TRANSACTIONAL_BIT));
        RecordBatch.stampProducer(
                copy, 0, BatchFormat.NO_PRODUCER_ID, BatchFormat.NO_PRODUCER_EPOCH, BatchFormat.NO_SEQUENCE);
        RecordBatch.stampCrc(copy, 0);
        return copy;
    }
}
