package io.weirlog.replication.append;

import io.weirlog.common.Offset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Holds written appends in log order until they can be acknowledged. Only the partition's owner uses it.
public final class PendingAppends {
    private final ArrayDeque<Pending> queue = new ArrayDeque<>();
    private final int appendsMax;
    private long nearestDeadlineNanos = Long.MAX_VALUE;

    /// @param command answered when the safe end reaches `end`
    /// @param success the result to deliver then, still without the number of replicas
    public record Pending(AppendCommand command, Offset end, AppendResult.InLog success) {}

    public PendingAppends(int appendsMax) {
        this.appendsMax = appendsMax;
    }

    public boolean isFull() {
        return queue.size() >= appendsMax;
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /// Inserts in order of end offset. Ends arrive in ascending order, except those of duplicates.
    public void add(Pending pending) {
        if (queue.isEmpty() || pending.command.deadlineNanos() - nearestDeadlineNanos < 0) {
            nearestDeadlineNanos = pending.command.deadlineNanos();
        }
        if (queue.isEmpty() || !queue.getLast().end.isAfter(pending.end)) {
            queue.add(pending);
            return;
        }
        var later = new ArrayDeque<Pending>();
        while (!queue.isEmpty() && queue.getLast().end.isAfter(pending.end)) {
            later.addFirst(queue.removeLast());
        }
        queue.add(pending);
        queue.addAll(later);
    }

    /// Acknowledges all appends that end at or before `safeEnd`, as held by `holders` replicas.
    public void completeUpTo(Offset safeEnd, int holders) {
        for (var first = queue.peek(); first != null && !first.end.isAfter(safeEnd); first = queue.peek()) {
            queue.remove();
            first.command.complete(first.success.heldBy(holders));
        }
    }

    /// Times out appends that are past their deadline. Their records stay in the log and may still be committed.
    public void expire(long nowNanos) {
        if (queue.isEmpty() || nearestDeadlineNanos - nowNanos > 0) {
            return;
        }
        List<Pending> expired = new ArrayList<>();
        var nearest = Long.MAX_VALUE;
        for (var each = queue.iterator(); each.hasNext(); ) {
            var pending = each.next();
            var left = pending.command.deadlineNanos() - nowNanos;
            if (left <= 0) {
                each.remove();
                expired.add(pending);
            } else {
                nearest = Math.min(nearest, left);
            }
        }
        nearestDeadlineNanos = nowNanos + nearest;
        for (var pending : expired) {
            pending.command.complete(new AppendResult.Unknown(
                    AppendResult.UnknownCause.TIMED_OUT,
                    "written before offset " + pending.end + ", but not acknowledged before the deadline"));
        }
    }

    /// Completes all pending appends with the outcome that `result` returns for each.
    public void drain(Function<Pending, AppendResult> result) {
        for (var first = queue.poll(); first != null; first = queue.poll()) {
            first.command.complete(result.apply(first));
        }
    }
}
