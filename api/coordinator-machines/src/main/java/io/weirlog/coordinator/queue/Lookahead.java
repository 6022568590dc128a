package io.weirlog.coordinator.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.OffsetGaps;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.Start;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// The offered records after a partition's cursor, and the state of the demand for more. Kept in memory only.
final class Lookahead {
    private static final int RUN_BYTES = 96;
    private static final int KEY_BYTES = 28;

    private final QueueMemory memory;
    private Deque<Offer.Run> runs = new ArrayDeque<>(0);
    /// The records of the first run that are used up.
    private int consumed;

    private long records;
    private long bytes;
    /// The number of remaining records at or below which the next demand is sent.
    private long lowRecords;
    /// Limits the demands after an offer that did not fit, so that the leader does not scan records in vain.
    private long fittingRecords = Integer.MAX_VALUE;

    /// The compacted offsets that are not counted yet: here before the consumed runs, below after the last run.
    private long compactedPassed;

    private long compactedAfter;

    private OffsetGaps gaps = OffsetGaps.NONE;
    private long next;
    private long firstEnd;
    private Optional<LeaderEpoch> lastEpoch = Optional.empty();
    private Optional<Offset> end = Optional.empty();
    private Optional<Demand> inFlight = Optional.empty();
    private boolean expected = true;
    private boolean idle;
    private Optional<QueueDescription.Trouble> trouble = Optional.empty();
    private int failures;

    Lookahead(QueueMemory memory) {
        this.memory = memory;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    Iterable<Offer.Run> runs() {
        return runs;
    }

    boolean isLow() {
        return records <= lowRecords;
    }

    /// The number of records to demand.
    int missingRecords(int recordsTarget) {
        return (int) Math.max(1, Math.min(recordsTarget, fittingRecords) - records);
    }

    /// Whether an offer of this many records is likely to fit into the memory.
    boolean mayFit(long offeredRecords) {
        return offeredRecords <= fittingRecords;
    }

    /// One past the last offset that the kept offers cover.
    long next() {
        return next;
    }

    /// The epoch of the offset before [#next].
    Optional<LeaderEpoch> lastEpoch() {
        return lastEpoch;
    }

    /// The start of the first run of a later epoch, or else [#next].
    long endOf(LeaderEpoch epoch) {
        return runs.stream()
                .filter(run -> run.epoch().isAfter(epoch))
                .mapToLong(run -> run.start().value())
                .findFirst()
                .orElse(next);
    }

    /// The high watermark of the latest offer.
    Optional<Offset> end() {
        return end;
    }

    /// The high watermark of the first offer since the last [#reset].
    long firstEnd() {
        return firstEnd;
    }

    /// The known records from `offset` to the end of the log.
    long recordsAfter(long offset) {
        return end.isEmpty() ? 0 : gaps.between(offset, end.get().value());
    }

    /// The offsets that failovers have skipped, according to the latest offer.
    OffsetGaps gaps() {
        return gaps;
    }

    void learn(OffsetGaps offered) {
        gaps = offered;
    }

    /// Counts the jobs from the cursor to the log end. Each offset beyond the offered ones counts as one job.
    long unread(long cursor) {
        return records + recordsAfter(Math.max(cursor, next));
    }

    /// The jobs from the cursor up to `limit`, counted as in [#unread].
    long unreadBefore(long cursor, long limit) {
        long jobs = gaps.between(Math.max(cursor, next), limit);
        for (var run : runs) {
            long from = Math.max(cursor, run.start().value());
            if (from >= limit) {
                break;
            }
            jobs += Math.min(limit, run.end().value()) - from;
        }
        return jobs;
    }

    /// Drops the records before `logStart`, and returns how many offsets from the cursor up to there are known to have
    /// had no job.
    long dropDeleted(long cursor, long logStart) {
        long before = records;
        dropBefore(logStart);
        long offeredEnd = Math.clamp(next, cursor, logStart);
        return Math.max(0, offeredEnd - cursor - (before - records) - takeCompacted(logStart))
                + gaps.skipped(offeredEnd, logStart);
    }

    /// Returns an upper bound of the offsets from the cursor up to `limit` that the offers report as compacted.
    long compactedBefore(long cursor, long limit) {
        long compacted = 0;
        long gapStart = cursor;
        for (var run : runs) {
            compacted += Math.clamp(Math.min(limit, run.start().value()) - gapStart, 0, run.compactedBefore());
            gapStart = run.end().value();
        }
        return compacted + Math.clamp(limit - gapStart, 0, compactedAfter);
    }

    /// Returns the compacted offsets before `end` that were not returned before. The runs before `end` must be dropped.
    long takeCompacted(long end) {
        long compacted = compactedPassed;
        compactedPassed = 0;
        if (end >= next) {
            compacted += compactedAfter;
            compactedAfter = 0;
        }
        return compacted;
    }

    /// Whether all records up to the high watermark of the latest offer are used up.
    boolean isDrained() {
        return runs.isEmpty() && end.isPresent() && next >= end.get().value();
    }

    /// Whether the leader may have more records, and will say so at once. Lower priorities wait for that answer.
    boolean isExpected() {
        return expected;
    }

    /// Whether the last demand has waited for records in vain.
    boolean isIdle() {
        return idle;
    }

    void stopExpecting() {
        expected = false;
    }

    Optional<Demand> inFlight() {
        return inFlight;
    }

    Optional<QueueDescription.Trouble> trouble() {
        return trouble;
    }

    void asked(Demand demand) {
        inFlight = Optional.of(demand);
    }

    /// Returns the number of failures directly before this one.
    int failed(String why, long wallMillis) {
        trouble = Optional.of(new QueueDescription.Trouble(
                why, trouble.map(QueueDescription.Trouble::sinceWallMillis).orElse(wallMillis)));
        inFlight = Optional.empty();
        expected = false;
        return failures++;
    }

    /// Forgets all offers and the demand in flight.
    void reset() {
        dropBefore(Long.MAX_VALUE);
        compactedPassed = 0;
        compactedAfter = 0;
        next = 0;
        lastEpoch = Optional.empty();
        end = Optional.empty();
        inFlight = Optional.empty();
        expected = true;
        idle = false;
    }

    /// Keeps as much of an offer as the memory allows. The rest is demanded again later.
    void accept(Demand demand, Offer.Records offer, int recordsTarget) {
        long bytesMax = Math.max(QueueMemory.LOOKAHEAD_BYTES_MIN, bytes + memory.lookaheadRoomBytes());
        next = offer.from().value();
        lastEpoch = demand.from().equals(new Start.At(offer.from())) ? demand.epoch() : Optional.empty();
        boolean whole = true;
        for (int i = 0; whole && i < offer.runs().size(); i++) {
            whole = append(offer.runs().get(i), bytesMax);
        }
        if (whole && (offer.next().value() > next || lastEpoch.isEmpty())) {
            next = offer.next().value();
            compactedAfter += offer.compactedAfter();
            lastEpoch = offer.lastEpoch();
        }
        if (!offer.runs().isEmpty()) {
            fittingRecords = whole ? Math.min(Integer.MAX_VALUE, 2 * fittingRecords) : records;
        }
        lowRecords = Math.min(recordsTarget, fittingRecords) / 2;
        firstEnd = end.isEmpty() ? offer.end().value() : firstEnd;
        end = Optional.of(offer.end());
        // An empty offer below the high watermark means an open transaction, which may last long.
        expected = next < offer.end().value()
                && (demand.recordsMax() == 0 || offer.next().isAfter(offer.from()));
        inFlight = Optional.empty();
        idle = demand.waits() && offer.next().equals(offer.from());
        trouble = Optional.empty();
        failures = 0;
    }

    /// Returns whether the whole run has fitted.
    private boolean append(Offer.Run run, long bytesMax) {
        long keysMax = (bytesMax - bytes - RUN_BYTES) / KEY_BYTES;
        if (keysMax <= 0) {
            return false;
        }
        var kept = run;
        if (run.keyHashes().size() > keysMax) {
            int count = (int) keysMax;
            kept = new Offer.Run(
                    run.start(),
                    count,
                    run.bytes() / run.count() * count,
                    run.epoch(),
                    run.timestampMillis(),
                    run.keyHashes().subList(0, count),
                    run.compactedBefore());
        }
        runs.addLast(kept.afterCompacted(compactedAfter));
        compactedAfter = 0;
        records += kept.count();
        resize(bytesOf(kept));
        next = kept.end().value();
        lastEpoch = Optional.of(kept.epoch());
        return kept.count() == run.count();
    }

    /// Returns the first run's unused records, or only the first of them if they have keys. A run must exist.
    Slot.Span first(Source source) {
        var run = runs.getFirst();
        boolean hasKeys = !run.keyHashes().isEmpty();
        return new Slot.Span(
                source.partition(),
                source.cursor().generation(),
                run.start().value() + consumed,
                hasKeys ? 1 : run.count() - consumed,
                run.epoch(),
                Math.max(1, Math.ceilDiv(run.bytes(), run.count())),
                run.timestampMillis(),
                hasKeys ? run.keyHash(consumed) : Offer.Run.NO_KEY);
    }

    /// The run of [#first], including its used records.
    Offer.Run firstRun() {
        return runs.getFirst();
    }

    void dropBefore(long offset) {
        while (!runs.isEmpty() && runs.getFirst().start().value() + consumed < offset) {
            var run = runs.getFirst();
            int used = (int) Math.min(run.count(), offset - run.start().value());
            records -= used - consumed;
            compactedPassed += consumed == 0 ? run.compactedBefore() : 0;
            consumed = used;
            if (used == run.count()) {
                runs.removeFirst();
                consumed = 0;
                resize(-bytesOf(run));
                if (runs.isEmpty()) {
                    runs = new ArrayDeque<>(0); // A deque never shrinks.
                }
            }
        }
    }

    private void resize(long changeBytes) {
        memory.lookaheadResized(bytes, bytes + changeBytes);
        bytes += changeBytes;
    }

    private static long bytesOf(Offer.Run run) {
        return RUN_BYTES + (long) KEY_BYTES * run.keyHashes().size();
    }
}
