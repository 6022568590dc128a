package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement;
import java.util.List;
import java.util.Optional;

/// Puts at most one [QueueBug] into a machine: into its rules, or into the records and events as it reads them.
final class QueueSwitches extends Rules {
    private final Optional<QueueBug> bug;
    private final int partRecords;
    private boolean isSettling;

    QueueSwitches(Optional<QueueBug> bug, int partRecords) {
        this.bug = bug;
        this.partRecords = partRecords;
    }

    private boolean has(QueueBug one) {
        return bug.isPresent() && bug.get() == one;
    }

    @Override
    int partRecordsTarget() {
        return partRecords;
    }

    @Override
    boolean isLatest(long leaseNumber, Slot slot) {
        return has(QueueBug.OLD_RECEIPT_COUNTS) ? leaseNumber <= slot.lastLease() : super.isLatest(leaseNumber, slot);
    }

    @Override
    boolean isExhausted(Slot slot, QueueSettings settings) {
        return has(QueueBug.LOWERED_LIMIT_MISSED)
                ? slot.attempts() == settings.attemptsMax()
                : super.isExhausted(slot, settings);
    }

    @Override
    long room(WorkQueue queue) {
        if (has(QueueBug.LIMIT_IGNORES_RELEASED)) {
            return queue.settings().openMax()
                    - queue.slots().leased().stream().mapToLong(OpenSlot::count).sum();
        }
        return has(QueueBug.ROOM_WAKES_NOBODY) && isSettling ? 0 : super.room(queue);
    }

    @Override
    boolean isBlocked(Slot slot, Source source) {
        long key = slot.span().keyHash();
        if (has(QueueBug.RETRY_BREAKS_ORDER) && key != Offer.Run.NO_KEY) {
            return source.slots(0, slot.span().start()).stream()
                    .anyMatch(open ->
                            open.span().keyHash() == key && !(open.slot().state() instanceof Slot.Waiting));
        }
        return (has(QueueBug.KEY_STAYS_BLOCKED)
                        && key != Offer.Run.NO_KEY
                        && slot.lease().isPresent())
                || super.isBlocked(slot, source);
    }

    @Override
    boolean mustWait(long keyHash, Source source, KeyLines keys) {
        boolean overtakes = has(QueueBug.RETRY_BREAKS_ORDER)
                && keyHash != Offer.Run.NO_KEY
                && keys.lock(keyHash, source)
                        .filter(open -> open.slot().state() instanceof Slot.Waiting)
                        .isPresent();
        return !overtakes && super.mustWait(keyHash, source, keys);
    }

    @Override
    long millisAfterLoad(Slot slot, long wallMillis) {
        if (has(QueueBug.LEASE_WITHOUT_TIMER) && slot.state() instanceof Slot.Leased) {
            return Integer.MAX_VALUE;
        }
        return has(QueueBug.WAIT_LOST_AT_LOAD) && slot.state() instanceof Slot.Waiting
                ? 0
                : super.millisAfterLoad(slot, wallMillis);
    }

    QueueRecord replayed(QueueRecord record) {
        if (record instanceof QueueRecord.CursorChanged(var queue, var partition, var cursor)) {
            long offset = cursor.position().offset();
            if (has(QueueBug.LOAD_WITHIN_BATCH) && offset % 4 != 0) {
                return new QueueRecord.CursorChanged(queue, partition, cursor.at(Position.at(offset - offset % 4)));
            }
            if (has(QueueBug.SERIAL_NOT_STORED)) {
                return new QueueRecord.CursorChanged(queue, partition, cursor.withSerial(cursor.generation()));
            }
        }
        if (record instanceof QueueRecord.SlotChanged(var queue, var slot)) {
            if (has(QueueBug.GAP_LOST_AT_LOAD) && slot.attempts() == 0) {
                return Changes.tombstone(record);
            }
            if (has(QueueBug.DYING_NOT_RESUMED) && slot.death().isPresent() && !slot.isHeld()) {
                return new QueueRecord.SlotChanged(
                        queue, slot.in(new Slot.Waiting(Integer.MAX_VALUE, Integer.MAX_VALUE)));
            }
        }
        return has(QueueBug.ENDS_FORGOTTEN) && record instanceof QueueRecord.TransactionEnded
                ? Changes.tombstone(record)
                : record;
    }

    QueueEvent received(QueueEvent event) {
        isSettling = event instanceof QueueEvent.Requested(var _, var _, QueueRequest.Settle _);
        if (event instanceof QueueEvent.Requested(var now, var number, QueueRequest.Offered(var demand, var offer))) {
            return new QueueEvent.Requested(now, number, new QueueRequest.Offered(demand, misread(demand, offer)));
        }
        if (has(QueueBug.COMPACTED_STAYS_OPEN)
                && event instanceof QueueEvent.Requested(var now, var number, QueueRequest.Take take)) {
            var settlements = take.settlements().stream()
                    .map(each -> each.verdict() instanceof LeaseVerdict.Gone
                            ? new Settlement(
                                    each.claim(), each.partition(), each.start(), each.count(), LeaseVerdict.GIVE_BACK)
                            : each)
                    .toList();
            return new QueueEvent.Requested(
                    now,
                    number,
                    new QueueRequest.Take(
                            take.queue(), take.request(), take.call(), take.holder(), settlements, take.wish()));
        }
        return event;
    }

    private Offer misread(Demand demand, Offer offer) {
        if (has(QueueBug.TRUNCATION_IGNORES_EPOCH) && offer instanceof Offer.Truncated truncated) {
            return new Offer.Truncated(truncated.end(), Optional.empty());
        }
        if (offer
                instanceof
                Offer.Records(var logStart, var from, var runs, var next, var epoch, var end, var _, var _)) {
            if (has(QueueBug.START_MOVES_TOO_FAR) && logStart.value() > 0) {
                return new Offer.Records(from, from, runs, next, epoch, end);
            }
            if (has(QueueBug.LEASE_BEYOND_READ) && runs.size() == 1 && !demand.keys()) {
                var run = runs.getFirst();
                int count = (int) (next.value() - run.start().value());
                var longer = new Offer.Run(
                        run.start(),
                        count,
                        count * SimPartition.RECORD_BYTES,
                        run.epoch(),
                        run.timestampMillis(),
                        List.of());
                return new Offer.Records(logStart, from, List.of(longer), next, epoch, end);
            }
        }
        return offer;
    }
}
