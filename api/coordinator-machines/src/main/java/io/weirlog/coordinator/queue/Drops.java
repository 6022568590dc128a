package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.RequestChecks;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Removes the single jobs that an operator drops.
///
/// An unread job cannot be finished. Its drop is stored as a mark in the cursor, and takes effect in the step in which
/// the cursor comes to the job.
final class Drops {
    /// The limit of pending drops in a partition. They are stored in the cursor, which is written with each lease.
    static final int MARKS_MAX = 100;

    private final WorkQueue queue;
    /// The sources that may have pending drops.
    private final Set<Source> watched = new LinkedHashSet<>();

    Drops(WorkQueue queue) {
        this.queue = queue;
    }

    void watch(Source source) {
        watched.add(source);
    }

    void forget(Source source) {
        watched.remove(source);
    }

    QueueReply drop(Source source, long offset, Changes changes) {
        var start = source.cursor().unresolved().orElse(new Start.At(new Offset(source.offset())));
        if (!(start instanceof Start.At(var cursor))) {
            return new QueueReply.Refused(
                    QueueError.COORDINATOR_LOADING,
                    "the queue is still looking up its start in this partition: try again");
        }
        if (source.slots(offset, offset + 1).stream()
                .anyMatch(open -> open.slot().state() instanceof Slot.Pending)) {
            return new QueueReply.Refused(QueueError.RECEIPT_PENDING, "the job is pending in a transaction: try again");
        }
        return offset < cursor.value() || source.singles().contains(offset)
                ? new QueueReply.Controlled(finish(source, offset, changes))
                : mark(source, offset, changes);
    }

    private QueueReply mark(Source source, long offset, Changes changes) {
        var ahead = source.lookahead();
        var marks = new TreeSet<>(marksOf(source));
        boolean mayBeJob =
                ahead.unreadBefore(source.offset(), offset + 1) > ahead.unreadBefore(source.offset(), offset);
        if (!mayBeJob || !marks.add(offset)) {
            return new QueueReply.Controlled(0);
        }
        // The job at the cursor is exempt from the limit, because it may keep the cursor from reaching the other drops.
        if (marks.size() > MARKS_MAX && offset > source.offset()) {
            return RequestChecks.invalid(
                    "%d dropped jobs of this partition still wait for their turn: let workers reach them, or seek"
                            .formatted(MARKS_MAX));
        }
        store(source, List.copyOf(marks), changes);
        watch(source);
        return new QueueReply.Controlled(1);
    }

    /// Applies the pending drops that their cursors have reached, and returns whether there were any.
    boolean advance(Changes changes) {
        boolean changed = false;
        for (var source : watched) {
            for (long offset : marksOf(source)) {
                passOffered(source, offset, changes);
                if (offset >= source.offset()) {
                    break;
                }
                finish(source, offset, changes);
                changes.mayEndPart();
                changed = true;
            }
        }
        watched.removeIf(source -> marksOf(source).isEmpty());
        return changed;
    }

    /// Skips a dropped job if it is the next one offered, so that no worker is needed. Dead letters wait for a kick.
    private void passOffered(Source source, long offset, Changes changes) {
        var ahead = source.lookahead();
        if (!source.ofDeadTopic() && !ahead.isEmpty() && ahead.first(source).start() == offset) {
            queue.feed().pass(source, ahead.first(source).part(offset, offset + 1), changes);
            source.count(Totals.Kind.GONE_BY_OPERATOR, 1, changes);
            queue.feed().consumed(source, changes);
        }
    }

    /// Skips the dropped jobs at the cursor when the leader reports them as damaged, since it will never offer them.
    /// Their leader epoch is unknown, so skipping them after any other failure could hide a truncation.
    void passDamaged(Source source, Changes changes) {
        if (source.ofDeadTopic() || !source.lookahead().isEmpty()) {
            return;
        }
        if (source.cursor().unresolved().orElse(null) instanceof Start.At(var start)
                && marksOf(source).contains(start.value())) {
            source.store(source.cursor().at(Position.at(start.value())), changes);
        }
        while (source.cursor().unresolved().isEmpty() && marksOf(source).contains(source.offset())) {
            queue.feed().restart(source, changes);
            source.advance(source.offset() + 1, Optional.empty(), changes);
            source.count(Totals.Kind.GONE_BY_OPERATOR, 1, changes);
        }
    }

    /// Leases records, and removes those that an operator has dropped. Leases again if none is left.
    List<LeasedRange> withoutDropped(Supplier<List<LeasedRange>> lease, Changes changes) {
        var kept = new ArrayList<LeasedRange>();
        List<LeasedRange> leased;
        do {
            leased = lease.get();
            leased.forEach(range -> addKept(range, kept, changes));
        } while (kept.isEmpty() && !leased.isEmpty());
        return kept;
    }

    private void addKept(LeasedRange range, List<LeasedRange> kept, Changes changes) {
        var source = queue.source(range.partition()).orElseThrow();
        if (marksOf(source).isEmpty()) {
            kept.add(range);
            return;
        }
        long from = range.start().value();
        long to = range.end().value();
        marksOf(source).stream()
                .filter(offset -> from <= offset && offset < to)
                .forEach(offset -> finish(source, offset, changes));
        source.slots(from, to).forEach(open -> kept.add(queue.range(open.slot())));
    }

    /// Removes a job before the cursor, and its mark. Returns 0 if the job was finished already, and otherwise 1.
    private long finish(Source source, long offset, Changes changes) {
        long openBefore = source.backlog().open();
        queue.parking().finish(source, offset, offset + 1, Totals.Kind.GONE_BY_OPERATOR, changes);
        for (var whole : source.slots(offset, offset + 1)) {
            var open = queue.slots().carve(whole, offset, offset + 1, changes);
            queue.settling().finish(open, Totals.Kind.GONE_BY_OPERATOR, changes);
        }
        store(
                source,
                marksOf(source).stream().filter(marked -> marked != offset).toList(),
                changes);
        return openBefore - source.backlog().open();
    }

    private static List<Long> marksOf(Source source) {
        return source.cursor().marks().dropped();
    }

    private static void store(Source source, List<Long> dropped, Changes changes) {
        var cursor = source.cursor();
        var marks = new Cursor.Marks(cursor.marks().repeatsBefore(), dropped, OptionalLong.empty(), source.singles());
        source.store(cursor.with(cursor.totals(), marks), changes);
    }
}
