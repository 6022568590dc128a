package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.List;

/// Moves a queue's jobs between slots and pages.
///
/// A few waiting jobs keep their slots and their exact times. Once there are more, all are parked, with their due times
/// rounded up so that they can share pages. A job for which the pages have no room keeps its slot.
final class Parking {
    /// Rounding delays a parked job by at most its wait divided by this number.
    private static final int STEPS_PER_WAIT = 16;

    private static final int ROOM_PER_WAITING_JOB = 8;
    /// The target number of dying jobs in slots. Parked jobs are reopened for the movers until it is reached.
    private static final int DYING_JOBS_TARGET = 1000;

    private final WorkQueue queue;
    private boolean mayHaveBlockedSlots = true;

    Parking(WorkQueue queue) {
        this.queue = queue;
    }

    long nextMillis() {
        return queue.pages().nextDue().map(Parked::dueMillis).orElse(Long.MAX_VALUE);
    }

    void advance(Changes changes) {
        if (mayHaveBlockedSlots) {
            List.copyOf(queue.sources()).reversed().forEach(source -> parkBlocked(source, changes));
            mayHaveBlockedSlots = false;
        }
        long waiting = queue.slots().waitingRecords();
        if (waiting > 0
                && (queue.pages().nextDue().isPresent()
                        || waiting > Math.min(QueueLimits.waitingSlotsMax(), queue.room() / ROOM_PER_WAITING_JOB))) {
            parkWaiting(changes);
        }
        while (nextMillis() <= changes.nowMillis() && !changes.isLarge()) {
            queue.pages().wake(queue.pages().nextDue().orElseThrow(), changes);
            changes.mayEndPart();
        }
        releaseDoomed(changes);
    }

    /// Parks the blocked jobs that version 0.3.0 kept in slots. It begins with the last job, so that a key's slots
    /// precede its pages even if later record batches are lost.
    private void parkBlocked(Source source, Changes changes) {
        for (var open : source.slots().reversed()) {
            if (source.hasKeyBefore(open.span()) && open.slot().lastLease() == 0) {
                park(open, open.slot(), 0, changes);
            }
        }
    }

    private void parkWaiting(Changes changes) {
        var waiting = queue.slots().waiting();
        for (var next = waiting.first(); next.isPresent(); ) {
            var open = next.get();
            var partition = open.source().partition();
            if (open.slot().state() instanceof Slot.Waiting wait
                    && open.dueMillis() > changes.nowMillis()
                    && queue.memory().admitsParking()) {
                long step = Math.max(1, Long.highestOneBit(wait.millis() / STEPS_PER_WAIT));
                long dueMillis = Math.ceilDiv(open.dueMillis(), step) * step;
                long millis = dueMillis - changes.nowMillis();
                park(open, open.slot().in(new Slot.Waiting(changes.wallMillis() + millis, millis)), dueMillis, changes);
                next = waiting.firstFrom(partition);
            } else {
                next = waiting.firstAfter(partition);
            }
        }
    }

    private void park(OpenSlot open, Slot as, long dueMillis, Changes changes) {
        queue.pages().add(open.source(), as, OffsetSet.range(open.start(), open.end()), dueMillis, true, changes);
        queue.slots().free(open, changes);
        changes.mayEndPart();
    }

    /// Reopens dying jobs for the movers, and applies a lowered limit of attempts. Workers keep half of the capacity.
    private void releaseDoomed(Changes changes) {
        for (var next = queue.pages().nextDoomed();
                next.isPresent();
                next = queue.pages().nextDoomed()) {
            var parked = next.get();
            long dying = queue.slots().dyingRecords();
            long count = Math.min(DYING_JOBS_TARGET - dying, Math.ceilDiv(queue.room() - dying, 2));
            if (queue.settings().deadTopic().isEmpty()) {
                finish(parked, 0, Long.MAX_VALUE, Totals.Kind.DEAD, changes);
            } else if (count > 0 && !parked.source().awaitsRestore()) {
                queue.settling().review(reopen(parked, Math.min(count, parked.available()), changes), changes);
            } else {
                return;
            }
            changes.mayEndPart();
        }
    }

    /// Gives a slot to the first jobs of a page.
    OpenSlot reopen(Parked parked, long count, Changes changes) {
        long from = parked.start();
        long to = from + count;
        var slots = queue.slots();
        // A job is stored twice only in the log of an uncleanly elected replica; see Replay.
        parked.source().slots(from, to).forEach(open -> slots.free(slots.carve(open, from, to, changes), changes));
        queue.pages().remove(parked, from, to, changes);
        return slots.open(
                parked.source(),
                parked.first().in(Slot.READY),
                parked.first().span().part(from, to),
                changes);
    }

    /// Finishes the parked jobs between the offsets.
    void finish(Source source, long from, long to, Totals.Kind kind, Changes changes) {
        for (var parked : source.pages().between(from, to)) {
            changes.mayEndPart();
            finish(parked, from, to, kind, changes);
        }
    }

    private void finish(Parked parked, long from, long to, Totals.Kind kind, Changes changes) {
        parked.source().count(kind, queue.pages().remove(parked, from, to, changes), changes);
    }

    /// Ends the waits of the parked retries between the offsets, and returns their number.
    long wake(Source source, long from, long to, Changes changes) {
        long jobs = 0;
        for (var parked : source.pages().between(from, to)) {
            var woken = parked.offsets().slice(from, to);
            if (parked.isWaiting() && !parked.isDying() && woken.count() > 0) {
                changes.mayEndPart();
                if (woken.count() == parked.offsets().count()) {
                    queue.pages().wake(parked, changes);
                } else {
                    queue.pages().remove(parked, from, to, changes);
                    // Jobs that are woken individually share one page, which is served before all other retries.
                    queue.pages().add(source, parked.first().in(Slot.READY), woken, Long.MIN_VALUE, true, changes);
                }
                jobs += woken.count();
            }
        }
        return jobs;
    }
}
