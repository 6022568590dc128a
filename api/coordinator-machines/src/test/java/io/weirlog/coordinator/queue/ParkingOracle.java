package io.weirlog.coordinator.queue;

import static io.weirlog.common.Invariant.check;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.JobModel.Job;
import io.weirlog.coordinator.queue.JobModel.Phase;
import io.weirlog.coordinator.queue.message.QueueDescription;
import java.util.List;

/// Follows the jobs that a coordinator moves between slots and pages. The model leaves the moment of that open.
final class ParkingOracle {
    private final QueueSim sim;
    private final StoredState.Queue stored;
    private final JobModel model;
    private long firstRank;
    private long lastRank;
    private long recordsInSlots;
    private long begun;

    ParkingOracle(QueueSim sim, StoredState.Queue stored, JobModel model) {
        this.sim = sim;
        this.stored = stored;
        this.model = model;
    }

    /// A cursor has passed the job.
    void passed(Job job) {
        job.rank = ++lastRank;
    }

    void loaded() {
        begun = begun();
        recordsInSlots = stored.recordsInSlots();
        model.jobs.forEach(job -> job.hasSlot = true);
        stored.parked().stream()
                .filter(slot -> !stored.isVoid(slot))
                .flatMap(slot -> jobsOf(slot).stream())
                .forEach(job -> {
                    job.hasSlot = false;
                    job.wasParked = true;
                });
    }

    /// Follows the records of a step. Its leases to workers are checked later.
    void written() {
        long begunMax = Math.max(begun, model.settings.openMax());
        begun = begun();
        check(begun <= begunMax, "Q10: %d jobs are begun and unfinished", begun);
        long before = recordsInSlots;
        recordsInSlots = stored.recordsInSlots();
        check(recordsInSlots <= Math.max(before, model.settings.openMax()), "Q10: %d records are open", recordsInSlots);
        stored.parked().reversed().forEach(slot -> jobsOf(slot).forEach(job -> parked(job, slot)));
        for (var slot : stored.slots.values()) {
            if (slot.death().isPresent() || !slot.isHeld()) {
                jobsOf(slot).forEach(job -> job.hasSlot = true);
            }
        }
        model.advance();
    }

    /// Dying jobs with a worker's lease count, because a late report can still save them.
    private long begun() {
        return stored.parkedRetries()
                + stored.slots.values().stream()
                        .filter(slot -> slot.death().isEmpty()
                                || slot.lease()
                                        .filter(lease -> !lease.ofMover())
                                        .isPresent())
                        .mapToLong(slot -> slot.span().count())
                        .sum();
    }

    private void parked(Job job, Slot as) {
        if (job.hasSlot && job.phase == Phase.WAITING) {
            long step = Math.max(1, Long.highestOneBit(job.waitMillis / 16));
            job.dueMillis += Math.floorMod(-job.dueMillis, step);
            check(
                    as.state() instanceof Slot.Waiting wait
                            && wait.dueWallMillis() - model.wallMillis >= job.dueMillis - model.nowMillis,
                    "Q6: %s would return early from %s",
                    job,
                    as);
            sim.count(job.dying ? "dying jobs parked" : "retries parked");
        } else if (!job.wasParked) {
            sim.count("blocked jobs parked");
        }
        job.rank = job.hasSlot ? --firstRank : job.rank;
        job.hasSlot = false;
        job.wasParked = true;
    }

    /// Retention and checkpoints take all records before a partition's start for finished.
    void checkStarts(QueueDescription queue) {
        for (var partition : queue.partitions()) {
            long start = partition.start().map(Offset::value).orElse(0L);
            var earlier = model.where(job -> job.partition.id.equals(partition.partition()) && job.offset() < start);
            check(earlier.isEmpty(), "Q3: %s lie before the start of %s", earlier, partition);
        }
    }

    private List<Job> jobsOf(Slot slot) {
        var span = slot.span();
        return model.where(job ->
                job.offset() >= span.start() && job.offset() < span.end() && job.partition.id.equals(span.partition()));
    }
}
