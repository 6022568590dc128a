package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.LastTransaction;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.MemoryShares;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Receipts that are settled by transactions (Q9).
///
/// The last ended transaction of each producer is remembered. A late `Hold` would otherwise stay pending for ever.
final class PendingReceipts {
    private static final int ENDED_BYTES = 160;
    private static final int ENDED_MIN = 64;
    private static final int ENDED_MAX = 50_000;

    private final MemoryBudget budget;
    private final MemoryShares shares;
    /// The entries are in log order, so the producer that has been idle longest is first.
    private final SequencedMap<Long, LastTransaction> ended = new LinkedHashMap<>();

    private final NavigableMap<String, WorkQueue> queuesWithPending = new TreeMap<>();

    PendingReceipts(MemoryBudget budget, MemoryShares shares) {
        this.budget = budget;
        this.shares = shares;
    }

    void remember(long producerId, LastTransaction last) {
        if (ended.putLast(producerId, last) == null) {
            shares.add(MemoryShares.UNKNOWN_USER, ENDED_BYTES);
        }
    }

    void forget(long producerId) {
        if (ended.remove(producerId) != null) {
            shares.add(MemoryShares.UNKNOWN_USER, -ENDED_BYTES);
        }
    }

    Stream<QueueRecord> records() {
        return ended.entrySet().stream().map(each -> new QueueRecord.TransactionEnded(each.getKey(), each.getValue()));
    }

    /// Notes whether a queue that has changed has pending records.
    void track(WorkQueue queue) {
        if (queue.slots().hasPending()) {
            queuesWithPending.put(queue.name(), queue);
        } else {
            queuesWithPending.remove(queue.name());
        }
    }

    QueueReply hold(WorkQueue queue, QueueRequest.Hold hold, Changes changes) {
        var last = ended.get(hold.transaction().producerId());
        if (last != null && hold.transaction().number() <= last.transaction()) {
            return new QueueReply.Refused(
                    QueueError.TRANSACTION_ENDED, "the transaction has ended: these receipts are not settled with it");
        }
        if (queue.settling().isHandedOver(changes)) {
            return new QueueReply.Refused(
                    QueueError.STALE_RECEIPT, "this cluster is demoted, so the jobs run again in the primary");
        }
        var pending = new Slot.Pending(hold.transaction());
        var singles = hold.receipts().stream()
                .map(receipt -> receipt.settle(LeaseVerdict.DONE))
                .toList();
        var ranges =
                Settling.groupAdjacent(singles).stream().map(Settling::join).toList();
        for (var range : ranges) {
            var refusal = refusal(queue, range, pending);
            if (refusal.isPresent()) {
                return refusal.get();
            }
        }
        for (var range : ranges) {
            for (var whole : queue.settling().slotsOf(range)) {
                if (!whole.slot().state().equals(pending)) {
                    var open = queue.slots().carve(whole, range.start().value(), range.end(), changes);
                    queue.slots().replace(open, open.with(open.resumed().in(pending), changes.nowMillis()), changes);
                    changes.mayEndPart();
                }
            }
        }
        return new QueueReply.Accepted();
    }

    private static Optional<QueueReply> refusal(WorkQueue queue, Settlement range, Slot.Pending pending) {
        var slots = queue.settling().slotsOf(range);
        boolean stale = !Settling.covers(slots, range);
        boolean heldByOther = false;
        for (var open : slots) {
            switch (queue.settling().outcome(range.claim(), open.slot())) {
                case SETTLED -> {}
                case PENDING -> heldByOther |= !open.slot().state().equals(pending);
                case ALREADY_SETTLED, STALE -> stale = true;
            }
        }
        if (!stale && !heldByOther) {
            return Optional.empty();
        }
        var job = "a job of queue '%s' in partition %d, at or after offset %s,"
                .formatted(queue.name(), range.partition().partition(), range.start());
        return Optional.of(
                stale
                        ? new QueueReply.Refused(QueueError.STALE_RECEIPT, job + " is settled or was delivered again")
                        : new QueueReply.Refused(
                                QueueError.RECEIPT_PENDING, job + " is pending in another transaction: try again"));
    }

    /// Ends a transaction. The end is written last, so that a retry finishes the work if some records are lost.
    ///
    /// @param changed receives each queue that had pending records of the producer
    QueueReply end(QueueRequest.EndTransaction end, Consumer<WorkQueue> changed, Changes changes) {
        var last = ended.get(end.producerId());
        if (last != null && end.transaction() <= last.transaction()) {
            return new QueueReply.TransactionEnded(last.transaction());
        }
        for (var queue : List.copyOf(queuesWithPending.values())) {
            var slots = queue.slots().pendingIn(end.producerId());
            for (var open : slots) {
                if (open.slot().state() instanceof Slot.Pending(var transaction)
                        && transaction.number() <= end.transaction()) {
                    boolean commits = end.commits() && transaction.number() == end.transaction();
                    queue.settling()
                            .apply(
                                    open,
                                    commits ? LeaseVerdict.DONE : new LeaseVerdict.Extend(OptionalLong.empty()),
                                    changes);
                }
            }
            if (!slots.isEmpty()) {
                changed.accept(queue);
            }
        }
        var now = new LastTransaction(end.transaction(), changes.wallMillis());
        remember(end.producerId(), now);
        changes.put(new QueueRecord.TransactionEnded(end.producerId(), now));
        forgetSurplus(changes);
        return new QueueReply.TransactionEnded(end.transaction());
    }

    private void forgetSurplus(Changes changes) {
        int endedMax = Math.clamp(budget.bytesMax() / 8 / ENDED_BYTES, ENDED_MIN, ENDED_MAX);
        while (ended.size() > endedMax && !changes.isLarge()) {
            long oldest = ended.sequencedKeySet().getFirst();
            forget(oldest);
            changes.put(new QueueRecord.EndForgotten(oldest));
            changes.mayEndPart();
        }
    }
}
