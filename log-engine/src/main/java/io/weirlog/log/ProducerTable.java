package io.weirlog.log;

import io.weirlog.memory.UserShares;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// The state of a partition's idempotent and transactional producers (KIP-98), derived from its log. It holds each
/// producer's next sequence, its last five batches to detect duplicates, and its open transaction. Pure; not
/// thread-safe.
///
/// | Producer | Batch | RepeatVerdict |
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
/// Batches that are already in a log are applied whatever their sequence, since earlier ones may have been deleted.
///
/// Sequences count records and wrap from 2³¹ − 1 to 0.
///
/// A client may use a new producer id for every write, so the table is bounded. A producer is *active* from a batch
/// until it is too idle to retry. Users share [#PRODUCERS_MAX] active producers, and the leader refuses more. So a
/// follower or a replay that keeps this many of the latest producers has all that may still retry. The other producers
/// are a cache.
public final class ProducerTable {
    /// The number of batches that a producer may have in flight.
    static final int BATCHES_KEPT = 5;
    /// A table keeps this many of its latest producers until they expire. They take several MB of memory, and 1.4 MB in
    /// each snapshot.
    static final int IDLE_PRODUCERS_MAX = 10_000;
    /// The active producers of all users together. One user alone gets 51,000.
    static final int PRODUCERS_MAX = 68_000;
    /// It takes this many more for transactions, so that other producers cannot stop Writes, dead letters and delayed
    /// jobs.
    static final int TRANSACTIONAL_RESERVE = 5_000;
    /// The room for producers that no leader refuses, such as those of markers.
    private static final int UNREFUSED_MAX = 5_000;

    private static final int OPEN_TRANSACTIONS_MAX = 10_000;
    /// A producer that is this old by the log's timestamps is history, even if it was copied a moment ago.
    private static final int HISTORY_MINUTES = 60;
    /// A search for history visits all producers, so the log's clock must advance this much before the next.
    private static final long HISTORY_SEARCH_MILLIS = 10 * 60_000;
    /// Producers expire in this many rounds per expiration time, because each round costs a snapshot.
    private static final int EXPIRY_ROUNDS = 96;
    /// The most that one batch advances the log's clock, so that a few wrong timestamps make no producer old.
    private static final long LOG_STEP_MILLIS_MAX = 10_000;
    /// The most producers with an open transaction that one eviction pass skips.
    private static final int PASSED_OVER_MAX = 16;
    /// A lack of heap leaves a table at least this many of its latest producers, unless they are idle.
    static final int PRODUCERS_KEPT_MIN = 4;
    /// The most that the idle clock advances between two expiry checks.
    static final long CLOCK_STEP_MILLIS_MAX = RetentionClock.STEP_MILLIS_MAX;

    /// Ordered by last append, the most recent last.
    private final LinkedHashMap<Long, ProducerState> producers = new LinkedHashMap<>();
    /// Open transactions by their first offset, which no two share.
    private final TreeMap<Long, Long> openTransactions = new TreeMap<>();

    private OptionalLong firstOpen = OptionalLong.empty();

    private OptionalLong lastLookMillis = OptionalLong.empty();
    private long idleClockMillis;
    private long latestTimestampMillis;
    /// Follows the timestamps of the batches, and never goes back.
    private long logClockMillis;

    private long historySearchMillis;

    /// The active producers by [ProducerIdLayout#userOf].
    private final UserShares active = new UserShares(() -> PRODUCERS_MAX);

    private ObjLongConsumer<String> listener = (_, _) -> {};
    private long heapBytes;
    private long idleBytes;
    private long earlierBatches;

    /// The producer of the last batch of a copied transaction. It is never forgotten, so snapshots keep `copiedEnd`.
    private long lastCopiedId = BatchFormat.NO_PRODUCER_ID;

    private long copiedEnd;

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
    /// @param timestampMillis the timestamp of its last batch or marker
    /// @param coordinatorEpoch the coordinator epoch of its last marker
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

        public Entry withEarlier(List<Appended> batches) {
            return new Entry(producerId, epoch, last, timestampMillis, coordinatorEpoch, transactionStart, batches);
        }

        public Entry withoutTransaction() {
            return new Entry(producerId, epoch, last, timestampMillis, coordinatorEpoch, OptionalLong.empty(), earlier);
        }
    }

    /// Restores a table from a snapshot's entries.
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
        var producer = new ProducerState(entry);
        var former = producers.put(entry.producerId(), producer);
        if (former != null) {
            uncount(entry.producerId(), former);
        }
        weigh(producer, 1);
        setActive(entry.producerId(), producer, !producer.isCopied());
        if (producer.isCopied() && entry.last().isPresent()) {
            lastCopiedId = entry.producerId();
            copiedEnd = entry.last().get().lastOffset() + 1;
        }
        entry.transactionStart().ifPresent(start -> openTransactions.put(start, entry.producerId()));
    }

    /// Adds a producer's size to the table's, or takes it away before the producer changes.
    private void weigh(ProducerState producer, int sign) {
        heapBytes += sign * producer.heapBytes();
        idleBytes += producer.isActive() ? 0 : sign * producer.heapBytes();
        earlierBatches += (long) sign * producer.earlierBatches();
    }

    private void setActive(long id, ProducerState producer, boolean isActive) {
        if (producer.isActive() != isActive) {
            int change = isActive ? 1 : -1;
            var user = ProducerIdLayout.userOf(id);
            producer.setActive(isActive);
            idleBytes -= change * producer.heapBytes();
            active.add(user, change);
            if (!producer.isReplayed()) {
                listener.accept(user, change);
            }
        }
    }

    private void uncount(long id, ProducerState producer) {
        setActive(id, producer, false);
        weigh(producer, -1);
    }

    /// Reports from now on each change of the number of a user's active producers. The present ones count only once
    /// they append: they may have been idle for a day, and would keep their user's new producers out after a start.
    void reportTo(ObjLongConsumer<String> next) {
        producers.values().forEach(ProducerState::markReplayed);
        listener = next;
    }

    /// The active producers by [ProducerIdLayout#userOf]. Callers must not change them.
    UserShares active() {
        return active;
    }

    /// Returns the checks for one append. Each batch is checked as if the accepted ones before it were in the log.
    ///
    /// @param endOffset the offset that the first batch would get
    ProducerAdmission admission(long endOffset) {
        return new ProducerAdmission(producers, endOffset, openTransactions.size() < OPEN_TRANSACTIONS_MAX);
    }

    /// Checks the epoch and sequence of a batch that would be appended next (P1).
    SequenceCheckResult check(RecordBatch batch) {
        var producer = batch.hasProducer() ? producers.get(batch.producerId()) : null;
        return ProducerState.judge(producer, batch);
    }

    /// Applies a batch that has entered the log, from any source. Batches without a producer change nothing.
    ///
    /// @param batch a batch with assigned offsets; a control batch's records are also read
    /// @return the transaction that it aborts, if it does; a repeated marker ends nothing
    public Optional<AbortedTransaction> take(RecordBatch batch) {
        if (!batch.hasProducer()) {
            return Optional.empty();
        }
        var id = batch.producerId();
        var producer = producers.get(id);
        var wasActive = producer != null && producer.isActive();
        if (producer == null) {
            producer = new ProducerState(batch.producerEpoch());
        } else {
            // A replayed producer becomes active anew, so that the listener hears of it.
            setActive(id, producer, wasActive && !producer.isReplayed());
            weigh(producer, -1);
        }
        producers.putLast(id, producer);
        if (batch.maxTimestamp() > latestTimestampMillis) {
            logClockMillis += Math.min(batch.maxTimestamp() - latestTimestampMillis, LOG_STEP_MILLIS_MAX);
            latestTimestampMillis = batch.maxTimestamp();
        }
        producer.wroteAt(logClockMillis);
        var aborted = Optional.<AbortedTransaction>empty();
        if (batch.isControl()) {
            aborted = takeControl(producer, batch);
        } else if (producer.appended(batch, batch.baseOffset())) {
            openTransactions.put(batch.baseOffset(), id);
            findFirstOpen();
        }
        if (producer.isCopied() && !batch.isControl()) {
            lastCopiedId = id;
            copiedEnd = batch.nextOffset();
        }
        weigh(producer, 1);
        // No leader refuses a marker, so a marker alone must not take a part of a share. A copied producer never
        // retries.
        setActive(id, producer, (wasActive || !batch.isControl()) && !producer.isCopied());
        return aborted;
    }

    /// Whether [#take] would begin a transaction with this batch.
    boolean opensTransaction(RecordBatch batch) {
        var producer = producers.get(batch.producerId());
        return batch.isTransactional()
                && !batch.isControl()
                && (producer == null || producer.transactionStart().isEmpty());
    }

    /// Whether [#take] would return an aborted transaction for this batch.
    boolean aborts(RecordBatch batch) {
        var producer = batch.isControl() ? producers.get(batch.producerId()) : null;
        return ((producer != null && producer.transactionStart().isPresent())
                        || reachOf(CopiedMarker.in(batch)).isPresent())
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
        start.ifPresent(openTransactions::remove);
        findFirstOpen();
        if (marker.get().outcome() == TransactionMarker.Outcome.COMMIT) {
            return Optional.empty();
        }
        var copied = CopiedMarker.in(batch);
        long first = Math.min(start.orElse(Long.MAX_VALUE), reachOf(copied).orElse(Long.MAX_VALUE));
        long stable = Math.min(
                firstOpen.orElse(batch.nextOffset()),
                copied.map(CopiedMarker::settledOffset).orElse(Long.MAX_VALUE));
        return first < batch.baseOffset()
                ? Optional.of(new AbortedTransaction(batch.producerId(), first, batch.lastOffset(), stable))
                : Optional.empty();
    }

    private static OptionalLong reachOf(Optional<CopiedMarker> marker) {
        return marker.map(CopiedMarker::firstOffset).orElseGet(OptionalLong::empty);
    }

    /// Returns the end of the last batch of a copied transaction; 0 if there is none.
    long copiedEnd() {
        return copiedEnd;
    }

    private boolean mustStay(Map.Entry<Long, ProducerState> producer) {
        return producer.getValue().transactionStart().isPresent() || producer.getKey() == lastCopiedId;
    }

    /// Markers are validated before they enter a log. Returns empty for an unknown or unreadable control batch, which
    /// still updates the producer's epoch.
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

    /// Returns the start of the first open transaction, which bounds the last stable offset (P3).
    public OptionalLong firstOpenTransaction() {
        return firstOpen;
    }

    /// Moves the producers that are too idle to retry into the cache, and expires those that have been idle for
    /// `idleMillisMax`. Idle time is the sum of the intervals between calls, each capped at an hour. Record
    /// timestamps do not count. So neither a clock jump nor old timestamps make a retried batch look new.
    void forgetIdle(long nowMillis, long idleMillisMax) {
        var step = lastLookMillis.isEmpty() ? 0 : nowMillis - lastLookMillis.getAsLong();
        lastLookMillis = OptionalLong.of(nowMillis);
        long roundMillis = Math.max(1, idleMillisMax / EXPIRY_ROUNDS);
        long round = idleClockMillis / roundMillis;
        idleClockMillis += Math.clamp(step, 0, CLOCK_STEP_MILLIS_MAX);
        producers.forEach((id, producer) -> {
            producer.look(idleClockMillis);
            setActive(id, producer, producer.isActive() && !isTooIdleToRetry(producer));
        });
        if (idleClockMillis / roundMillis > round) {
            forgetIf((_, producer) -> producer.idleMillis(idleClockMillis) >= idleMillisMax);
        }
        forgetBeyond(IDLE_PRODUCERS_MAX, this::isTooIdleToRetry);
    }

    private boolean isTooIdleToRetry(ProducerState producer) {
        return producer.idleMillis(idleClockMillis) >= LogRoom.IDLE_MILLIS;
    }

    long idleClockMillis() {
        return idleClockMillis;
    }

    /// Returns the idle times of the producers in the cache.
    List<IdleTimes.Entry> idleTimes() {
        return producers.entrySet().stream()
                .filter(each -> !each.getValue().isActive())
                .map(each -> new IdleTimes.Entry(each.getKey(), each.getValue().stamp(), (int)
                        TimeUnit.MILLISECONDS.toMinutes(each.getValue().idleMillis(idleClockMillis))))
                .toList();
    }

    /// Moves a producer into the cache, unless it has changed since [#idleTimes].
    void restore(IdleTimes.Entry idle) {
        var producer = producers.get(idle.producerId());
        if (producer != null
                && producer.stamp() == idle.stamp()
                && producer.transactionStart().isEmpty()) {
            producer.idleSince(idleClockMillis - TimeUnit.MINUTES.toMillis(idle.minutes()));
            setActive(idle.producerId(), producer, false);
        }
    }

    /// Forgets the producers that are not among these, and have no open transaction.
    void keepOnly(Set<Long> ids) {
        forgetIf((id, _) -> !ids.contains(id));
    }

    /// Offers the producers without an open transaction, the longest idle first.
    private void forgetIf(BiPredicate<Long, ProducerState> unwanted) {
        for (var each = producers.entrySet().iterator(); each.hasNext(); ) {
            var entry = each.next();
            if (!mustStay(entry) && unwanted.test(entry.getKey(), entry.getValue())) {
                uncount(entry.getKey(), entry.getValue());
                each.remove();
            }
        }
    }

    private Set<Long> latestIds() {
        return producers.sequencedKeySet().reversed().stream()
                .limit(PRODUCERS_KEPT_MIN)
                .collect(Collectors.toSet());
    }

    /// Makes the cache smaller by `bytes`. Call it only between appends.
    void forgetCached(long bytes) {
        long target = idleBytes - bytes;
        var latest = latestIds();
        forgetIf((id, producer) ->
                idleBytes > target && !producer.isActive() && (isTooIdleToRetry(producer) || !latest.contains(id)));
    }

    /// Makes a user's active producers smaller by `bytes`, at the cost of the longest idle ones. Their earlier batches
    /// go first, because the log can be searched for those. Call it only between appends.
    ///
    /// @param onlyReplayed whether to keep the producers that have appended since [#reportTo]
    /// @return the id of a producer that was forgotten, if any was
    OptionalLong forgetOldest(String user, long bytes, boolean onlyReplayed) {
        long target = heapBytes - bytes;
        var latest = latestIds();
        BiPredicate<Long, ProducerState> givesWay = (id, producer) -> heapBytes > target
                && producer.isActive()
                && !latest.contains(id)
                && ProducerIdLayout.userOf(id).equals(user);
        producers.forEach((id, producer) -> {
            if (givesWay.test(id, producer)) {
                weigh(producer, -1);
                producer.dropEarlierBatches();
                weigh(producer, 1);
            }
        });
        var forgotten = LongStream.builder();
        forgetIf((id, producer) -> {
            var goes = givesWay.test(id, producer) && (producer.isReplayed() || !onlyReplayed);
            if (goes) {
                forgotten.add(id);
            }
            return goes;
        });
        return forgotten.build().findFirst();
    }

    /// Estimates the heap that the active producers take.
    long activeBytes() {
        return heapBytes - idleBytes;
    }

    /// Estimates the heap that the cache takes.
    long idleBytes() {
        return idleBytes;
    }

    /// Returns about the size of a snapshot with its earlier batches.
    long snapshotBytes() {
        return (long) producers.size() * ProducerSnapshot.ENTRY_BYTES + earlierBatches * EarlierBatches.BATCH_BYTES;
    }

    /// Moves producers into the cache that were copied or replayed, and are old by the log's timestamps. Otherwise an
    /// old log would fill its users' shares for 15 minutes. Timestamps may be wrong, so these producers stay known.
    void cacheHistory() {
        if (active.total() > IDLE_PRODUCERS_MAX && logClockMillis - historySearchMillis >= HISTORY_SEARCH_MILLIS) {
            historySearchMillis = logClockMillis;
            producers.forEach((id, producer) -> {
                if (active.total() > IDLE_PRODUCERS_MAX
                        && producer.transactionStart().isEmpty()
                        && producer.minutesSinceWrite(logClockMillis) > HISTORY_MINUTES) {
                    setActive(id, producer, false);
                }
            });
        }
    }

    /// Enforces the table's bound. Call it only between appends, because accepted batches rely on the state that they
    /// were checked against.
    void forgetSurplus() {
        forgetBeyond(PRODUCERS_MAX + TRANSACTIONAL_RESERVE + UNREFUSED_MAX, _ -> true);
    }

    /// Forgets the longest idle producers without an open transaction, for as long as they are old.
    private void forgetBeyond(int kept, Predicate<ProducerState> isOld) {
        int passedOver = 0;
        while (producers.size() > kept && passedOver < PASSED_OVER_MAX) {
            var longestIdle = producers.firstEntry();
            if (mustStay(longestIdle)) {
                producers.putLast(longestIdle.getKey(), longestIdle.getValue());
                passedOver++;
            } else if (isOld.test(longestIdle.getValue())) {
                producers.remove(longestIdle.getKey());
                uncount(longestIdle.getKey(), longestIdle.getValue());
            } else {
                return;
            }
        }
    }

    boolean isEmpty() {
        return producers.isEmpty();
    }

    public int size() {
        return producers.size();
    }

    /// Returns the entries sorted by producer id.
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
