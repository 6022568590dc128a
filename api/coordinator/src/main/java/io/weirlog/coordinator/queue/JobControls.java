package io.weirlog.coordinator.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.QueueRequest.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/// Applies an operator's actions to a queue and to single jobs.
///
/// An unread job cannot be finished. Its drop is stored as a mark in the cursor, and takes effect when a take
/// comes to the job.
final class JobControls {
    /// The cursor is written with each lease, so its marks must stay few.
    static final int MARKS_MAX = 100;

    private JobControls() {}

    static QueueReply apply(WorkQueue queue, QueueRequest.Control control, Changes changes) {
        if (!queue.hasControls()) {
            return Upgrade.NOT_YET;
        }
        var applied = queue.meta().applied(control.request());
        if (applied.isPresent()) {
            return new QueueReply.Controlled(applied.get().kicked());
        }
        QueueReply reply = switch (control.action()) {
            case Action.SetPaused(var paused) -> {
                queue.store(
                        queue.meta()
                                .with(queue.settings().toBuilder()
                                        .paused(paused)
                                        .build()),
                        changes);
                yield new QueueReply.Controlled(0);
            }
            case Action.DropJob(var partition, var offset) ->
                in(queue, partition, source -> drop(queue, source, offset.value(), changes));
            case Action.RetryJob(var partition, var offset) ->
                in(
                        queue,
                        partition,
                        source -> new QueueReply.Controlled(
                                wake(queue, source, offset.value(), offset.value() + 1, changes)));
            case Action.RetryAll() ->
                new QueueReply.Controlled(queue.sources().stream()
                        .mapToLong(source -> wake(queue, source, 0, Long.MAX_VALUE, changes))
                        .sum());
        };
        if (reply instanceof QueueReply.Controlled(var jobs)) {
            queue.store(queue.meta().remembering(control.request(), jobs), changes);
        }
        return reply;
    }

    private static QueueReply in(WorkQueue queue, TopicPartition partition, Function<Source, QueueReply> action) {
        return queue.source(partition)
                .map(action)
                .orElseGet(
                        () -> RequestChecks.invalid("queue '%s' does not read this partition".formatted(queue.name())));
    }

    private static long wake(WorkQueue queue, Source source, long from, long to, Changes changes) {
        long jobs = queue.parking().wake(source, from, to, changes);
        for (var whole : source.slots(from, to)) {
            if (whole.slot().state() instanceof Slot.Waiting
                    && whole.slot().death().isEmpty()) {
                changes.mayEndPart();
                var open = queue.slots().carve(whole, from, to, changes);
                queue.slots().replace(open, open.with(open.slot().in(Slot.READY), changes.nowMillis()), changes);
                jobs += open.count();
            }
        }
        return jobs;
    }

    private static QueueReply drop(WorkQueue queue, Source source, long offset, Changes changes) {
        if (source.pages().contains(offset)) {
            queue.parking().finish(source, offset, offset + 1, Totals.Kind.GONE_BY_OPERATOR, changes);
            return new QueueReply.Controlled(1);
        }
        var slots = source.slots(offset, offset + 1);
        if (slots.isEmpty()) {
            return dropUnopened(queue, source, offset, changes);
        }
        if (slots.getFirst().slot().state() instanceof Slot.Pending) {
            return new QueueReply.Refused(QueueError.RECEIPT_PENDING, "the job is pending in a transaction: try again");
        }
        finish(queue, source, offset, changes);
        return new QueueReply.Controlled(1);
    }

    private static QueueReply dropUnopened(WorkQueue queue, Source source, long offset, Changes changes) {
        if (source.cursor().unresolved().isPresent()) {
            return new QueueReply.Refused(
                    QueueError.COORDINATOR_LOADING,
                    "the queue is still looking up its start in this partition: try again");
        }
        if (!mayBeUnfinished(source, offset)) {
            return new QueueReply.Controlled(0);
        }
        if (offset == source.offset()
                && !source.ofDeadTopic()
                && (!source.lookahead().isEmpty() || source.trouble().isPresent())) {
            // A damaged job may never be offered, so a mark would not get the cursor past it.
            var epoch = source.lookahead().isEmpty()
                    ? Optional.<LeaderEpoch>empty()
                    : Optional.of(source.lookahead().first(source).epoch());
            source.advance(offset + 1, epoch, changes);
            source.count(Totals.Kind.GONE_BY_OPERATOR, 1, changes);
            queue.feed().restart(source, changes);
            return new QueueReply.Controlled(1);
        }
        var marks = new TreeSet<>(source.cursor().marks().dropped());
        marks.removeIf(marked -> !mayBeUnfinished(source, marked));
        boolean isNew = marks.add(offset);
        if (marks.size() > MARKS_MAX) {
            return RequestChecks.invalid(
                    "%d dropped jobs of this partition still wait for their turn: let workers reach them, or seek"
                            .formatted(MARKS_MAX));
        }
        mark(source, List.copyOf(marks), changes);
        return new QueueReply.Controlled(isNew ? 1 : 0);
    }

    private static boolean mayBeUnfinished(Source source, long offset) {
        var ahead = source.lookahead();
        return offset < source.offset()
                ? !source.slots(offset, offset + 1).isEmpty() || source.pages().contains(offset)
                : ahead.unreadBefore(source.offset(), offset + 1) > ahead.unreadBefore(source.offset(), offset);
    }

    private static void mark(Source source, List<Long> dropped, Changes changes) {
        var cursor = source.cursor();
        source.store(
                cursor.with(cursor.totals(), new Cursor.Marks(cursor.marks().repeatsBefore(), dropped)), changes);
    }

    private static void finish(WorkQueue queue, Source source, long offset, Changes changes) {
        var open = queue.slots().carve(source.slots(offset, offset + 1).getFirst(), offset, offset + 1, changes);
        queue.settling().finish(open, Totals.Kind.GONE_BY_OPERATOR, changes);
        mark(
                source,
                source.cursor().marks().dropped().stream()
                        .filter(marked -> marked != offset)
                        .toList(),
                changes);
    }

    /// Leases records and drops the marked ones among them. Leases again if none is left.
    static List<LeasedRange> withoutDropped(WorkQueue queue, Supplier<List<LeasedRange>> lease, Changes changes) {
        var kept = new ArrayList<LeasedRange>();
        List<LeasedRange> leased;
        do {
            leased = lease.get();
            leased.forEach(range -> addKept(queue, range, kept, changes));
        } while (kept.isEmpty() && !leased.isEmpty());
        return kept;
    }

    private static void addKept(WorkQueue queue, LeasedRange range, List<LeasedRange> kept, Changes changes) {
        var source = queue.source(range.partition()).orElseThrow();
        var marks = source.cursor().marks().dropped();
        if (marks.isEmpty()) {
            kept.add(range);
            return;
        }
        long from = range.start().value();
        long to = range.end().value();
        marks.stream()
                .filter(offset -> from <= offset && offset < to)
                .forEach(offset -> finish(queue, source, offset, changes));
        source.slots(from, to).forEach(open -> kept.add(queue.range(open.slot())));
    }
}
