package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.Consumer;

/// Leases dying records to the coordinator's movers, which copy them to the dead topic. Queues take turns.
final class DyingTakes {
    private static final UUID NO_REQUEST = new UUID(0, 0);

    private final SequencedMap<String, WorkQueue> queuesWithDying = new LinkedHashMap<>();
    private final Deque<Waiter> waiting = new ArrayDeque<>();

    private record Waiter(RequestNumber number, QueueRequest.TakeDying take, long deadlineMillis) {}

    /// Notes whether a queue that has changed has records for a mover.
    void track(WorkQueue queue) {
        // Wait for the queue's start offsets in the dead topic: a dead letter written earlier could never be kicked.
        if (queue.slots().nextDying().isPresent()
                && queue.deadSources()
                        .allMatch(source -> source.cursor().unresolved().isEmpty())) {
            queuesWithDying.putIfAbsent(queue.name(), queue);
        } else {
            queuesWithDying.remove(queue.name());
        }
    }

    void take(RequestNumber number, QueueRequest.TakeDying take, Changes changes) {
        waiting.addLast(new Waiter(
                number, take, changes.nowMillis() + Math.min(take.waitMillis(), QueueLimits.WAIT_MILLIS_MAX)));
    }

    long nextMillis() {
        long next = Long.MAX_VALUE;
        for (var waiter : waiting) {
            next = Math.min(next, waiter.deadlineMillis());
        }
        return next;
    }

    /// @param changed receives each queue whose records were leased
    void serve(Consumer<WorkQueue> changed, Changes changes) {
        for (var line = waiting.iterator(); line.hasNext(); ) {
            var waiter = line.next();
            var next = queuesWithDying.pollFirstEntry();
            if (next != null) {
                line.remove();
                changes.reply(waiter.number(), lease(next.getValue(), waiter.take(), changes));
                changed.accept(next.getValue());
            } else if (waiter.deadlineMillis() <= changes.nowMillis()) {
                line.remove();
                changes.replyDecided(waiter.number(), new QueueReply.Dying(List.of()));
            }
        }
    }

    private static QueueReply lease(WorkQueue queue, QueueRequest.TakeDying take, Changes changes) {
        var lease = new Slot.Lease(NO_REQUEST, "", take.leaseMillis(), true);
        var ranges = new ArrayList<QueueReply.DyingRange>();
        long recordsLeft = Math.min(take.recordsMax(), QueueLimits.JOBS_MAX);
        long bytesLeft = take.bytesMax();
        for (var next = queue.slots().nextDying();
                next.isPresent();
                next = queue.slots().nextDying()) {
            var whole = next.get();
            long count = Math.min(
                    recordsLeft,
                    Math.max(ranges.isEmpty() ? 1 : 0, bytesLeft / whole.span().bytesEach()));
            if (count == 0) {
                break;
            }
            var open = queue.slots().carve(whole, whole.start(), whole.start() + count, changes);
            var range = queue.lease(open, lease, Recipients.UNKNOWN, changes);
            ranges.add(new QueueReply.DyingRange(
                    queue.name(),
                    queue.meta().user(),
                    queue.settings(),
                    range,
                    open.slot().death().orElseThrow(),
                    queue.meta().letterState().redriver()));
            recordsLeft -= range.count();
            bytesLeft -= range.bytes();
        }
        return new QueueReply.Dying(ranges);
    }
}
