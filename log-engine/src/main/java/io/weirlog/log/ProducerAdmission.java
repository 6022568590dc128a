package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks the batches of the next append against the producer state. Each is checked as if the accepted ones before it
/// were already in the log, so the second of two equal batches is a duplicate. The log's own state changes only with
/// the append, and no other append may come in between. Owner thread only.
public final class ProducerAdmission {
    private final Map<Long, ProducerState> known;
    /// The tentative state of each producer with a batch in this append. Allocated on first use.
    private @Nullable Map<Long, ProducerState> ahead;

    private final boolean roomForTransactions;
    private long endOffset;
    private int activated;

    /// @param roomForTransactions see [#hasRoomForTransactions]
    ProducerAdmission(Map<Long, ProducerState> known, long endOffset, boolean roomForTransactions) {
        this.known = known;
        this.endOffset = endOffset;
        this.roomForTransactions = roomForTransactions;
    }

    /// Returns the offset that the next accepted batch gets.
    public Offset endOffset() {
        return new Offset(endOffset);
    }

    /// Checks one valid batch as the next after those taken. It changes no state.
    public SequenceCheckResult look(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        var state = header.hasProducer() ? stateOf(header.producerId()) : null;
        return ProducerState.judge(state, header);
    }

    /// Records that a batch which [#look] has just accepted will be appended.
    public void take(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        if (header.hasProducer() && !CopiedMarker.isCopied(header)) {
            stateAhead(header).appended(header, endOffset);
        }
        endOffset += header.lastOffsetDelta() + 1L;
    }

    /// The sequence that the producer's next batch must begin with.
    public int nextSequence(long producerId) {
        var state = stateOf(producerId);
        return state == null ? 0 : state.nextSequence();
    }

    /// The remembered batches of a batch's producer and epoch, the oldest first.
    List<ProducerTable.Appended> batchesInEpochOf(RecordBatch batch) {
        var state = stateOf(batch.producerId());
        return state == null ? List.of() : state.batchesIn(batch.producerEpoch());
    }

    /// Whether the table has dropped batches of this batch's producer for lack of heap.
    boolean hasDroppedBatchesOf(RecordBatch batch) {
        var state = known.get(batch.producerId());
        return state != null && state.hasDroppedBatches();
    }

    /// Whether the batch's producer has an open transaction in this partition, in the batch's epoch.
    public boolean isInOpenTransaction(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        var state = stateOf(header.producerId());
        return state != null && state.isOpenIn(header.producerEpoch());
    }

    /// Whether the producer has a transaction of this cluster open here, in whichever epoch.
    public boolean hasOpenTransaction(long producerId) {
        var state = stateOf(producerId);
        return state != null && state.transactionStart().isPresent() && !state.isCopied();
    }

    /// Whether the batch has a producer that the log does not know.
    boolean isOfNewProducer(RecordBatch batch) {
        return batch.hasProducer() && stateOf(batch.producerId()) == null;
    }

    /// Whether the batch would add to the log's active producers.
    boolean activates(RecordBatch batch) {
        if (!batch.hasProducer() || batch.isControl() || CopiedMarker.isCopied(batch)) {
            return false;
        }
        var state = known.get(batch.producerId());
        return (state == null || !state.isActive()) && (ahead == null || !ahead.containsKey(batch.producerId()));
    }

    /// The number of producers that the accepted batches make active.
    int activated() {
        return activated;
    }

    /// Whether another transaction may begin. Their number is limited because their producers are never evicted.
    public boolean hasRoomForTransactions() {
        return roomForTransactions;
    }

    /// Returns the reason to skip the next marker, or empty if it must be appended ([#take]).
    ///
    /// @param epochRises whether the producer has a newer epoch with each transaction (KIP-890); see [MarkerResult]
    public Optional<MarkerResult> judge(TransactionMarker marker, boolean epochRises) {
        var state = stateOf(marker.producerId());
        return state == null ? Optional.empty() : state.judge(marker, epochRises);
    }

    /// Records that an accepted marker will be appended.
    ///
    /// @param batch the encoded marker
    public void take(TransactionMarker marker, ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        var _ = stateAhead(header).ended(header, marker.coordinatorEpoch());
        endOffset += header.lastOffsetDelta() + 1L;
    }

    private @Nullable ProducerState stateOf(long producerId) {
        var state = ahead == null ? null : ahead.get(producerId);
        return state == null ? known.get(producerId) : state;
    }

    /// Returns the tentative state of the batch's producer, copying it from the table on first use.
    private ProducerState stateAhead(RecordBatch header) {
        var states = ahead;
        if (states == null) {
            states = new HashMap<>();
            ahead = states;
        }
        var id = header.producerId();
        var state = states.get(id);
        if (state == null) {
            var before = known.get(id);
            state = before == null ? new ProducerState(header.producerEpoch()) : new ProducerState(before);
            states.put(id, state);
            activated += before == null || !before.isActive() ? 1 : 0;
        }
        return state;
    }
}
