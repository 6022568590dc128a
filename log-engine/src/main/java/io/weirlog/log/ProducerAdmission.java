package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.SequenceCheckResult.Accepted;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Judges, before an append, the batches that are to go into it: each as if those before it that were accepted were
/// in the log already. So of two equal ones in one append the second is a duplicate. The log itself learns of them
/// only when they are appended; until then nobody else may append. By the log's owner.
public final class ProducerAdmission {
    private final Map<Long, ProducerState> known;
    /// Those of the known ones, and others, that have a batch in the append. Made when the first has.
    private @Nullable Map<Long, ProducerState> ahead;

    private final boolean roomForTransactions;
    private long endOffset;

    /// @param roomForTransactions see [#hasRoomForTransactions]
    ProducerAdmission(Map<Long, ProducerState> known, long endOffset, boolean roomForTransactions) {
        this.known = known;
        this.endOffset = endOffset;
        this.roomForTransactions = roomForTransactions;
    }

    /// Where the next batch goes if it is accepted: after all that were.
    public Offset endOffset() {
        return new Offset(endOffset);
    }

    /// What is to be done with the next batch. If it is accepted it must be appended, after all that were before.
    ///
    /// @param batch one valid batch
    public SequenceCheckResult judge(ByteBuffer batch) {
        var verdict = look(batch);
        if (verdict instanceof Accepted) {
            take(batch);
        }
        return verdict;
    }

    /// As [#judge], but nothing follows from it.
    public SequenceCheckResult look(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        var state = header.hasProducer() ? stateOf(header.producerId()) : null;
        return ProducerState.judge(state, header);
    }

    /// Says that a batch that [#look] has just accepted is to be appended.
    public void take(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        if (header.hasProducer()) {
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

    /// Whether the transaction is open here that a transactional batch belongs to: its producer has begun one in the
    /// same epoch.
    public boolean isInOpenTransaction(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        var state = stateOf(header.producerId());
        return state != null && state.isOpenIn(header.producerEpoch());
    }

    /// Whether the producer has a transaction open here, in whichever epoch.
    public boolean hasOpenTransaction(long producerId) {
        var state = stateOf(producerId);
        return state != null && state.transactionStart().isPresent();
    }

    /// Whether one more transaction may begin: producers with an open one are not forgotten, however many there are.
    public boolean hasRoomForTransactions() {
        return roomForTransactions;
    }

    /// What is to be done with a marker that would be the next in the log: it is to be appended ([#take]) if this is
    /// empty.
    ///
    /// @param epochRises whether the producer has a newer epoch with each transaction (KIP-890); see [MarkerResult]
    public Optional<MarkerResult> judge(TransactionMarker marker, boolean epochRises) {
        var state = stateOf(marker.producerId());
        return state == null ? Optional.empty() : state.judge(marker, epochRises);
    }

    /// Says that a marker that was let in is to be appended.
    ///
    /// @param batch as it is encoded
    public void take(TransactionMarker marker, ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        var _ = stateAhead(header).ended(header, marker.coordinatorEpoch());
        endOffset += header.lastOffsetDelta() + 1L;
    }

    private @Nullable ProducerState stateOf(long producerId) {
        var state = ahead == null ? null : ahead.get(producerId);
        return state == null ? known.get(producerId) : state;
    }

    /// The state of a batch's producer, to go on with.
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
        }
        return state;
    }
}
