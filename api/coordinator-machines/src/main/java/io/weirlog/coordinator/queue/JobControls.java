package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.RequestChecks;
import java.util.function.Function;

/// Applies an operator's actions to a queue and to single jobs.
final class JobControls {
    private JobControls() {}

    static QueueReply apply(WorkQueue queue, QueueRequest.Control control, Changes changes) {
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
                in(queue, partition, source -> queue.drops().drop(source, offset.value(), changes));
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
}
