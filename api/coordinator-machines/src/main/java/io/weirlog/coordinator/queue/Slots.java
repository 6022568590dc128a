package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Offer;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongConsumer;

/// The slots of one queue. All changes go through this class, which keeps the log and the indexes consistent.
final class Slots {
    private final String queue;
    private final BitSet numbers = new BitSet();
    private final SlotIndex<Long> timed = new SlotIndex<>(OpenSlot::dueMillis);
    private final SlotIndex<Long> dying = new SlotIndex<>(OpenSlot::dueMillis);
    private final SlotIndex<UUID> byRequest =
            new SlotIndex<>(open -> open.lease().request());
    private final SlotIndex<String> byHolder =
            new SlotIndex<>(open -> open.lease().holder());
    private final SlotIndex<Long> byProducer = new SlotIndex<>(
            open -> ((Slot.Pending) open.slot().state()).transaction().producerId());
    private final SlotIndex<Long> byKey = new SlotIndex<>(open -> open.span().keyHash());
    private final SlotIndex<TopicPartition> waiting =
            new SlotIndex<>(open -> open.span().partition());
    private final LongConsumer keyChanged;
    /// All slot numbers below this one are in use.
    private int freeFrom;

    private long records;
    private long reasonBytes;
    private long waitingRecords;
    private long dyingRecords;
    private boolean hasHadPending;

    /// @param keyChanged receives the hash of each key that gets or loses a slot
    Slots(String queue, LongConsumer keyChanged) {
        this.keyChanged = keyChanged;
        this.queue = queue;
    }

    long records() {
        return records;
    }

    long reasonBytes() {
        return reasonBytes;
    }

    long waitingRecords() {
        return waitingRecords;
    }

    long dyingRecords() {
        return dyingRecords;
    }

    SlotIndex<TopicPartition> waiting() {
        return waiting;
    }

    Collection<OpenSlot> withKey(long keyHash) {
        return byKey.view(keyHash);
    }

    /// The lease or wait that ends first.
    Optional<OpenSlot> nextDue() {
        return timed.first();
    }

    /// The slot that has waited longest for a mover.
    Optional<OpenSlot> nextDying() {
        return dying.first();
    }

    List<OpenSlot> leasedBy(UUID request) {
        return byRequest.with(request);
    }

    /// The slots of the takes after `request`, up to and including `last`.
    List<OpenSlot> leasedBetween(UUID request, UUID last) {
        return byRequest.between(request, last);
    }

    List<OpenSlot> leasedTo(String holder) {
        return byHolder.with(holder);
    }

    /// The slots that are leased to workers.
    Collection<OpenSlot> leased() {
        return byHolder.all();
    }

    List<OpenSlot> pendingIn(long producerId) {
        return byProducer.with(producerId);
    }

    void notePending() {
        hasHadPending = true;
    }

    /// Whether a transaction has had receipts here, as far as the replayed log shows.
    boolean hasHadPending() {
        return hasHadPending;
    }

    boolean hasPending() {
        return !byProducer.all().isEmpty();
    }

    /// Adds a slot that is in the log already.
    void restore(OpenSlot open) {
        numbers.set(open.slot().number());
        index(open, true);
        keyChanged.accept(open.span().keyHash());
    }

    /// Creates a ready slot for the records.
    OpenSlot open(Source source, Slot.Span span, Changes changes) {
        return open(source, Slot.unbegun(span), span, changes);
    }

    /// Creates a slot for the records, in the same state as `like`.
    OpenSlot open(Source source, Slot like, Slot.Span span, Changes changes) {
        var slot = like.with(freeNumber(), span);
        return add(new OpenSlot(slot, source, changes.nowMillis(), Recipients.UNKNOWN), changes);
    }

    private OpenSlot add(OpenSlot open, Changes changes) {
        restore(open);
        changes.create(new QueueRecord.SlotChanged(queue, open.slot()));
        return open;
    }

    private int freeNumber() {
        freeFrom = numbers.nextClearBit(freeFrom);
        return freeFrom;
    }

    /// Replaces a slot, and writes a record only if its persistent state has changed.
    void replace(OpenSlot old, OpenSlot changed, Changes changes) {
        index(old, false);
        index(changed, true);
        if (changed.span().keyHash() != old.span().keyHash()) {
            releaseKey(old);
        }
        if (!changed.slot().equals(old.slot())) {
            changes.put(new QueueRecord.SlotChanged(queue, changed.slot()));
        }
    }

    /// Splits a slot, and returns the piece between the offsets. The other pieces keep their state in their own slots.
    OpenSlot carve(OpenSlot open, long fromOffset, long toOffset, Changes changes) {
        long from = Math.max(fromOffset, open.start());
        long to = Math.min(toOffset, open.end());
        int number = open.slot().number();
        if (from > open.start()) {
            replace(open, open.part(number, open.start(), from), changes);
            if (to < open.end()) {
                add(open.part(freeNumber(), to, open.end()), changes);
            }
        } else if (to < open.end()) {
            replace(open, open.part(number, to, open.end()), changes);
        } else {
            return open;
        }
        return add(open.part(freeNumber(), from, to), changes);
    }

    void free(OpenSlot open, Changes changes) {
        int number = open.slot().number();
        index(open, false);
        releaseKey(open);
        numbers.clear(number);
        freeFrom = Math.min(freeFrom, number);
        changes.put(new QueueRecord.SlotFreed(queue, number));
    }

    private void releaseKey(OpenSlot former) {
        former.source().unblockAfter(former.span());
        keyChanged.accept(former.span().keyHash());
    }

    /// Frees slots that an earlier record has invalidated. If their tombstones are lost, the next replay frees them.
    void freeVoid(List<OpenSlot> slots, Changes changes) {
        for (var open : slots) {
            free(open, changes);
            changes.mayEndPart();
        }
    }

    private void index(OpenSlot open, boolean contained) {
        var slot = open.slot();
        long count = contained ? open.count() : -open.count();
        records += count;
        if (slot.death().isPresent()) {
            dyingRecords += count;
            reasonBytes += count * QueueMemory.reasonBytes(slot.death().get().reason());
        }
        if (slot.span().keyHash() != Offer.Run.NO_KEY) {
            byKey.set(open, contained);
        }
        open.source().index(open, contained);
        switch (slot.state()) {
            case Slot.Ready _ -> {
                if (slot.death().isPresent()) {
                    dying.set(open, contained);
                }
            }
            case Slot.Leased _ -> {
                timed.set(open, contained);
                if (!open.lease().ofMover()) {
                    byRequest.set(open, contained);
                    byHolder.set(open, contained);
                }
            }
            case Slot.Waiting _ -> {
                timed.set(open, contained);
                // A job suspected of a crash is never parked: the jobs of a page share their state and deliveries.
                if (!slot.isSuspect()) {
                    waiting.set(open, contained);
                    waitingRecords += count;
                }
            }
            case Slot.Pending _ -> {
                byProducer.set(open, contained);
                notePending();
            }
        }
    }
}
