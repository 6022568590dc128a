package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.RequestChecks;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.stream.Stream;

/// Kicks one dead letter. The cursor cannot pass older letters that stay dead, so the letter gets its slot at once,
/// ahead of the cursor. It is noted in [Cursor.Marks#singles], which hides it from all later offers.
final class SingleKicks {
    private SingleKicks() {}

    /// Kicks nothing unless the scan has ended at the named letter.
    static QueueReply kick(WorkQueue queue, QueueRequest.Kick kick, LetterScan over, Changes changes) {
        var single = kick.single().orElseThrow();
        var counted = over.counted().stream()
                .filter(each -> each.end() == single.end())
                .findFirst();
        if (counted.isEmpty()) {
            return over.trouble().map(queue.kicks()::busy).orElse(new QueueReply.Kicked(0));
        }
        var source = counted.get().source();
        boolean overtakes = over.found() > 1;
        if (overtakes
                && source.singles().stream().filter(at -> at >= source.offset()).count() >= Drops.MARKS_MAX) {
            return RequestChecks.invalid(
                    "%d dead jobs of this partition were kicked before older ones: kick those first, or seek past them"
                            .formatted(Drops.MARKS_MAX));
        }
        if (overtakes && queue.fairness().firstAttemptRoomIn(source, queue.room()) == 0) {
            return queue.kicks().busy("it has no room for another open job");
        }
        if (!single.onlyCounts()) {
            queue.store(queue.meta().remembering(kick.request(), 1), changes);
            queue.letters().store(Math.max(0, queue.meta().letters() - 1), 0, changes);
            if (overtakes) {
                open(queue, source, single.end() - 1, over.lastRun().orElseThrow(), changes);
            } else {
                queue.letters().kick(counted.get(), false, changes);
            }
        }
        return new QueueReply.Kicked(1);
    }

    /// The job has no key, because it leaves the order of its partition on purpose.
    private static void open(WorkQueue queue, Source source, long offset, Offer.Run run, Changes changes) {
        var cursor = source.cursor();
        var old = cursor.marks();
        var singles = Stream.concat(old.singles().stream().filter(at -> at >= source.offset()), Stream.of(offset));
        var marks = new Cursor.Marks(
                old.repeatsBefore(),
                old.dropped(),
                old.began(),
                singles.sorted().toList());
        source.store(cursor.with(cursor.totals().plus(new Totals.Intake(0, 0, 1)), marks), changes);
        var span = new Slot.Span(
                source.partition(),
                cursor.generation(),
                offset,
                1,
                run.epoch(),
                Math.max(1, run.bytes() / run.count()),
                run.timestampMillis(),
                Offer.Run.NO_KEY);
        queue.slots().open(source, span, changes);
        queue.feed().restart(source, changes);
    }
}
