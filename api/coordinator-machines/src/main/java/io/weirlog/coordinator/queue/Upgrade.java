package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.Totals;

/// Converts a queue that version 0.3.0 stored, when it is loaded.
final class Upgrade {
    private Upgrade() {}

    /// Writes the queue and its cursors in one part, so that they are converted exactly once.
    static void convert(WorkQueue queue, Topics topics, Changes changes) {
        var meta = queue.meta();
        var former = Totals.ZERO.plus(new Totals.Intake(meta.formerTotals().finished(), 0, 0));
        queue.store(meta.withControls().afterCursorsChanged(meta.metadataIndex(), queue.serial(), former), changes);
        for (var source : queue.sources()) {
            // The sources have no roles yet.
            boolean ofDeadTopic = topics.name(source.partition().topicId())
                    .filter(name -> !meta.settings().topics().containsKey(name))
                    .isPresent();
            source.jobCounts().open(ofDeadTopic, changes);
        }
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
