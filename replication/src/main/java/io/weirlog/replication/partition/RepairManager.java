package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.DamagedLog;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.LogRepair;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.replication.core.RepairPace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives the reports of damage in one replica's log, and repairs it in [rounds][RepairRound] (L3).
///
/// ```
/// log      after a round                                      next
/// open     no damage is left                                  nothing
///          damage is left                                     another round after a pause; it serves the rest
///          another replica has deleted the lost offsets       a leader deletes it too
///          they are archived, but the repair fails            the local copy is deleted, once the store has it (A9)
///          a complete replica contradicts a lost offset,      closed
///          or rewriting keeps meeting other damage
/// closed   no damage is left                                  opened again, once it has left or is the last complete
///          none was found, twice within a minute              replaced by an empty log, once it has left
///          the leader does not reach the damaged offset       copied aside and cut there, once it has left
///          nobody has an offset that may be torn              the same, if DamagedCut allows it
///          the leader has deleted that offset                 deleted here too, once it has left
///          another replica has deleted it                     deleted here too, if this is the last complete one
///          it is archived, and the store has it               deleted here, once it has left or is the last complete
///          the leader declines                                replaced by an empty log, once it has left
///          eight rounds failed although nothing is lost       the same, after a LeaderCopyCheck
///          other damage is left                               another round after a pause
/// ```
///
/// "It has left" means that the replica has left the in-sync and eligible sets. Any thread may call [#reported],
/// [#damage], [#read] and [#skip]. Only the owner thread may call the other methods.
public final class RepairManager {
    private static final Logger LOG = LoggerFactory.getLogger(RepairManager.class);

    private static final int ANSWER_BYTES = 1 << 20;
    private static final int SUSPECTS_MAX = 64;
    private static final long FRUITLESS_MILLIS = 60_000;
    private static final int STALLED_ROUNDS_MIN = 8;

    private final PartitionContext host;
    private final HostServices services;
    private final PublishedView published;
    private final DiskFailureHandler diskFailures;
    private final LogMaintenance maintenance;
    private final RepairPace pace = new RepairPace();
    /// Guarded by itself, because any thread reports.
    private final List<OffsetRange> suspects = new ArrayList<>();

    /// The known damage of a log that was closed. It is verified only after the reopening, so as not to delay that.
    private final List<OffsetRange> formerMarks = new ArrayList<>();

    private volatile @Nullable LogRepair log;
    private volatile ReplicaDamage lastRound = ReplicaDamage.NONE;
    private @Nullable Closed closed;
    private boolean closedIsRepaired;
    private List<OffsetRange> consent = List.of();
    private int stalledRounds;
    private int closedRounds;
    private boolean isRunning;
    private boolean isWanted;
    private long fruitlessMillis = Long.MIN_VALUE / 2;

    /// A log that damage keeps from being opened or written.
    ///
    /// @param reopen opens the log unchanged
    /// @param replace sets the log aside and opens an empty one
    public record Closed(DamagedLog log, Runnable reopen, Runnable replace) {}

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
            isWanted = !suspects.isEmpty();
        }
        if (!isWanted) {
            pace.damageGone();
        }
    }

    /// A supplier may be back, or the replica may now be allowed to give up what it had to keep.
    void assigned(PartitionAssignment known, PartitionAssignment changed) {
        if (!known.metadata().equals(changed.metadata()) || !known.elections().equals(changed.elections())) {
            pace.conditionsChanged();
        }
    }

    /// Keeps the partition out of service until a closed log is repaired or replaced.
    public void repair(Closed damaged, OffsetRange suspect) {
        if (published.isClosed()) {
            damaged.log().close();
            return;
        }
        if (log != null) {
            // The log was open until now, and a closed one has other remedies. A failed reopening changes nothing.
            pace.conditionsChanged();
        }
        closed = damaged;
        closedIsRepaired = false;
        closedRounds = 0;
        stalledRounds = 0;
        diskFailures.stopUntilRepaired();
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
        return !isWanted && !isRunning && marks().isEmpty();
    }

    boolean needsTicks() {
        return isWanted;
    }

    private void hurry() {
        pace.hurry();
        want();
    }

    private void want() {
        isWanted = true;
        tick();
    }

    void tick() {
        var current = log;
        if (!isWanted || isRunning || current == null || !pace.mayBegin(services.nowMillis())) {
            return;
        }
        isRunning = true;
        if (services.repairs().enter(current.directory(), () -> host.later(() -> begin(current)))) {
            begin(current);
        }
    }

    private void begin(LogRepair current) {
        if (!current.equals(log)) {
            // The log was closed or reopened while the round waited.
            isRunning = false;
            services.repairs().leave(current.directory());
            return;
        }
        isWanted = false;
        pace.begun(services.nowMillis());
        if (pace.verifiesMarks(services.nowMillis())) {
            current.damaged().forEach(mark -> current.segmentsOf(mark).ifPresent(this::suspect));
        }
        List<OffsetRange> taken;
        synchronized (suspects) {
            taken = List.copyOf(suspects);
            suspects.clear();
        }
        var options = new RepairRound.Options(
                pace.attempt(),
                closedRounds,
                taken,
                consent,
                published.highWatermark(),
                diskFailures.hasLeft(),
                closed == null,
                maintenance::run,
                result -> ended(current, result));
        new RepairRound(host, services, current, options).start();
    }

    private void ended(LogRepair repaired, RepairRound.Result result) {
        isRunning = false;
        services.repairs().leave(repaired.directory());
        result.unverified().forEach(this::suspect);
        var marks = marks();
        var isSound = marks.isEmpty() && result.unverified().isEmpty();
        isWanted |= !isSound;
        var wasEarly = pace.isEarly();
        pace.ended(
                new RepairPace.Round(isSound, result.repaired() > 0, result.verifiedBytes(), result.fetchedBytes()),
                services.nowMillis());
        if (!repaired.equals(log)) {
            return;
        }
        note(new ReplicaDamage(marks, result.lost(), result.unanswered()));
        if (closed != null) {
            closedIsRepaired |= result.repaired() > 0;
            closedRounds += wasEarly ? 0 : 1;
            isWanted = true;
            afterClosedRound(closed, isSound, wasEarly, result);
        } else {
            result.deletedEnd()
                    .filter(end -> result.unanswered().isEmpty() || isArchived(end))
                    // Delete the unrepaired archived segment, because the disk may never have room for its repair. The
                    // next segment's snapshot keeps the producer state.
                    .or(() -> result.unrepairedEnd().filter(this::isArchived))
                    .ifPresent(this::deleteBefore);
            result.blocked().ifPresent(diskFailures::closeIfIdle);
        }
    }

    private boolean isArchived(Offset end) {
        return !end.isAfter(host.assignment().archivedEnd());
    }

    /// Deletes damaged records that another replica has deleted on request or by retention, or that are archived. The
    /// topic loses nothing: a new leader may merely have missed its predecessor's last deletion.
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
            closedIsRepaired = true;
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
                isArchived(end) ? "and stay in the archive" : "as in another replica");
        pace.hurry();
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

    private void afterClosedRound(Closed damaged, boolean isSound, boolean wasEarly, RepairRound.Result result) {
        var hasLeft = diskFailures.hasLeft();
        var isLastComplete = !host.assignment().hasCompleteBesides(services.self());
        var refusal = result.leaderRefusal().filter(given -> isBinding(given, damaged));
        if (!hasLeft || result.repaired() > 0 || !result.lost().isEmpty()) {
            stalledRounds = 0;
        } else if (!wasEarly) {
            stalledRounds++;
        }
        var pauseMillis = isLastComplete && !hasLeft ? DiskFailureHandler.LAST_REPLICA_RETRY_MILLIS : FRUITLESS_MILLIS;
        if (isSound && (closedIsRepaired || services.nowMillis() - fruitlessMillis > pauseMillis)) {
            // Reopening may truncate an unsynced tail, so the replica first leaves the in-sync set if it can.
            if (hasLeft || isLastComplete) {
                fruitlessMillis = closedIsRepaired ? fruitlessMillis : services.nowMillis();
                resume(damaged, damaged.reopen());
            }
        } else if (hasLeft && isSound) {
            resume(damaged, damaged.replace());
        } else if ((hasLeft || isLastComplete)
                && result.deletedEnd().filter(this::isArchived).isPresent()) {
            deleteBefore(damaged, result.deletedEnd().get());
        } else if (hasLeft && refusal.isPresent()) {
            switch (refusal.get().answer()) {
                case RepairAnswer.Absent() -> keepAndCut(damaged, refusal.get().at());
                case RepairAnswer.Deleted _ -> result.deletedEnd().ifPresent(end -> deleteBefore(damaged, end));
                case RepairAnswer.Declined() -> resume(damaged, damaged.replace());
                case RepairAnswer.Batches _, RepairAnswer.Damaged _, RepairAnswer.Unavailable() -> {}
            }
        } else if (isLastComplete && result.unanswered().isEmpty()) {
            var torn = DamagedCut.tornFrom(host.assignment(), services.self(), damaged.log(), result.lost());
            result.deletedEnd()
                    .ifPresentOrElse(
                            end -> deleteBefore(damaged, end), () -> torn.ifPresent(from -> keepAndCut(damaged, from)));
        } else if (!wasEarly && stalledRounds >= STALLED_ROUNDS_MIN && Integer.bitCount(stalledRounds) == 1) {
            // The check may read the whole log, so the distance between two checks doubles.
            replaceIfLeaderHasCopy(damaged);
        }
    }

    /// A leader of another history knows nothing about this log's records. A torn end is cut all the same, as by a
    /// start.
    private static boolean isBinding(RepairRound.Refusal refusal, Closed damaged) {
        return !refusal.isOfOtherHistory()
                || (refusal.answer() instanceof RepairAnswer.Absent
                        && damaged.log().mayBeTornAt(refusal.at()));
    }

    private void replaceIfLeaderHasCopy(Closed damaged) {
        var asked = host.assignment();
        // A leader of another history may have other records in the same epochs.
        var leader = asked.leader()
                .filter(broker ->
                        !broker.equals(services.self()) && !asked.areOfDifferentHistories(broker, services.self()));
        var files = damaged.log();
        // The disk needs room for a second copy, because the damaged directory is kept beside the new one.
        if (leader.isEmpty() || !services.room().mayWrite(files.repair().directory(), files.sizeBytes())) {
            return;
        }
        Consumer<Boolean> checked = hasCopy -> {
            isRunning = false;
            var isSameLeader = asked.leaderEpoch().equals(host.assignment().leaderEpoch());
            if (hasCopy && isSameLeader && damaged.equals(closed) && diskFailures.hasLeft()) {
                resume(damaged, damaged.replace());
            }
        };
        var committed = services.watermarks()
                .ofFormerLife(asked.id(), files.repair().directory())
                .filter(published.highWatermark()::isBefore)
                .orElse(published.highWatermark());
        isRunning = true;
        new LeaderCopyCheck(host, services, files, leader.get(), committed, checked).checkFrom(Offset.ZERO);
    }

    private void keepAndCut(Closed damaged, Offset from) {
        var asked = host.assignment().leaderEpoch();
        isRunning = true;
        new DamagedCut(host, services, damaged.log(), from).keepAside(mayCut -> {
            isRunning = false;
            if (mayCut
                    && damaged.equals(closed)
                    && asked.equals(host.assignment().leaderEpoch())) {
                cut(damaged, from);
            }
        });
    }

    private void cut(Closed damaged, Offset end) {
        LOG.warn("{} discards its log from offset {} on, which no other replica has", host.name(), end);
        try {
            damaged.log().closeAndGiveUp(end);
            diskFailures.logCut(end);
            pace.conditionsChanged(); // The lost offsets no longer hold up the repair of earlier damage.
        } catch (IOException e) {
            LOG.warn("{} cannot be cut: {}", host.name(), e.getMessage());
        }
        resume(damaged, damaged.reopen());
    }

    private void resume(Closed damaged, Runnable open) {
        damaged.log().close();
        closed = null;
        log = null;
        isWanted = false;
        diskFailures.resume(open);
    }
}
