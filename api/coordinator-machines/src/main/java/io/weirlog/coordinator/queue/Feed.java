package io.weirlog.coordinator.queue;

import io.weirlog.common.Backoff;
import io.weirlog.common.Fork;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Timetable;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.RequestChecks;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Asks partition leaders for a queue's next records, and tracks retention and truncation in their logs.
///
/// Each partition has at most one demand in flight. A partition with enough offered records asks only for the bounds of
/// its log, at intervals. These intervals and the waits of drained partitions grow with the machine's number of
/// partitions, so that idle queues cost a bounded amount of processor time. A new record still ends a wait at once.
final class Feed {
    /// The longest time for which lower priorities wait for the leader of a higher-priority partition to offer records.
    static final long EXPECT_MILLIS = 250;

    /// A machine with more partitions polls each of them less often.
    static final int PARTITIONS_AT_FULL_PACE = 500;

    private static final long REFRESH_MILLIS = 2000;
    private static final int QUEUE_RECORDS_TARGET = 65_536;
    private static final int PARTITION_RECORDS_MIN = 1024;
    private static final int PARTITION_RECORDS_MAX = 16_384;
    private static final Backoff BACKOFF = new Backoff(20, 1000);

    private final WorkQueue queue;
    private final Timetable<TopicPartition> due = new Timetable<>();
    /// The partitions whose demand in flight is likely to bring records at once.
    private final Set<TopicPartition> expected = new HashSet<>();

    private long tickets;

    Feed(WorkQueue queue) {
        this.queue = queue;
    }

    long nextMillis() {
        return due.nextMillis().orElse(Long.MAX_VALUE);
    }

    boolean expectsOffers() {
        return !expected.isEmpty();
    }

    /// Forgets the source's offers, and asks again from its cursor.
    void restart(Source source, Changes changes) {
        source.lookahead().reset();
        queue.candidates().add(source);
        due.set(source.partition(), changes.nowMillis());
    }

    /// Ends the long pause of a dead topic that had no letters.
    void watch(Source source, Changes changes) {
        long soon = changes.nowMillis() + paced(REFRESH_MILLIS, changes);
        if (source.lookahead().inFlight().isEmpty()
                && source.lookahead().trouble().isEmpty()) {
            due.set(
                    source.partition(),
                    Math.min(soon, due.atMillis(source.partition()).orElse(soon)));
        }
    }

    void stop(Source source) {
        expected.remove(source.partition());
        source.lookahead().reset();
        due.remove(source.partition());
    }

    /// Sends the demands that are due.
    void demand(Changes changes) {
        if (nextMillis() > changes.nowMillis()) {
            return;
        }
        for (var partition : due.due(changes.nowMillis())) {
            var source = queue.source(partition).orElseThrow();
            var ahead = source.lookahead();
            if (ahead.inFlight().isEmpty()) {
                ask(source, changes);
            } else if (ahead.isExpected()) {
                ahead.stopExpecting();
            } else {
                ahead.failed("the partition's leader did not answer", changes.wallMillis());
                ask(source, changes);
            }
            long millis = ahead.isExpected()
                    ? EXPECT_MILLIS
                    : ahead.inFlight().orElseThrow().answerMillisMax();
            due.set(partition, changes.nowMillis() + millis);
        }
    }

    private static int paced(long millis, Changes changes) {
        return Math.clamp(
                millis * changes.partitions() / PARTITIONS_AT_FULL_PACE, (int) millis, Demand.WAIT_MILLIS_MAX);
    }

    private void ask(Source source, Changes changes) {
        var ahead = source.lookahead();
        var cursor = source.cursor();
        boolean wantsRecords = wantsRecords(source);
        int records = wantsRecords && !needsEpoch(source) ? ahead.missingRecords(recordsTarget()) : 0;
        boolean waits = records > 0 && !ahead.isExpected() && ahead.trouble().isEmpty();
        // A replaced demand goes on waiting at its leader. So a first wait is short, or seeks would pile them up there.
        int waitMillis = ahead.isIdle() ? paced(Demand.WAIT_MILLIS, changes) : Demand.WAIT_MILLIS;
        var demand = new Demand(
                queue.name(),
                source.partition(),
                // Adding the incarnation keeps a recreated queue from accepting a late offer for the deleted one.
                queue.meta().incarnation() + tickets++,
                cursor.unresolved().orElse(new Start.At(new Offset(ahead.isEmpty() ? source.offset() : ahead.next()))),
                ahead.isEmpty() ? cursor.position().lastEpoch() : ahead.lastEpoch(),
                records,
                waits ? waitMillis : 0,
                queue.settings().ordered(),
                joinsKeys(source),
                queue.settings().committedOnly() || source.ofDeadTopic(),
                source.ofDeadTopic());
        if (wantsRecords && ahead.isExpected()) {
            expected.add(source.partition());
        } else {
            expected.remove(source.partition());
        }
        ahead.asked(demand);
        changes.demand(demand);
    }

    /// Whether the first offer must be empty, so that it names the epoch before the cursor. `retention.queue` deletes
    /// nothing without that epoch, and no worker may come to take a job.
    private static boolean needsEpoch(Source source) {
        var cursor = source.cursor();
        var from = cursor.unresolved().orElse(new Start.At(new Offset(source.offset())));
        return source.lookahead().end().isEmpty()
                && cursor.position().lastEpoch().isEmpty()
                && !source.ofDeadTopic()
                && !from.equals(Start.EARLIEST)
                && !from.equals(new Start.At(Offset.ZERO));
    }

    /// Whether to ask for long offers, with one hash for a run of equal keys. That helps a partition with parked jobs,
    /// since each offer costs a round trip and a commit. In other partitions it would only delay the first job.
    private boolean joinsKeys(Source source) {
        return queue.settings().ordered()
                && source.pages().jobs() > 0
                && source.lookahead().mayFit((long) recordsTarget() * Demand.JOINED_RECORDS_PER_RECORD);
    }

    private boolean wantsRecords(Source source) {
        return source.lookahead().isLow()
                && (!source.ofDeadTopic() || queue.letters().wantsRecords(source));
    }

    private int recordsTarget() {
        return Math.clamp(QUEUE_RECORDS_TARGET / queue.sources().size(), PARTITION_RECORDS_MIN, PARTITION_RECORDS_MAX);
    }

    /// Moves the cursor past offered records, which the caller opens in the same part.
    void pass(Source source, Slot.Span span, Changes changes) {
        source.lookahead().dropBefore(span.end());
        source.jobCounts().skip(span.start(), changes);
        source.advance(span.end(), Optional.of(span.epoch()), changes);
        if (source.ofDeadTopic()) {
            queue.letters().passed(source, span.count(), changes);
        }
    }

    /// Advances the cursor past trailing offered offsets that hold no job, and demands more records if few are left.
    void consumed(Source source, Changes changes) {
        var ahead = source.lookahead();
        long gap = ahead.next() - source.offset();
        boolean learnsEpoch = gap == 0
                && ahead.lastEpoch().isPresent()
                && source.cursor().position().lastEpoch().isEmpty();
        if (ahead.isEmpty() && (gap > 0 || learnsEpoch)) {
            source.jobCounts().skip(ahead.next(), changes);
            source.advance(ahead.next(), ahead.lastEpoch(), changes);
        }
        if (ahead.inFlight().isEmpty() && ahead.trouble().isEmpty() && wantsRecords(source)) {
            due.set(source.partition(), changes.nowMillis());
        }
    }

    void offered(Demand demand, Offer answer, Changes changes) {
        var asking = queue.source(demand.partition())
                .filter(source -> source.lookahead().inFlight().equals(Optional.of(demand)));
        if (asking.isEmpty()) {
            return;
        }
        var source = asking.get();
        expected.remove(source.partition());
        var offer = answer instanceof Offer.Truncated leader ? atDivergence(source, leader) : answer;
        source.jobCounts().offered(demand, offer, changes);
        queue.letters().observe(source, offer, changes);
        switch (offer) {
            case Offer.Records records
            when RequestChecks.answers(demand, records) -> accept(source, demand, records, changes);
            case Offer.Records _ -> fail(source, "the partition's leader sent an invalid offer", changes);
            case Offer.Truncated truncated -> truncate(source, truncated, changes);
            case Offer.Failed(var why, var damaged) -> {
                fail(source, RequestChecks.cut(why), changes);
                if (damaged) {
                    queue.drops().passDamaged(source, changes);
                }
            }
        }
    }

    /// Lowers the leader's end to the offset at which the queue left the leader's epoch. The leader may have more of
    /// that epoch, and drops and kicks must not apply to those records.
    private static Offer.Truncated atDivergence(Source source, Offer.Truncated leader) {
        if (source.cursor().unresolved().isPresent() || leader.epoch().isEmpty()) {
            return leader;
        }
        long end = source.lookahead().isEmpty()
                ? source.cursor().position().truncated(leader).offset()
                : source.lookahead().endOf(leader.epoch().get());
        return new Offer.Truncated(new Offset(Math.min(end, leader.end().value())), leader.epoch());
    }

    private void fail(Source source, String why, Changes changes) {
        int failures = source.lookahead().failed(why, changes.wallMillis());
        due.set(source.partition(), changes.nowMillis() + BACKOFF.gradualMillis(failures));
    }

    private void accept(Source source, Demand demand, Offer.Records offer, Changes changes) {
        var unresolved = source.cursor().unresolved();
        if (unresolved.isPresent()) {
            var start = source.jobCounts().confirmedStart().orElse(offer.from());
            if (unresolved.get().equals(Start.EARLIEST) || unresolved.get().equals(new Start.At(Offset.ZERO))) {
                // Nobody knows which earlier jobs were deleted after the queue began, so a restore must run them all.
                queue.losses().deleted(queue, source, 0, start.value(), changes);
            }
            source.store(source.cursor().at(Position.at(start.value())), changes);
        }
        source.lookahead().learn(offer.gaps());
        dropBefore(source, offer.logStart().value(), changes);
        StartOffsets.follow(source, offer.logStart().value(), changes);
        source.lookahead().accept(demand, offer.without(source.singles()), recordsTarget());
        queue.candidates().add(source);
        // Most dead topics have no letters. They are polled only for those that a client writes.
        boolean isIdle = source.ofDeadTopic()
                && queue.meta().letters() == 0
                && source.backlog().lag() == 0;
        due.set(source.partition(), changes.nowMillis() + paced(isIdle ? Demand.WAIT_MILLIS : REFRESH_MILLIS, changes));
        consumed(source, changes);
    }

    /// Counts the records that retention has deleted. Held ones stay, because their worker may have read them.
    private void dropBefore(Source source, long logStart, Changes changes) {
        queue.losses().deleted(queue, source, firstUnheld(source, logStart), logStart, changes);
        if (logStart > source.offset()) {
            long dropped = source.ofDeadTopic() ? 0 : source.jobCounts().droppedBefore(logStart);
            long gaps = source.lookahead().dropDeleted(source.offset(), logStart);
            source.count(Totals.Kind.GONE_BY_OPERATOR, dropped, changes);
            source.count(Totals.Kind.SKIPPED, gaps, changes);
            source.count(
                    source.ofDeadTopic() ? Totals.Kind.SKIPPED : Totals.Kind.GONE_BY_RETENTION,
                    logStart - source.offset() - gaps - dropped,
                    changes);
            source.store(source.cursor().at(Position.at(logStart)), changes);
        }
        queue.parking().finish(source, 0, logStart, Totals.Kind.GONE_BY_RETENTION, changes);
        for (var open : source.slots(0, logStart)) {
            if (!open.slot().isHeld()) {
                queue.settling()
                        .finish(
                                queue.slots().carve(open, 0, logStart, changes),
                                Totals.Kind.GONE_BY_RETENTION,
                                changes);
                changes.mayEndPart();
            }
        }
    }

    /// A held job may still be finished, and a restore must not repeat it then. Otherwise a later offer notes its loss.
    private static long firstUnheld(Source source, long logStart) {
        long parked =
                source.pages().first().map(page -> page.first().span().start()).orElse(source.offset());
        return source.slots(0, logStart).stream()
                .filter(open -> !open.slot().isHeld())
                .mapToLong(OpenSlot::start)
                .reduce(parked, Math::min);
    }

    private void truncate(Source source, Offer.Truncated leader, Changes changes) {
        var cursor = source.cursor();
        var ahead = source.lookahead();
        if (cursor.unresolved().isPresent()) {
            source.store(cursor.at(Position.at(leader.end().value())), changes);
        } else if (ahead.isEmpty() && cursor.position().truncated(leader).equals(cursor.position())) {
            fail(source, "the partition's leader reported a truncation that removes nothing", changes);
            return;
        } else {
            long unread =
                    ahead.recordsAfter(Math.max(source.offset(), leader.end().value()));
            source.jobCounts().truncatedUnread(source.ofDeadTopic() ? 0 : unread, changes);
            // If offers remain, the leader's answer refers to their end and not to the cursor. The next demand
            // validates the cursor.
            if (ahead.isEmpty()) {
                var position = cursor.position().truncated(leader);
                rewind(source, position, position.offset(), changes);
            }
        }
        restart(source, changes);
    }

    /// Moves the cursor back to a fork (M7).
    void forked(Source source, Fork fork, Changes changes) {
        var cursor = source.cursor();
        var cut = new Offer.Truncated(new Offset(fork.offset()), Optional.empty());
        source.jobCounts().truncated(cut.end(), changes);
        queue.letters().observe(source, cut, changes);
        if (cursor.unresolved().orElse(null) instanceof Start.At(var start) && start.isAfter(cut.end())) {
            source.store(source.cursor().at(Position.at(fork.offset())), changes);
        } else if (cursor.unresolved().isEmpty() && cursor.position().offset() >= fork.offset()) {
            rewind(source, Position.at(fork.offset()), fork.offset(), changes);
        }
        restart(source, changes);
    }

    /// Stores the position, and counts the open jobs at and after `from` as truncated.
    void rewind(Source source, Position position, long from, Changes changes) {
        var lost = new ArrayList<OpenSlot>();
        for (var open : source.slots(from, Long.MAX_VALUE)) {
            lost.add(queue.slots().carve(open, from, Long.MAX_VALUE, changes));
        }
        long records =
                lost.stream().mapToLong(OpenSlot::count).sum() + source.pages().jobsBetween(from, Long.MAX_VALUE);
        source.store(source.cursor().at(position).counting(Totals.Kind.GONE_BY_TRUNCATION, records), changes);
        queue.slots().freeVoid(lost, changes);
        queue.pages().removeVoid(source, from, changes);
    }
}
