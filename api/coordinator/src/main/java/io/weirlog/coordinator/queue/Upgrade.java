package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.Totals;

/// Converts a queue that was stored below feature level 4.
final class Upgrade {
    /// Brokers check the level before they ask, so only a coordinator with older metadata gives this reply.
    static final QueueReply NOT_YET = new QueueReply.Refused(
            QueueError.COORDINATOR_LOADING, "the queue's coordinator has not reached feature level 4 yet: try again");

    private Upgrade() {}

    /// Writes the queue and its cursors in one part, so that they are converted exactly once.
    static void raise(WorkQueue queue, Topics topics, Changes changes) {
        var former =
                Totals.ZERO.plus(new Totals.Intake(queue.meta().formerTotals().finished(), 0, 0));
        queue.store(
                queue.meta().withControls().afterCursorsChanged(topics.metadataIndex(), queue.serial(), former),
                changes);
        queue.sources().forEach(source -> source.jobCounts().open(changes));
        queue.sources().forEach(source -> keepSuspects(queue, source, changes));
    }

    /// Marks records as suspects if they ran alone and their last lease expired. Only expired leases stay in slots.
    private static void keepSuspects(WorkQueue queue, Source source, Changes changes) {
        for (var open : source.slots()) {
            var slot = open.slot();
            if (slot.state() instanceof Slot.Ready
                    && slot.lease().isPresent()
                    && slot.attempts() >= Attempts.shared(queue.settings())) {
                queue.slots().replace(open, open.with(slot.withCrashes(1), open.dueMillis()), changes);
                changes.mayEndPart();
            }
        }
    }
}
