package io.weirlog.coordinator.queue;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// The slots of one queue. Each change passes here, which keeps the log and all indexes in step.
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
    /// All slot numbers below this one are in use.
    private int freeFrom;

    private long records;
    private long reasonBytes;

    Slots(String queue) {
        this.queue = queue;
    }

    long records() {
        return records;
    }

    long reasonBytes() {
        return reasonBytes;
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

    boolean hasPending() {
        return !byProducer.all().isEmpty();
    }

    /// Adds a slot that is in the log already.
    void restore(OpenSlot open) {
        numbers.set(open.slot().number());
        index(open, true);
    }

    /// Opens records as ready.
    OpenSlot open(Source source, Slot.Span span, Changes changes) {
        var slot = new Slot(freeNumber(), span, Slot.READY, 0, Optional.empty(), 0, Optional.empty());
        return add(new OpenSlot(slot, source, changes.nowMillis(), OptionalLong.empty()), changes);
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

    /// Writes a record only if the stored part differs.
    void replace(OpenSlot old, OpenSlot changed, Changes changes) {
        index(old, false);
        index(changed, true);
        if (!changed.slot().equals(old.slot())) {
            changes.put(new QueueRecord.SlotChanged(queue, changed.slot()));
        }
    }

    /// Returns a slot with those of its records that lie between the offsets. The others stay as they are, in other
    /// slots.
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
        open.source().unblockAfter(open.span());
        numbers.clear(number);
        freeFrom = Math.min(freeFrom, number);
        changes.put(new QueueRecord.SlotFreed(queue, number));
    }

    /// Frees slots that an earlier record has made void. A load frees those whose tombstones were lost.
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
            reasonBytes += count * QueueMemory.reasonBytes(slot.death().get().reason());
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
            case Slot.Waiting _ -> timed.set(open, contained);
            case Slot.Pending _ -> byProducer.set(open, contained);
        }
    }
}
