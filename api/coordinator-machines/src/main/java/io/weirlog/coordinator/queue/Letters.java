package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.Progress;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.List;
import java.util.Optional;

/// Decides how far a queue reads its dead topic: up to the [KickRange] of each partition.
final class Letters {
    /// The most redriven dead letters that a partition keeps in slots. Those that cannot be copied are parked.
    private static final int REDRIVEN_MAX = 2000;

    private static final Death REDRIVEN = new Death(Death.Cause.REDRIVEN, "");

    private final WorkQueue queue;

    /// False if no partition has a [KickRange], which saves each step a pass over the partitions.
    private boolean mayHaveRanges = true;

    Letters(WorkQueue queue) {
        this.queue = queue;
    }

    /// Returns how many consecutive offered dead letters a take may consume, counted from the first one.
    long room(Source source) {
        return source.cursor().kick().redrives() ? 0 : lettersLeft(source);
    }

    /// Returns an upper bound of the kicked letters that the log still has.
    private static long lettersLeft(Source source) {
        var range = source.cursor().kick();
        var ahead = source.lookahead();
        long next = ahead.isEmpty() ? source.offset() : ahead.first(source).start();
        return ahead.isDrained() ? 0 : Math.clamp(range.end() - next, 0, range.letters());
    }

    boolean wantsRecords(Source source) {
        return source.cursor().kick().letters() > 0;
    }

    /// Notes that the cursor has passed kicked letters.
    void passed(Source source, long letters, Changes changes) {
        source.store(source.cursor().with(source.cursor().kick().minus(letters)), changes);
    }

    /// Inspects an offer for the dead topic. [Feed] calls this before it moves the cursor.
    void observe(Source source, Offer offer, Changes changes) {
        if (!source.ofDeadTopic() || offer instanceof Offer.Failed) {
            return;
        }
        var cursor = source.cursor();
        var range = cursor.kick();
        boolean trims =
                offer instanceof Offer.Records records && records.logStart().value() > source.offset();
        if (trims && range.letters() > 0) {
            source.store(
                    cursor.with(new KickRange(range.end(), range.letters(), range.redrives(), true, range.truncated())),
                    changes);
        } else if (offer instanceof Offer.Truncated truncated) {
            shorten(source, truncated, changes);
        }
        if (trims || cursor.unresolved().isPresent()) {
            // The letters that a seek or a new dead topic leaves behind are not deleted.
            queue.kicks().markTrimmed(cursor.unresolved().isEmpty(), changes);
        }
        if (trims || offer instanceof Offer.Truncated || cursor.unresolved().isPresent()) {
            queue.kicks().recount(changes);
        } else if (offer instanceof Offer.Records records) {
            queue.kicks().follow(source, records.end().value());
        }
    }

    /// Ends a kick at a truncation, because new letters will reuse the offsets after it.
    static void shorten(Source source, Offer.Truncated truncated, Changes changes) {
        var range = source.cursor().kick();
        long end = truncated.end().value();
        if (end < range.end()) {
            source.store(
                    source.cursor().with(new KickRange(end, range.letters(), range.redrives(), range.trimmed(), true)),
                    changes);
        }
    }

    /// After a seek, cancels the part of a kick that has no range yet. It would apply to the wrong dead letters.
    void sought(Source source, Changes changes) {
        if (source.ofDeadTopic() && queue.meta().kicks() > 0) {
            store(queue.meta().letters() + queue.meta().kicks(), 0, changes);
        }
    }

    /// Continues the kick of an export, and counts the letters after it again.
    void imported(Source source, Progress.Kick kick, Changes changes) {
        kick(new LetterScan.Counted(source, kick.letters(), kick.end()), kick.redrives(), changes);
        if (kick.owed() > 0) {
            var owed = new LetterState.Owed(kick.redrives(), List.of());
            queue.store(queue.meta().with(queue.meta().letterState().afterKick(owed, Optional.empty())), changes);
            store(queue.meta().letters(), kick.owed(), changes);
        }
        queue.kicks().markTrimmed(false, changes);
        queue.kicks().recount(changes);
    }

    /// Finishes records whose mover has committed. A redriven letter does not count as a job, but its new record in
    /// the original topic does.
    void moved(OpenSlot open, Changes changes) {
        boolean redriven = open.slot().death().equals(Optional.of(REDRIVEN));
        queue.settling().finish(open, redriven ? Totals.Kind.SKIPPED : Totals.Kind.DEAD, changes);
        if (!redriven && queue.settings().deadTopic().isPresent()) {
            if (queue.meta().letters() == 0) {
                queue.deadSources().forEach(source -> queue.feed().watch(source, changes));
            }
            store(queue.meta().letters() + open.count(), queue.meta().kicks(), changes);
            queue.kicks().died();
        }
    }

    void store(long letters, long kicks, Changes changes) {
        queue.store(queue.meta().withLetters(letters, kicks), changes);
    }

    /// Extends a partition's range by the letters that a scan has counted after it.
    void kick(LetterScan.Counted more, boolean redrives, Changes changes) {
        var source = more.source();
        var old = source.cursor().kick();
        if (more.letters() > 0 || (redrives && old.letters() > 0)) {
            var range = new KickRange(
                    Math.max(old.end(), more.end()),
                    old.letters() + more.letters(),
                    redrives,
                    old.trimmed(),
                    old.truncated());
            source.store(source.cursor().with(range), changes);
            queue.feed().restart(source, changes);
            mayHaveRanges = true;
        }
    }

    /// Notes that a partition no longer belongs to the dead topic. If it still exists, its unfinished letters can be
    /// kicked once its topic is set again.
    void left(Source source, boolean exists, Changes changes) {
        if (!source.ofDeadTopic()) {
            return;
        }
        queue.kicks().recount(changes);
        if (exists) {
            source.store(source.cursor().with(KickRange.NONE), changes);
            if (source.cursor().unresolved().orElse(new Start.At(new Offset(source.start())))
                    instanceof Start.At(var start)) {
                var meta = queue.meta();
                queue.store(meta.with(meta.letterState().remembering(source.partition(), start.value())), changes);
            }
        }
    }

    /// Returns when to retry a redrive that lacks memory. No event tells this queue when other queues free some.
    long nextMillis(long nowMillis) {
        boolean redrives = mayHaveRanges
                && queue.deadSources().anyMatch(source -> source.cursor().kick().redrives());
        return Math.min(
                queue.kicks().nextMillis(nowMillis), redrives ? nowMillis + Takes.MEMORY_CHECK_MILLIS : Long.MAX_VALUE);
    }

    void advance(Changes changes) {
        if (mayHaveRanges) {
            var kicked = queue.deadSources().filter(this::wantsRecords).toList();
            mayHaveRanges = !kicked.isEmpty();
            for (var source : kicked) {
                redrive(source, changes);
                countMissing(source, changes);
            }
        }
        queue.kicks().advance(changes);
    }

    /// Opens redriven dead letters for the movers. They block no key, and leave half of the capacity to other jobs.
    private void redrive(Source source, Changes changes) {
        var ahead = source.lookahead();
        while (source.cursor().kick().redrives() && !ahead.isEmpty()) {
            var run = ahead.first(source);
            long room = Math.min(REDRIVEN_MAX, Math.ceilDiv(queue.room(), 2))
                    - (source.backlog().dying() - source.pages().backlog().dying());
            int count = (int) Math.min(Math.min(run.count(), lettersLeft(source)), room);
            if (count <= 0) {
                return;
            }
            var span = new Slot.Span(
                    run.partition(),
                    run.generation(),
                    run.start(),
                    count,
                    run.epoch(),
                    run.bytesEach(),
                    run.timestampMillis(),
                    Offer.Run.NO_KEY);
            queue.feed().pass(source, span, changes);
            var open = queue.slots().open(source, span, changes);
            queue.slots().replace(open, open.with(open.slot().dying(REDRIVEN), changes.nowMillis()), changes);
            queue.feed().consumed(source, changes);
            changes.mayEndPart();
        }
    }

    /// Counts the kicked dead letters that the log has lost as gone. The cursor alone would count them as skipped.
    private void countMissing(Source source, Changes changes) {
        var range = source.cursor().kick();
        long missing = range.letters() - lettersLeft(source);
        if (missing > 0) {
            var cause = range.trimmed() ? Totals.Kind.GONE_BY_RETENTION : Totals.Kind.GONE_BY_COMPACTION;
            if (range.truncated()
                    || source.lookahead()
                            .end()
                            .filter(end -> end.value() < range.end())
                            .isPresent()) {
                cause = Totals.Kind.GONE_BY_TRUNCATION;
            }
            source.store(source.cursor().with(range.minus(missing)).counting(Totals.Kind.SKIPPED, -missing), changes);
            source.count(cause, missing, changes);
            queue.kicks().recount(changes);
        }
    }
}
