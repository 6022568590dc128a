package io.weirlog.log;

import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/// What a partition knows of its idempotent and transactional producers (KIP-98), as far as its log says it: which
/// batch each may send next, its last five to tell a repeated one, and its open transaction. Pure; not thread-safe.
///
/// | Producer | Batch | Verdict |
/// |---|---|---|
/// | unknown, or forgotten | with sequence 0 | accepted |
/// | unknown, or forgotten | any other | unknown producer; the leader may append it all the same |
/// | known | of an older epoch | fenced |
/// | known | of a newer epoch | accepted with sequence 0, else out of order |
/// | known | one of the last five again | duplicate, with the first one's offset |
/// | known | continues the last one | accepted |
/// | known | before all that are remembered | duplicate, without an offset |
/// | known | anything else | out of order |
/// | in a transaction | would be accepted, but is not transactional, or of a newer epoch | outside of the transaction |
///
/// What is in a log already is taken in from any sequence on: its beginning may have been deleted.
///
/// Sequences count records and go from 2³¹ − 1 to 0.
///
/// Whoever writes may name himself anew each time, so there are bounds: producers are forgotten once they have been
/// idle for long, and of too many the ones that have been idle longest.
public final class ProducerTable {
    /// As many as a producer may have in flight.
    static final int BATCHES_KEPT = 5;
    /// Several MB of memory, and 1.4 MB for each snapshot.
    static final int PRODUCERS_MAX = 10_000;
    /// How many with an open transaction are passed over for one that may be forgotten.
    private static final int PASSED_OVER_MAX = 16;
    /// By how much the clock is believed to have advanced between two looks at who is idle.
    static final long CLOCK_STEP_MILLIS_MAX = RetentionClock.STEP_MILLIS_MAX;

    private final int producersMax;
    /// Whoever has appended last is the last one.
    private final LinkedHashMap<Long, ProducerState> producers = new LinkedHashMap<>();
    /// Open transactions by their first offset, which no two share.
    private final TreeMap<Long, Long> openTransactions = new TreeMap<>();

    private OptionalLong firstOpen = OptionalLong.empty();

    private OptionalLong lastLookMillis = OptionalLong.empty();
    private long idleClockMillis;

    /// A batch that a producer has in the log.
    public record Appended(int baseSequence, int lastSequence, long baseOffset, long lastOffset, long timestampMillis) {
        static Appended of(RecordBatch batch, long baseOffset) {
            return new Appended(
                    batch.baseSequence(),
                    ProducerTable.lastSequence(batch),
                    baseOffset,
                    baseOffset + batch.lastOffsetDelta(),
                    batch.maxTimestamp());
        }
    }

    /// The state of one producer.
    ///
    /// @param last empty if the producer's epoch has only a marker yet
    /// @param timestampMillis of its last batch or marker
    /// @param coordinatorEpoch of its last marker
    /// @param transactionStart the first offset of its open transaction
    /// @param earlier up to four batches before the last one, the oldest first
    public record Entry(
            long producerId,
            short epoch,
            Optional<Appended> last,
            long timestampMillis,
            OptionalInt coordinatorEpoch,
            OptionalLong transactionStart,
            List<Appended> earlier) {
        public Entry {
            earlier = List.copyOf(earlier);
        }

        /// The part that a [ProducerSnapshot] holds.
        public Entry(
                long producerId,
                short epoch,
                Optional<Appended> last,
                long timestampMillis,
                OptionalInt coordinatorEpoch,
                OptionalLong transactionStart) {
            this(producerId, epoch, last, timestampMillis, coordinatorEpoch, transactionStart, List.of());
        }

        public Entry withEarlier(List<Appended> batches) {
            return new Entry(producerId, epoch, last, timestampMillis, coordinatorEpoch, transactionStart, batches);
        }

        public Entry withoutTransaction() {
            return new Entry(producerId, epoch, last, timestampMillis, coordinatorEpoch, OptionalLong.empty(), earlier);
        }
    }

    public ProducerTable() {
        this(PRODUCERS_MAX);
    }

    ProducerTable(int producersMax) {
        this.producersMax = producersMax;
    }

    /// The table as a snapshot has kept it.
    public static ProducerTable of(List<Entry> entries) {
        var table = new ProducerTable();
        entries.stream()
                .sorted(Comparator.comparingLong(
                        entry -> entry.last().map(Appended::lastOffset).orElse(Long.MAX_VALUE)))
                .forEach(table::restore);
        table.findFirstOpen();
        return table;
    }

    private void restore(Entry entry) {
        producers.put(entry.producerId(), new ProducerState(entry));
        entry.transactionStart().ifPresent(start -> openTransactions.put(start, entry.producerId()));
    }

    /// Judges the batches of one append, each as if those before it that were accepted were in the log.
    ///
    /// @param endOffset where the first of them would go
    ProducerAdmission admission(long endOffset) {
        return new ProducerAdmission(producers, endOffset, openTransactions.size() < producersMax);
    }

    /// What to do with a batch that would be the next in the log (P1).
    SequenceCheckResult check(RecordBatch batch) {
        var producer = batch.hasProducer() ? producers.get(batch.producerId()) : null;
        return ProducerState.judge(producer, batch);
    }

    /// Takes in a batch that is in the log now, wherever it came from. Batches without a producer change nothing.
    ///
    /// @param batch with its offsets; of control batches the records are read as well
    /// @return the transaction that it aborts, if it does; a repeated marker ends nothing
    public Optional<AbortedTransaction> take(RecordBatch batch) {
        if (!batch.hasProducer()) {
            return Optional.empty();
        }
        var id = batch.producerId();
        var producer = producers.get(id);
        if (producer == null) {
            producer = new ProducerState(batch.producerEpoch());
        }
        producers.putLast(id, producer);
        if (batch.isControl()) {
            return takeControl(producer, batch);
        }
        if (producer.appended(batch, batch.baseOffset())) {
            openTransactions.put(batch.baseOffset(), id);
            findFirstOpen();
        }
        return Optional.empty();
    }

    /// Whether [#take] would begin a transaction with this batch.
    boolean opensTransaction(RecordBatch batch) {
        var producer = producers.get(batch.producerId());
        return batch.isTransactional()
                && !batch.isControl()
                && (producer == null || producer.transactionStart().isEmpty());
    }

    /// Whether a batch ends a transaction so that [#take] gives an aborted one.
    boolean aborts(RecordBatch batch) {
        var producer = batch.isControl() ? producers.get(batch.producerId()) : null;
        return producer != null
                && producer.transactionStart().isPresent()
                && markerIn(batch)
                        .filter(marker -> marker.outcome() == TransactionMarker.Outcome.ABORT)
                        .isPresent();
    }

    private Optional<AbortedTransaction> takeControl(ProducerState producer, RecordBatch batch) {
        var marker = markerIn(batch);
        if (marker.isEmpty()) {
            producer.enter(batch);
            return Optional.empty();
        }
        var start = producer.ended(batch, marker.get().coordinatorEpoch());
        if (start.isEmpty()) {
            return Optional.empty();
        }
        openTransactions.remove(start.getAsLong());
        findFirstOpen();
        return switch (marker.get().outcome()) {
            case COMMIT -> Optional.empty();
            case ABORT ->
                Optional.of(new AbortedTransaction(
                        batch.producerId(),
                        start.getAsLong(),
                        batch.lastOffset(),
                        firstOpen.orElse(batch.nextOffset())));
        };
    }

    /// Whoever lets a batch into a log has checked that a marker can be read; another kind of control batch, and one
    /// that cannot be read, still tells the producer's epoch.
    private static Optional<TransactionMarker> markerIn(RecordBatch batch) {
        try {
            return TransactionMarker.decode(batch);
        } catch (MalformedBatchException e) {
            return Optional.empty();
        }
    }

    private void findFirstOpen() {
        var first = openTransactions.isEmpty() ? OptionalLong.empty() : OptionalLong.of(openTransactions.firstKey());
        if (!first.equals(firstOpen)) {
            firstOpen = first;
        }
    }

    /// Where the first open transaction begins: nothing from there on is decided (P3).
    public OptionalLong firstOpenTransaction() {
        return firstOpen;
    }

    /// Forgets producers that have appended nothing for that long and have no transaction open. The time between
    /// two calls counts, at most an hour of it, and not what records say: so neither a clock that jumps nor a
    /// producer of old records makes a batch that is sent again look new.
    void forgetIdle(long nowMillis, long idleMillisMax) {
        var step = lastLookMillis.isEmpty() ? 0 : nowMillis - lastLookMillis.getAsLong();
        lastLookMillis = OptionalLong.of(nowMillis);
        idleClockMillis += Math.clamp(step, 0, CLOCK_STEP_MILLIS_MAX);
        producers.values().removeIf(producer -> producer.isIdle(idleClockMillis, idleMillisMax));
    }

    /// Forgets those that have been idle longest if there are too many. Between appends only: batches that were
    /// judged count on what they were judged by.
    void forgetSurplus() {
        int passedOver = 0;
        while (producers.size() > producersMax && passedOver < PASSED_OVER_MAX) {
            var longestIdle = producers.pollFirstEntry();
            if (longestIdle.getValue().transactionStart().isPresent()) {
                producers.putLast(longestIdle.getKey(), longestIdle.getValue());
                passedOver++;
            }
        }
    }

    boolean isEmpty() {
        return producers.isEmpty();
    }

    public int size() {
        return producers.size();
    }

    /// By producer id.
    public List<Entry> entries() {
        return producers.entrySet().stream()
                .map(entry -> entry.getValue().entry(entry.getKey()))
                .sorted(Comparator.comparingLong(Entry::producerId))
                .toList();
    }

    static int lastSequence(RecordBatch batch) {
        return plus(batch.baseSequence(), batch.lastOffsetDelta());
    }

    static int plus(int sequence, int records) {
        return (sequence + records) & Integer.MAX_VALUE;
    }
}
