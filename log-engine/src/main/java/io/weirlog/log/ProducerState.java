package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.ProducerTable.Appended;
import io.weirlog.log.ProducerTable.Entry;
import io.weirlog.log.SequenceCheckResult.Accepted;
import io.weirlog.log.SequenceCheckResult.Duplicate;
import io.weirlog.log.SequenceCheckResult.Fenced;
import io.weirlog.log.SequenceCheckResult.OldDuplicate;
import io.weirlog.log.SequenceCheckResult.OutOfOrder;
import io.weirlog.log.SequenceCheckResult.OutsideTransaction;
import io.weirlog.log.SequenceCheckResult.UnknownProducer;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One producer's state in one partition; see [ProducerTable]. Not thread-safe.
final class ProducerState {
    private static final Accepted ACCEPTED = new Accepted();
    /// No producer retries a batch that is this many records old.
    private static final int OLD_RECORDS_MAX = 1 << 30;

    private static final int PRODUCER_BYTES = 180;
    private static final int BATCH_BYTES = 48;
    static final int BYTES_MAX = PRODUCER_BYTES + ProducerTable.BATCHES_KEPT * BATCH_BYTES;

    private final ArrayDeque<Appended> batches;
    private short epoch;
    private long timestampMillis;
    private OptionalInt coordinatorEpoch;
    private OptionalLong transactionStart;

    /// When the producer was last seen writing, on the table's idle clock.
    private long seenMillis;

    /// When the producer last appended, on the table's clock of timestamps. Two bytes fit into the object's padding.
    /// They wrap after 45 days, which can only make a producer seem younger.
    private char wroteMinute;

    /// Whether the producer has appended since the last [#look].
    private boolean hasWritten = true;
    /// Whether the producer counts in its owner's share. Otherwise it is part of a cache.
    private boolean isActive;
    /// Whether all that is known of the producer comes from the log's files.
    private boolean replayed;
    /// Whether a lack of heap has taken batches of the producer's epoch.
    private boolean hasDroppedBatches;

    ProducerState(short epoch) {
        this.epoch = epoch;
        this.batches = new ArrayDeque<>(ProducerTable.BATCHES_KEPT);
        this.coordinatorEpoch = OptionalInt.empty();
        this.transactionStart = OptionalLong.empty();
    }

    /// The state of a producer as a snapshot has kept it.
    ProducerState(Entry entry) {
        this.epoch = entry.epoch();
        this.batches = new ArrayDeque<>(ProducerTable.BATCHES_KEPT);
        batches.addAll(entry.earlier());
        entry.last().ifPresent(batches::addLast);
        this.timestampMillis = entry.timestampMillis();
        this.coordinatorEpoch = entry.coordinatorEpoch();
        this.transactionStart = entry.transactionStart();
    }

    /// Creates a copy that can change independently.
    ProducerState(ProducerState other) {
        this.epoch = other.epoch;
        this.batches = new ArrayDeque<>(other.batches);
        this.timestampMillis = other.timestampMillis;
        this.coordinatorEpoch = other.coordinatorEpoch;
        this.transactionStart = other.transactionStart;
    }

    Entry entry(long producerId) {
        return new Entry(
                producerId,
                epoch,
                Optional.ofNullable(batches.peekLast()),
                timestampMillis,
                coordinatorEpoch,
                transactionStart,
                List.copyOf(batches).subList(0, Math.max(0, batches.size() - 1)));
    }

    List<Appended> batchesIn(short batchEpoch) {
        return batchEpoch == epoch ? List.copyOf(batches) : List.of();
    }

    OptionalLong transactionStart() {
        return transactionStart;
    }

    /// Whether the producer is that of another cluster. See [io.weirlog.record.CopiedMarker].
    boolean isCopied() {
        return epoch == BatchFormat.NO_PRODUCER_EPOCH;
    }

    /// @param state the state of the batch's producer; null if it is unknown or the batch has none
    static SequenceCheckResult judge(@Nullable ProducerState state, RecordBatch batch) {
        if (state != null) {
            return state.judge(batch);
        }
        // If this batch were accepted, an earlier one still in flight would look like an old duplicate.
        return batch.hasProducer() && batch.baseSequence() != 0 ? new UnknownProducer(batch.baseSequence()) : ACCEPTED;
    }

    private SequenceCheckResult judge(RecordBatch batch) {
        if (batch.producerEpoch() < epoch) {
            return new Fenced(epoch, batch.producerEpoch());
        }
        if (batch.producerEpoch() > epoch || batches.isEmpty()) {
            // An epoch that only a marker has opened so far begins at 0 as well.
            return batch.baseSequence() == 0 ? inTransaction(batch) : new OutOfOrder(0, batch.baseSequence());
        }
        var lastSequence = ProducerTable.lastSequence(batch);
        for (var known : batches) {
            if (known.baseSequence() == batch.baseSequence() && known.lastSequence() == lastSequence) {
                return new Duplicate(
                        new Offset(known.baseOffset()), new Offset(known.lastOffset()), known.timestampMillis());
            }
        }
        var expected = ProducerTable.plus(batches.getLast().lastSequence(), 1);
        if (batch.baseSequence() == expected) {
            return inTransaction(batch);
        }
        return isBeforeAllKnown(batch)
                ? new OldDuplicate(new Offset(batches.getFirst().baseOffset()))
                : new OutOfOrder(expected, batch.baseSequence());
    }

    /// Whether the batch precedes all remembered ones. It is then a duplicate if the epoch began at sequence 0, because
    /// sequences have no gaps. The Kafka port allows any first sequence, and does not rely on this. A sequence that
    /// may have wrapped around does not count.
    private boolean isBeforeAllKnown(RecordBatch batch) {
        var recordsBetween = batches.getFirst().baseSequence() - batch.baseSequence();
        return batch.lastOffsetDelta() < recordsBetween && recordsBetween < OLD_RECORDS_MAX;
    }

    /// A batch of a newer epoch belongs to the next transaction: the open one's marker has not arrived yet.
    private SequenceCheckResult inTransaction(RecordBatch batch) {
        return transactionStart.isEmpty() || (batch.isTransactional() && batch.producerEpoch() == epoch)
                ? ACCEPTED
                : new OutsideTransaction(new Offset(transactionStart.getAsLong()));
    }

    int nextSequence() {
        return batches.isEmpty() ? 0 : ProducerTable.plus(batches.getLast().lastSequence(), 1);
    }

    /// Whether a transaction is open that the producer has begun in this epoch.
    boolean isOpenIn(short batchEpoch) {
        return transactionStart.isPresent() && batchEpoch == epoch;
    }

    /// Returns the reason to skip a marker, or empty if it must be written. See [MarkerResult].
    ///
    /// @param epochRises see [ProducerAdmission#judge(TransactionMarker, boolean)]
    Optional<MarkerResult> judge(TransactionMarker marker, boolean epochRises) {
        var last = coordinatorEpoch;
        if (last.isPresent() && marker.coordinatorEpoch() < last.getAsInt()) {
            return Optional.of(new MarkerResult.CoordinatorFenced(last.getAsInt()));
        }
        if (marker.producerEpoch() > epoch) {
            return Optional.empty();
        }
        if (marker.producerEpoch() < epoch) {
            return Optional.of(new MarkerResult.Late(epoch));
        }
        if (!epochRises) {
            return last.isPresent() && marker.coordinatorEpoch() == last.getAsInt()
                    ? Optional.of(new MarkerResult.AlreadyWritten())
                    : Optional.empty();
        }
        return Optional.of(
                transactionStart.isEmpty() ? new MarkerResult.AlreadyWritten() : new MarkerResult.Late(epoch));
    }

    /// Applies a data batch.
    ///
    /// @return whether it begins a transaction
    boolean appended(RecordBatch batch, long baseOffset) {
        enter(batch);
        if (batch.baseSequence() != nextSequence()) {
            // Compaction has left a gap. A retry of a batch in it must count as old, not as out of order.
            batches.clear();
        } else if (batches.size() == ProducerTable.BATCHES_KEPT) {
            batches.removeFirst();
        }
        batches.addLast(Appended.of(batch, baseOffset));
        // An empty batch opens no transaction: compaction only empties batches of completed ones.
        if (batch.isTransactional() && transactionStart.isEmpty() && batch.recordCount() > 0) {
            transactionStart = OptionalLong.of(baseOffset);
            return true;
        }
        return false;
    }

    /// Applies only a batch's producer epoch and timestamp, and restarts its idle time.
    void enter(RecordBatch batch) {
        if (batch.producerEpoch() != epoch) {
            epoch = batch.producerEpoch();
            batches.clear();
            hasDroppedBatches = false;
        }
        timestampMillis = batch.maxTimestamp();
        hasWritten = true;
        replayed = false;
    }

    /// Keeps only the last batch. The retry of an earlier one is then found by a search of the log.
    void dropEarlierBatches() {
        while (batches.size() > 1) {
            batches.removeFirst();
            hasDroppedBatches = true;
        }
    }

    boolean hasDroppedBatches() {
        return hasDroppedBatches;
    }

    void wroteAt(long logClockMillis) {
        wroteMinute = (char) TimeUnit.MILLISECONDS.toMinutes(logClockMillis);
    }

    int minutesSinceWrite(long logClockMillis) {
        return (char) (TimeUnit.MILLISECONDS.toMinutes(logClockMillis) - wroteMinute);
    }

    void markReplayed() {
        replayed = true;
    }

    boolean isReplayed() {
        return replayed;
    }

    /// Estimates the heap that the producer takes in its table.
    long heapBytes() {
        return PRODUCER_BYTES + (long) BATCH_BYTES * batches.size();
    }

    /// Applies a transaction marker.
    ///
    /// @return the first offset of the transaction that it ends, if one was open
    OptionalLong ended(RecordBatch batch, int newCoordinatorEpoch) {
        enter(batch);
        coordinatorEpoch = OptionalInt.of(newCoordinatorEpoch);
        var start = transactionStart;
        transactionStart = OptionalLong.empty();
        return start;
    }

    int earlierBatches() {
        return Math.max(0, batches.size() - 1);
    }

    boolean isActive() {
        return isActive;
    }

    void setActive(boolean active) {
        isActive = active;
    }

    /// Returns a number that changes with each batch and marker of the producer, and that a snapshot keeps.
    long stamp() {
        return 31 * (31 * timestampMillis + epoch)
                + (batches.isEmpty() ? 0 : batches.getLast().lastOffset());
    }

    /// Starts the idle time if the producer has appended since the last call. All times are on the table's idle clock.
    void look(long nowMillis) {
        if (hasWritten) {
            idleSince(nowMillis);
        }
    }

    void idleSince(long millis) {
        hasWritten = false;
        seenMillis = millis;
    }

    /// Returns how long the producer has neither appended nor had an open transaction.
    long idleMillis(long nowMillis) {
        return hasWritten || transactionStart.isPresent() ? 0 : nowMillis - seenMillis;
    }
}
