package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.DamagedLog;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.LogRepair;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.replication.core.RepairMachine;
import io.weirlog.replication.core.RepairMachine.Effect;
import io.weirlog.replication.core.RepairPace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives the reports of damage in one replica's log, and repairs it in [rounds][RepairRound] (L3).
///
/// [RepairMachine] decides, and this class carries out its effects. Any thread may call [#reported], [#damage], [#read]
/// and [#skip]. Only the owner thread may call the other methods.
public final class RepairManager {
    private static final Logger LOG = LoggerFactory.getLogger(RepairManager.class);

    private static final int ANSWER_BYTES = 1 << 20;
    private static final int SUSPECTS_MAX = 64;

    private final PartitionContext host;
    private final HostServices services;
    private final PublishedView published;
    private final DiskFailureHandler diskFailures;
    private final LogMaintenance maintenance;
    private final RepairMachine machine;
    /// Guarded by itself, because any thread reports.
    private final List<OffsetRange> suspects = new ArrayList<>();

    /// The known damage of a log that was closed. It is verified only after the reopening, so as not to delay that.
    private final List<OffsetRange> formerMarks = new ArrayList<>();

    private volatile @Nullable LogRepair log;
    private volatile ReplicaDamage lastRound = ReplicaDamage.NONE;
    private @Nullable Closed closed;
    private List<OffsetRange> consent = List.of();

    /// A log that damage keeps from being opened or written.
    ///
    /// @param mayBeTransient whether a read error can explain the failure
    /// @param reopen opens the log unchanged
    /// @param replace sets the log aside and opens an empty one
    public record Closed(DamagedLog log, boolean mayBeTransient, Runnable reopen, Runnable replace) {}

    RepairManager(
            PartitionContext host,
            HostServices services,
            PublishedView published,
            DiskFailureHandler diskFailures,
            LogMaintenance maintenance) {
        this.host = host;
        this.services = services;
        this.published = published;
        this.diskFailures = diskFailures;
        this.maintenance = maintenance;
        this.machine = diskFailures.machine();
    }

    /// See `ReplicaRepairs.damaged`.
    public void reported(OffsetRange range) {
        var current = log;
        if (current != null
                && current.damaged().stream().noneMatch(mark -> mark.encloses(range))
                && current.segmentsOf(range).filter(this::suspect).isPresent()) {
            host.later(this::want);
        }
    }

    /// Returns whether the range is new.
    private boolean suspect(OffsetRange range) {
        synchronized (suspects) {
            if (suspects.stream().anyMatch(known -> known.from().equals(range.from()) || known.encloses(range))) {
                suspects.replaceAll(known -> known.from().equals(range.from()) ? known.span(range) : known);
                return false;
            }
            suspects.add(suspects.size() == SUSPECTS_MAX ? suspects.removeLast().span(range) : range);
            return true;
        }
    }

    public ReplicaDamage damage() {
        var marks = marks();
        var last = lastRound;
        return marks.isEmpty() ? ReplicaDamage.NONE : new ReplicaDamage(marks, last.lost(), last.unanswered());
    }

    private List<OffsetRange> marks() {
        var current = log;
        return current == null ? List.of() : current.damaged();
    }

    /// See `ReplicaRepairs.readForRepair`.
    public RepairAnswer read(RepairRequest request) {
        var current = log;
        try {
            return current == null ? new RepairAnswer.Unavailable() : current.read(request, ANSWER_BYTES);
        } catch (IOException | LogClosedException e) {
            LOG.debug("{} cannot be read for a repair", host.name(), e);
            return new RepairAnswer.Unavailable();
        }
    }

    /// See `ReplicaRepairs.skipLost`.
    public List<OffsetRange> skip(OffsetRange within) {
        var given = damage().lost().stream().filter(within::encloses).toList();
        if (!given.isEmpty()) {
            host.later(() -> {
                consent = Stream.concat(consent.stream(), given.stream())
                        .distinct()
                        .toList();
                hurry();
            });
        }
        return given;
    }

    /// Subscribes to the damage reports of a newly opened log.
    void watch(LogRepair opened) {
        formerMarks.addAll(marks());
        if (closed == null) {
            formerMarks.forEach(mark -> opened.segmentsOf(mark).ifPresent(this::suspect));
            formerMarks.clear();
        }
        log = opened;
        lastRound = ReplicaDamage.NONE;
        consent = List.of();
        opened.onReport(this::reported);
        synchronized (suspects) {
            machine.wantRound(!suspects.isEmpty());
        }
        if (!machine.wantsRound()) {
            machine.pace().damageGone();
        }
    }

    /// A supplier may be back, or the replica may now be allowed to give up what it had to keep.
    void assigned(PartitionAssignment known, PartitionAssignment changed) {
        if (!known.metadata().equals(changed.metadata()) || !known.elections().equals(changed.elections())) {
            machine.pace().conditionsChanged();
        }
    }

    /// Keeps the partition out of service until a closed log is repaired or replaced.
    public void repair(Closed damaged, OffsetRange suspect) {
        if (published.isClosed()) {
            damaged.log().close();
            return;
        }
        machine.closed(log != null);
        closed = damaged;
        diskFailures.stopUntilRepaired(damaged.log().isRemnant());
        suspect(suspect);
        watch(damaged.log().repair());
        tick();
    }

    /// Drops the log when the partition is released, and closes it if it was offline for repair.
    void release() {
        if (closed != null) {
            closed.log().close();
        }
        closed = null;
        log = null;
    }

    /// Whether no damage is known or suspected.
    boolean isIdle() {
        return machine.isIdle() && marks().isEmpty();
    }

    boolean needsTicks() {
        return machine.wantsRound();
    }

    private void hurry() {
        machine.pace().hurry();
        want();
    }

    private void want() {
        machine.wantRound(true);
        tick();
    }

    void tick() {
        if (closed != null && closed.log().isRemnant()) {
            run(closed, machine.whileRemnant(diskFailures.standing(), closed.mayBeTransient(), services.nowMillis()));
            return;
        }
        var current = log;
        if (current == null || !machine.isRoundDue(services.nowMillis())) {
            return;
        }
        machine.running(true);
        if (services.repairs().enter(current.directory(), () -> host.later(() -> begin(current)))) {
            begin(current);
        }
    }

    private void begin(LogRepair current) {
        if (!current.equals(log)) {
            // The log was closed or reopened while the round waited.
            machine.running(false);
            services.repairs().leave(current.directory());
            return;
        }
        machine.roundBegun(services.nowMillis());
        if (machine.pace().verifiesMarks(services.nowMillis())) {
            current.damaged().forEach(mark -> current.segmentsOf(mark).ifPresent(this::suspect));
        }
        List<OffsetRange> taken;
        synchronized (suspects) {
            taken = List.copyOf(suspects);
            suspects.clear();
        }
        var options = new RepairRound.Options(
                machine.pace().attempt(),
                closed == null ? OptionalInt.empty() : OptionalInt.of(machine.closedRounds()),
                taken,
                consent,
                published.highWatermark(),
                diskFailures.standing(),
                maintenance::run,
                result -> ended(current, result));
        new RepairRound(host, services, current, options).start();
    }

    private void ended(LogRepair repaired, RepairRound.Result result) {
        machine.running(false);
        services.repairs().leave(repaired.directory());
        result.unverified().forEach(this::suspect);
        var marks = marks();
        var isSound = marks.isEmpty() && result.unverified().isEmpty();
        var round = new RepairPace.Round(isSound, result.repaired() > 0, result.verifiedBytes(), result.fetchedBytes());
        machine.roundEnded(round, services.nowMillis());
        if (!repaired.equals(log)) {
            return;
        }
        var found = result.found();
        var self = diskFailures.standing();
        note(new ReplicaDamage(marks, found.lost(), found.unanswered()));
        if (closed != null) {
            run(closed, machine.afterClosedRound(round, found, self, outline(closed.log()), services.nowMillis()));
        } else {
            RepairMachine.afterOpenRound(found, self).ifPresent(this::deleteBefore);
            found.blocked().ifPresent(diskFailures::closeIfIdle);
        }
    }

    private RepairMachine.ClosedLog outline(DamagedLog files) {
        var shortened = new ShortLog(files.repair().directory(), Optional.empty(), Optional.of(files.end()));
        return new RepairMachine.ClosedLog(
                files.end(),
                files::mayBeTornAt,
                shortened.mayServe(host.assignment(), services.self()),
                services.room().mayWrite(files.repair().directory(), files.sizeBytes()));
    }

    private void run(Closed damaged, Effect effect) {
        switch (effect) {
            case Effect.Wait() -> {}
            case Effect.Reopen() -> resume(damaged, damaged.reopen());
            case Effect.Replace() -> resume(damaged, damaged.replace());
            case Effect.DeleteBefore(var end) -> deleteBefore(damaged, end);
            case Effect.KeepAside(var from) -> keepAside(damaged, from);
            case Effect.Cut(var from) -> cut(damaged, from);
            case Effect.CheckLeader(var from) -> checkLeader(damaged, from);
        }
    }

    private void deleteBefore(Offset end) {
        if (maintenance.deleteDamaged(end, this::hurry)) {
            deleted(end);
        }
    }

    /// Deletes only the log's front. Replacing the log would drop later valid batches, which a damaged leader may need.
    private void deleteBefore(Closed damaged, Offset end) {
        var front = damaged.log().repair().segmentsOf(new OffsetRange(Offset.ZERO, end));
        if (front.isPresent()
                && !maintenance.isConfirmed(new OffsetRange(front.get().from(), end), this::hurry)) {
            return;
        }
        try {
            damaged.log().deleteRecordsBefore(end);
            machine.closedFrontDeleted();
            deleted(end);
        } catch (IOException e) {
            LOG.warn("{}: its damaged records cannot be deleted: {}", host.name(), e.getMessage());
        }
    }

    private void deleted(Offset end) {
        LOG.warn(
                "{}: the damaged records before {} are deleted, {}",
                host.name(),
                end,
                diskFailures.standing().isArchived(end) ? "and stay in the archive" : "as in another replica");
        machine.pace().hurry();
    }

    private void note(ReplicaDamage found) {
        if (found.isEmpty()) {
            consent = List.of();
        } else if (!found.equals(lastRound)) {
            LOG.error(
                    "{} is damaged at the offsets {} (L3). No replica supplies {}; brokers that gave no answer: {}",
                    host.name(),
                    found.offsets(),
                    found.lost(),
                    found.unanswered());
        }
        lastRound = found.isEmpty() ? ReplicaDamage.NONE : found;
    }

    private void checkLeader(Closed damaged, Offset from) {
        var asked = host.assignment();
        Consumer<Optional<Offset>> checked = failedAt ->
                run(damaged, machine.leaderChecked(diskFailures.standing(), failedAt, isCurrent(damaged, asked)));
        machine.running(true);
        new LeaderCopyCheck(
                        host,
                        services,
                        damaged.log(),
                        asked.leader().orElseThrow(),
                        committedEnd(damaged.log()),
                        checked)
                .checkFrom(from);
    }

    /// Returns the end of the records that this replica would refuse to truncate as a follower (R12).
    private Offset committedEnd(DamagedLog files) {
        var assignment = host.assignment();
        var isClean = assignment
                .elections()
                .cleanSince()
                .flatMap(since -> files.latestEpoch().filter(own -> !since.isAfter(own)))
                .isPresent();
        if (!isClean || assignment.logConfig().wasCompacted() || assignment.allowsLossAt(services.self())) {
            return Offset.ZERO;
        }
        var committed = services.watermarks()
                .ofFormerLife(assignment.id(), files.repair().directory())
                .filter(published.highWatermark()::isBefore)
                .orElse(published.highWatermark());
        return assignment
                .missedCut(files.latestEpoch(), files::endOffsetForEpoch)
                .filter(committed::isAfter)
                .orElse(committed);
    }

    private void keepAside(Closed damaged, Offset from) {
        var asked = host.assignment();
        machine.running(true);
        new DamagedCut(host, services, damaged.log(), from)
                .keepAside(mayCut -> run(damaged, machine.keptAside(from, mayCut, isCurrent(damaged, asked))));
    }

    private boolean isCurrent(Closed damaged, PartitionAssignment asked) {
        return damaged.equals(closed)
                && asked.leaderEpoch().equals(host.assignment().leaderEpoch());
    }

    private void cut(Closed damaged, Offset end) {
        LOG.warn("{} discards its log from offset {} on, which no other replica has", host.name(), end);
        try {
            damaged.log().closeAndGiveUp(end);
            diskFailures.logCut(end);
            machine.pace().conditionsChanged(); // The lost offsets no longer hold up the repair of earlier damage.
        } catch (IOException e) {
            LOG.warn("{} cannot be cut: {}", host.name(), e.getMessage());
        }
        resume(damaged, damaged.reopen());
    }

    private void resume(Closed damaged, Runnable open) {
        damaged.log().close();
        closed = null;
        log = null;
        machine.wantRound(false);
        diskFailures.resume(open);
    }
}
