package io.weirlog.coordinator.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueLimits;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;

/// The pages of one queue. All changes go through this class, which keeps the log and the indexes consistent.
final class Pages {
    static final long TIMESTAMP_SPREAD_MILLIS_MIN = 10_000;

    private static final int TIMESTAMP_SPREADS_PER_AGE = 8;

    private final WorkQueue queue;
    private final KeyLines keys;
    private final BitSet numbers = new BitSet();
    private final NavigableSet<Parked> timed = new TreeSet<>(Parked.BY_DUE_TIME);
    /// The pages of dying jobs, which go to a mover instead of a worker, by number. They are served round-robin.
    private final SequencedMap<Integer, Parked> doomed = new LinkedHashMap<>();
    /// For each kind, the page to which further jobs without a key are added.
    private final Map<Kind, Parked> latest = new HashMap<>();

    private long jobs;
    private long retries;

    /// Jobs of one kind can share a page.
    private record Kind(
            Source source, LeaderEpoch epoch, int attempts, Optional<Death> death, boolean waits, long dueMillis) {
        static Kind of(Source source, Slot slot, long dueMillis) {
            boolean waits = slot.state() instanceof Slot.Waiting;
            return new Kind(source, slot.span().epoch(), slot.attempts(), slot.death(), waits, dueMillis);
        }

        static Kind of(Parked parked) {
            return of(parked.source(), parked.first(), parked.dueMillis());
        }
    }

    Pages(WorkQueue queue, Slots slots) {
        this.queue = queue;
        this.keys = new KeyLines(slots);
    }

    KeyLines keys() {
        return keys;
    }

    long jobs() {
        return jobs;
    }

    /// Returns the number of parked jobs that were delivered before and are not dying.
    long retries() {
        return retries;
    }

    Optional<Parked> nextDue() {
        return timed.isEmpty() ? Optional.empty() : Optional.of(timed.first());
    }

    Optional<Parked> nextDoomed() {
        return Optional.ofNullable(doomed.firstEntry()).map(Map.Entry::getValue);
    }

    /// Adds a page that is in the log already.
    void restore(Parked parked) {
        numbers.set(parked.number());
        index(parked, true);
    }

    /// Parks jobs, in an existing page if one fits.
    ///
    /// @param like a slot whose state the jobs share
    /// @param leads whether they go before the parked jobs with their key, or after them
    void add(Source source, Slot like, OffsetSet offsets, long dueMillis, boolean leads, Changes changes) {
        long key = like.span().keyHash();
        var kind = Kind.of(source, like, dueMillis);
        var neighbour = key == Offer.Run.NO_KEY
                ? Optional.ofNullable(latest.get(kind))
                : leads ? keys.first(key, source) : keys.last(key, source);
        var joined = neighbour.filter(parked -> Kind.of(parked).equals(kind)
                && parked.offsets().sizeBytes() + offsets.sizeBytes() <= QueueLimits.pageBytesTarget()
                && isOfSimilarAge(parked, like, changes.wallMillis()));
        if (joined.isPresent()) {
            var parked = joined.get();
            replace(parked, parked.with(parked.page().plus(offsets, like.span().bytesEach())), changes);
        } else {
            long sequence = neighbour
                    .map(parked -> parked.page().sequence() + (leads ? -1 : 1))
                    .orElse(0L);
            create(new Parked(Page.of(numbers.nextClearBit(0), like, sequence, offsets), source, dueMillis), changes);
        }
    }

    /// Parks jobs in a page of their own, after those with their key.
    void append(Source source, Slot like, OffsetSet offsets, long dueMillis, Changes changes) {
        long sequence = keys.last(like.span().keyHash(), source)
                .map(parked -> parked.page().sequence() + 1)
                .orElse(0L);
        create(new Parked(Page.of(numbers.nextClearBit(0), like, sequence, offsets), source, dueMillis), changes);
    }

    private void create(Parked parked, Changes changes) {
        restore(parked);
        changes.create(new QueueRecord.PageChanged(queue.name(), parked.page()));
    }

    /// A page has one timestamp, so much younger jobs begin a new one. The age of the oldest job then stays roughly
    /// right, and the number of pages grows only with the logarithm of the backlog's age.
    private static boolean isOfSimilarAge(Parked parked, Slot added, long wallMillis) {
        long oldest = ageMillis(parked.source().pages().first().orElseThrow().first(), wallMillis);
        return ageMillis(parked.first(), wallMillis) - ageMillis(added, wallMillis)
                <= Math.max(TIMESTAMP_SPREAD_MILLIS_MIN, oldest / TIMESTAMP_SPREADS_PER_AGE);
    }

    private static long ageMillis(Slot slot, long wallMillis) {
        return Math.max(0, wallMillis - Math.max(0, slot.span().timestampMillis()));
    }

    /// Makes the jobs of a page ready, ending their backoff.
    void wake(Parked parked, Changes changes) {
        replace(parked, new Parked(parked.page().in(Slot.READY), parked.source(), changes.nowMillis()), changes);
    }

    /// Removes the page's jobs between the offsets, and returns their number.
    long remove(Parked parked, long from, long to, Changes changes) {
        var rest = parked.offsets().without(from, to);
        if (rest.count() == 0) {
            index(parked, false);
            numbers.clear(parked.number());
            changes.put(new QueueRecord.PageFreed(queue.name(), parked.number()));
        } else if (rest.count() < parked.offsets().count()) {
            replace(parked, parked.with(parked.page().with(rest)), changes);
        }
        return parked.offsets().count() - rest.count();
    }

    /// Removes the jobs from an offset on, which an earlier record has invalidated. After a crash, replay finishes it.
    void removeVoid(Source source, long from, Changes changes) {
        for (var parked : source.pages().between(from, Long.MAX_VALUE)) {
            remove(parked, from, Long.MAX_VALUE, changes);
            changes.mayEndPart();
        }
    }

    /// Decides again which of the source's pages are ready, after a change of the settings.
    void review(Source source) {
        for (var parked : source.pages().all()) {
            index(parked, false);
            index(parked, true);
        }
        source.keyed().forEach(span -> keyChanged(span.keyHash()));
    }

    /// Decides again which pages with this key are ready.
    void keyChanged(long keyHash) {
        if (jobs > 0 && keyHash != Offer.Run.NO_KEY) {
            keys.forEachFirst(
                    keyHash,
                    first -> setFree(first, keys.lock(keyHash, first.source()).isEmpty()));
        }
    }

    private void replace(Parked old, Parked changed, Changes changes) {
        index(old, false);
        index(changed, true);
        changes.put(new QueueRecord.PageChanged(queue.name(), changed.page()));
    }

    private void index(Parked parked, boolean contained) {
        int sign = contained ? 1 : -1;
        jobs += sign * parked.offsets().count();
        if (parked.first().attempts() > 0 && !parked.isDying()) {
            retries += sign * parked.offsets().count();
        }
        queue.memory().pagesResized(sign * QueueMemory.pageBytes(parked.page()));
        parked.source().pages().index(parked, contained);
        if (!contained) {
            timed.remove(parked);
            doomed.remove(parked.number());
        } else if (isDoomed(parked)) {
            doomed.put(parked.number(), parked);
        }
        if (contained && parked.isWaiting()) {
            timed.add(parked);
        }
        if (parked.hasKey()) {
            keys.first(parked.keyHash(), parked.source()).ifPresent(first -> setFree(first, false));
            keys.index(parked, contained);
            keyChanged(parked.keyHash());
        } else if (contained) {
            latest.put(Kind.of(parked), parked);
            setFree(parked, true);
        } else {
            latest.remove(Kind.of(parked), parked);
        }
    }

    private boolean isDoomed(Parked parked) {
        return queue.settling().mustDie(parked.first()) || (parked.isDying() && !parked.isWaiting());
    }

    /// @param isFree whether no earlier job with the same key blocks the page
    private void setFree(Parked parked, boolean isFree) {
        boolean isReady = isFree && !parked.isWaiting() && !doomed.containsKey(parked.number());
        parked.source().pages().setReady(parked, isReady);
        if (isReady) {
            queue.candidates().add(parked.source());
        }
    }
}
