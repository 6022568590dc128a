package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.OffsetGaps;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueDescription.Backlog;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import io.weirlog.coordinator.queue.message.Totals.Intake;
import io.weirlog.coordinator.queue.message.Totals.Kind;
import java.util.List;
import java.util.Optional;

/// Accounts for the jobs of one partition (Q3):
///
///     put + repeated + kicked = unfinished + done + dead + gone
///
/// The left side follows from the offsets that the cursor passes, and the right side from slots and their outcomes. So
/// a job that is lost or counted twice upsets the balance.
final class JobCounts {
    private final WorkQueue queue;
    private final Source source;
    /// The records that readers did not find. They count as deleted by retention until an offer shows the cause.
    private long missingRecords;

    private long missingFrom = Long.MAX_VALUE;
    /// The demand that was in flight when records were found missing. Its offer may be too old to show the cause.
    private Optional<Demand> outdated = Optional.empty();

    JobCounts(WorkQueue queue, Source source) {
        this.queue = queue;
        this.source = source;
    }

    /// Adds the jobs of a queue from version 0.3.0 to the intake, the left side of the balance.
    void open(boolean ofDeadTopic, Changes changes) {
        long jobs = source.cursor().totals().finished() + source.backlog().open();
        enter(ofDeadTopic ? new Intake(0, 0, jobs) : new Intake(jobs, 0, 0), changes);
    }

    /// Adds the jobs that an import has opened.
    void imported(Changes changes) {
        enter(intake(source.backlog().open(), 0), changes);
    }

    private void enter(Intake intake, Changes changes) {
        var cursor = source.cursor();
        source.store(cursor.with(cursor.totals().plus(intake), cursor.marks()), changes);
    }

    /// @param repeated the part of `jobs` that the cursor has passed before
    private Intake intake(long jobs, long repeated) {
        return source.ofDeadTopic() ? new Intake(0, 0, jobs) : new Intake(jobs - repeated, repeated, 0);
    }

    /// Adds the jobs that a change of the cursor passes. Offsets are counted as skipped before the cursor passes them.
    Cursor withIntake(Cursor before, Cursor after) {
        long from = before.position().offset();
        long to = after.position().offset();
        long skipped = after.totals().skipped() - before.totals().skipped();
        if (before.unresolved().isPresent() || after.unresolved().isPresent() || (from == to && skipped == 0)) {
            return after;
        }
        if (to < from) {
            // New jobs will reuse the truncated offsets.
            return after.with(after.totals(), marksBefore(to));
        }
        long repeating = Math.max(0, before.marks().repeatsBefore() - from);
        long repeated = Math.min(to - from, repeating) - Math.clamp(skipped, -repeating, repeating);
        return after.with(after.totals().plus(intake(to - from - skipped, repeated)), after.marks());
    }

    private Cursor.Marks marksBefore(long end) {
        var marks = source.cursor().marks();
        return new Cursor.Marks(
                Math.min(marks.repeatsBefore(), end),
                marks.dropped().stream().filter(offset -> offset < end).toList(),
                marks.began(),
                marks.singles().stream().filter(offset -> offset < end).toList());
    }

    /// Returns the totals, with the unread jobs counted as having entered the queue.
    private Totals withUnread(long unoffered) {
        var totals = source.cursor().totals();
        long unread = source.backlog().unread() + unoffered;
        // Before the first offer the unread jobs are unknown here. A broker that adds them counts them all as `put`.
        long repeatedMax =
                source.lookahead().end().isPresent() ? unread : totals.intake().put();
        long repeated =
                Math.min(repeatedMax, unreadBefore(source.cursor().marks().repeatsBefore()));
        // A backward seek subtracts its open jobs from `repeated`, which must not be negative before the first offer.
        return totals.plus(intake(unread, Math.max(repeated, -totals.intake().repeated())));
    }

    /// Counts the dropped jobs before `end` that still count as unread, because the cursor has not come to them.
    long droppedBefore(long end) {
        long limit = source.ofDeadTopic() ? Math.min(end, source.cursor().kick().end()) : end;
        return source.cursor().marks().dropped().stream()
                .filter(offset -> offset < limit && unreadBefore(offset + 1) > unreadBefore(offset))
                .count();
    }

    /// Counts the dropped jobs among [Source#backlog].
    private long dropped() {
        long end = source.lookahead().end().map(Offset::value).orElse(0L);
        return Math.min(source.backlog().unread(), droppedBefore(source.ofDeadTopic() ? Long.MAX_VALUE : end));
    }

    record Figures(Backlog backlog, Totals totals, Optional<Offset> end) {}

    /// Returns the figures for users. They agree with the list of jobs, which lacks a job as soon as it is dropped.
    Figures figures() {
        var end = end();
        long last = end.map(Offset::value).orElse(0L);
        long unoffered = end.equals(source.lookahead().end())
                ? 0
                : unreadBefore(last) - source.backlog().unread();
        long dropped = source.ofDeadTopic() ? dropped() : droppedBefore(last);
        return new Figures(
                source.backlog().plus(new Backlog(unoffered - dropped, 0, 0, 0, 0, 0, 0)),
                withUnread(unoffered).plus(Kind.GONE_BY_OPERATOR, dropped),
                end);
    }

    /// Returns the end of the log. A drop is accepted only for an offset that exists, so it may tell more than the
    /// latest offer. A distant one tells nothing, because a failover's gap may lie between.
    private Optional<Offset> end() {
        var offered = source.lookahead().end();
        long known = offered.map(Offset::value).orElse(position());
        return source.cursor().marks().dropped().reversed().stream()
                .filter(offset -> !source.ofDeadTopic() && offset >= known && !OffsetGaps.mayInclude(offset - known))
                .findFirst()
                .map(offset -> new Offset(offset + 1))
                .or(() -> offered);
    }

    private long unreadBefore(long end) {
        return source.lookahead().unreadBefore(position(), end);
    }

    private long position() {
        return source.cursor().unresolved().map(this::offsetOf).orElse(source.offset());
    }

    /// Returns the offset of a seek's target. Brokers resolve targets to offsets first, so other kinds are estimated.
    private long offsetOf(Start start) {
        return switch (start) {
            case Start.At(var offset) -> offset.value();
            case Start.Latest _ -> source.lookahead().end().map(Offset::value).orElse(source.offset());
            case Start.Earliest _, Start.Time _, Start.Ago _ -> 0;
        };
    }

    /// Returns an unresolved cursor's start offset if the log is known to have had it; jobs deleted from there on count
    /// as gone. Offset 0 is no proof in a queue with a later start: a broker sends 0 if no leader answers.
    Optional<Offset> confirmedStart() {
        var cursor = source.cursor();
        return !source.ofDeadTopic()
                        && cursor.unresolved().orElseThrow() instanceof Start.At(var offset)
                        && (offset.value() > 0
                                || cursor.marks().began().isPresent()
                                || queue.settings().start().equals(Start.EARLIEST))
                ? Optional.of(offset)
                : Optional.empty();
    }

    /// Returns the new cursor of a seek, with the unfinished jobs before its start counted as gone.
    ///
    /// @param logStart where the log began at the seek
    Cursor sought(Cursor moved, boolean restores, Optional<Offset> logStart) {
        long target = offsetOf(moved.unresolved().orElseThrow());
        long open = source.backlog().open();
        if (restores) {
            return moved.with(moved.totals().plus(intake(-open, 0)), moved.marks());
        }
        var dropped = source.cursor().marks().dropped().stream()
                .filter(offset -> offset >= target)
                .toList();
        if (source.ofDeadTopic()) {
            return moved.with(
                    gone(withUnread(0), Kind.GONE_BY_SEEK, source.backlog().lag(), dropped()),
                    new Cursor.Marks(0, dropped, moved.marks().began(), List.of()));
        }
        long reopened = openFrom(target);
        long reached = Math.max(position(), source.cursor().marks().repeatsBefore());
        long unread = skippedUnread(target, logStart);
        var totals = moved.totals().plus(intake(unread - reopened, Math.min(unread, unreadBefore(reached)) - reopened));
        return moved.with(
                gone(totals, Kind.GONE_BY_SEEK, unread + open - reopened, Math.min(unread, droppedBefore(target))),
                new Cursor.Marks(reached > target ? reached : 0, dropped));
    }

    /// @param dropped the part of `jobs` that is already reported as dropped by an operator, and keeps that cause
    private static Totals gone(Totals totals, Kind cause, long jobs, long dropped) {
        return totals.plus(cause, jobs - dropped).plus(Kind.GONE_BY_OPERATOR, dropped);
    }

    /// A cursor that never had a position skips jobs only if it was to begin at the log's start.
    private long skippedUnread(long target, Optional<Offset> logStart) {
        var start = source.cursor().unresolved();
        if (start.map(Start.At.class::isInstance).orElse(true)) {
            return unreadBefore(target) + source.lookahead().compactedBefore(position(), target);
        }
        return logStart.filter(_ -> start.equals(Optional.of(Start.EARLIEST)))
                .map(first -> source.lookahead().gaps().between(first.value(), target))
                .orElse(0L);
    }

    private long openFrom(long offset) {
        return source.slots(offset, Long.MAX_VALUE).stream()
                        .mapToLong(open -> open.end() - Math.max(offset, open.start()))
                        .sum()
                + source.pages().jobsBetween(offset, Long.MAX_VALUE);
    }

    /// Returns the final totals of a partition that leaves the queue.
    Totals closed(boolean topicDeleted) {
        var cause = topicDeleted ? Kind.GONE_BY_DELETION : Kind.GONE_BY_OPERATOR;
        return gone(withUnread(0), cause, source.backlog().lag(), dropped());
    }

    /// Counts the offsets from the cursor up to `end`, which hold no offered job. The lookahead must have passed them.
    void skip(long end, Changes changes) {
        long gap = end - source.offset();
        long compacted = Math.min(gap, source.lookahead().takeCompacted(end));
        long gone = source.ofDeadTopic() ? 0 : compacted;
        source.count(Kind.GONE_BY_COMPACTION, gone, changes);
        source.count(Kind.SKIPPED, gap - gone, changes);
    }

    /// Counts jobs that a truncation removed before the cursor came to them.
    void truncatedUnread(long jobs, Changes changes) {
        source.count(Kind.GONE_BY_TRUNCATION, jobs, changes);
        if (jobs > 0) {
            enter(intake(jobs, 0), changes);
        }
    }

    /// Finishes leased records that their reader did not find in the log.
    void missing(OpenSlot open, Changes changes) {
        queue.losses().deleted(queue, source, open.start(), open.end(), changes);
        queue.settling().finish(open, Kind.GONE_BY_RETENTION, changes);
        missingRecords += open.count();
        missingFrom = Math.min(missingFrom, open.start());
        outdated = source.lookahead().inFlight();
    }

    /// Uses an offer to correct the cause under which missing records count, and to drop marks beyond a truncation.
    void offered(Demand demand, Offer offer, Changes changes) {
        if (offer instanceof Offer.Truncated(var end, var _)) {
            truncated(end, changes);
        } else if (offer instanceof Offer.Records records && !outdated.equals(Optional.of(demand))) {
            explainMissing(
                    records.logStart().value() > missingFrom ? Kind.GONE_BY_RETENTION : Kind.GONE_BY_COMPACTION,
                    changes);
        }
    }

    void truncated(Offset end, Changes changes) {
        explainMissing(Kind.GONE_BY_TRUNCATION, changes);
        var marks = marksBefore(end.value());
        long ahead = Math.max(end.value(), source.offset());
        boolean losesSingles = ahead < source.reach();
        if (!marks.equals(source.cursor().marks())) {
            source.store(source.cursor().with(source.cursor().totals(), marks), changes);
        }
        if (losesSingles) {
            queue.feed().rewind(source, source.cursor().position(), ahead, changes);
        }
    }

    private void explainMissing(Kind reason, Changes changes) {
        if (missingRecords > 0) {
            source.store(
                    source.cursor()
                            .counting(Kind.GONE_BY_RETENTION, -missingRecords)
                            .counting(reason, missingRecords),
                    changes);
        }
        missingRecords = 0;
        missingFrom = Long.MAX_VALUE;
    }
}
