package io.weirlog.coordinator.delay;

import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// One transaction of a delay step: the parcels that leave it, their destinations, and the step's new checkpoint.
public final class Move {
    /// The size limit of one move. Only a move of a single parcel may exceed it.
    private static final int BYTES_MAX = 1 << 20;
    private static final int PARTITIONS_MAX = 256;

    /// The number of deleted topics whose counts of dropped records are kept. Each checkpoint repeats all of them.
    private static final int DROPS_MAX = 32;

    private final List<StepLog.Held> taken = new ArrayList<>();
    private final SortedMap<TopicPartition, List<DelayedBatch>> delivered = new TreeMap<>();
    private final Map<TopicPartition, Integer> deliveredBytes = new TreeMap<>();
    private final SortedMap<Integer, List<DelayedBatch>> passed = new TreeMap<>();
    private final List<StepLog.Drop> drops;
    private long cursor;
    private long droppedRecords;
    private long bytes;

    Move(long cursor, StepLog.Checkpoint last) {
        this.cursor = cursor;
        this.droppedRecords = last.droppedRecords();
        this.drops = new ArrayList<>(last.drops());
    }

    /// Returns false if the parcel has to wait for the next move. The first parcel always fits.
    boolean add(StepLog.Held held, Target target, long nowMillis) {
        var parcel = held.parcel();
        long size = Math.max(parcel.content().batchBytes(), Tally.storedBytes(parcel));
        if (!taken.isEmpty() && (bytes + size > BYTES_MAX || delivered.size() == PARTITIONS_MAX)) {
            return false;
        }
        if (target instanceof Target.Superseded) {
            // The parcel only leaves the step.
        } else if (target instanceof Target.Deleted) {
            droppedRecords += parcel.content().count();
            countDrop(parcel.address().topic(), parcel.content().count());
        } else if (target instanceof Target.Restored(var address)) {
            pass(
                    DelaySteps.stepFor(parcel.dueMillis() - nowMillis),
                    new DelayedBatch(address, parcel.dueMillis(), 0, parcel.content()));
        } else if (parcel.dueMillis() > nowMillis) {
            // A postponed parcel gets here if this clock is behind. It must leave its next step as soon as it is due.
            pass(
                    DelaySteps.stepFor(parcel.dueMillis() - nowMillis),
                    new DelayedBatch(parcel.address(), parcel.dueMillis(), 0, parcel.content()));
        } else if (target instanceof Target.Open open && open.accepts(parcel.content())) {
            var partition = parcel.address().partition();
            int batchBytes =
                    deliveredBytes.getOrDefault(partition, 0) + parcel.content().batchBytes();
            if (batchBytes > open.batchBytesMax()) {
                return false;
            }
            deliveredBytes.put(partition, batchBytes);
            delivered.computeIfAbsent(partition, _ -> new ArrayList<>()).add(parcel);
        } else {
            pass(DelaySteps.stepAfter(parcel.postponements()), parcel.postponed());
        }
        bytes += size;
        taken.add(held);
        return true;
    }

    private void countDrop(String topic, long records) {
        var earlier = drops.stream().filter(drop -> drop.topic().equals(topic)).findFirst();
        earlier.ifPresent(drops::remove);
        drops.add(new StepLog.Drop(
                topic, records + earlier.map(StepLog.Drop::records).orElse(0L)));
        if (drops.size() > DROPS_MAX) {
            drops.removeFirst();
        }
    }

    private void pass(int step, DelayedBatch parcel) {
        passed.computeIfAbsent(step, _ -> new ArrayList<>()).add(parcel);
    }

    void advanceTo(long offset) {
        cursor = offset;
    }

    List<StepLog.Held> taken() {
        return taken;
    }

    /// The parcels that are due. Those of one partition fit one batch.
    public SortedMap<TopicPartition, List<DelayedBatch>> delivered() {
        return Collections.unmodifiableSortedMap(delivered);
    }

    /// The parcels that keep waiting, by their next step.
    public SortedMap<Integer, List<DelayedBatch>> passed() {
        return Collections.unmodifiableSortedMap(passed);
    }

    /// Returns the checkpoint to append to the log of the step that the parcels leave.
    public StepLog.Checkpoint checkpoint() {
        return new StepLog.Checkpoint(cursor, droppedRecords, List.copyOf(drops));
    }
}
