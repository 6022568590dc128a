package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.DamagedLogException;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.DiskFull;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.RepairMachine;
import io.weirlog.replication.core.RepairMachine.Effect;
import io.weirlog.replication.core.RepairMachine.Outage;
import io.weirlog.replication.core.RoomWait;
import io.weirlog.replication.core.Standing;
import io.weirlog.replication.partition.PartitionView.Failed.Cause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a partition out of service when its disk or log fails, and brings it back. [RepairMachine] chooses the
/// remedy, and decides when a log is reopened or replaced.
///
/// ```
/// out of service because              until
/// a write or sync of its log failed   the node starts again (L6)
/// its data directory failed           the node starts again
/// its disk is full                    there is room: it goes on as what it is by then
/// damage prevents an opening or a     RepairManager has mended or replaced the log (L3)
///   write
/// all its segments are lost           nobody counts on this replica: an empty log takes its place (L3)
/// its log is missing or short (L3)    ShortLog allows it: the log is opened as it is
/// its log may be elsewhere (L10)      another replica leads, and nobody counts on this one
/// ```
///
/// In each case the replica asks to leave the in-sync set (see [IsrRemoval]). While it waits for room, retention,
/// compaction and the leader's deletions continue. A log whose write has failed is reopened for that.
///
/// Only the owner thread may call it, except for methods that say otherwise, such as [#mayFreeRoom].
public final class DiskFailureHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DiskFailureHandler.class);

    private static final String AWAITS_LEADER =
            "its log is damaged and offline until its records can come from its leader";

    private final PartitionContext host;
    private final HostServices services;
    private final ReplicaLog log;
    private final RoleManager roles;
    private final PublishedView published;
    private final IsrRemoval selfRemoval;
    private final RepairMachine machine = new RepairMachine();
    private @Nullable Repair repair;
    /// Whether the replica is out of service until its disk has room again.
    private volatile boolean awaitsRoom;

    /// Brings a damaged replica back into service.
    private record Repair(Predicate<PartitionAssignment> isHarmless, Runnable reopen, Runnable replace) {}

    DiskFailureHandler(
            PartitionContext host, HostServices services, ReplicaLog log, RoleManager roles, PublishedView published) {
        this.host = host;
        this.services = services;
        this.log = log;
        this.roles = roles;
        this.published = published;
        this.selfRemoval = new IsrRemoval(services.self());
    }

    RepairMachine machine() {
        return machine;
    }

    // Going out of service.

    private void stop(Outage until, Repair pending, String reason) {
        machine.stopped(until, services.nowMillis());
        repair = pending;
        host.stop(reason);
    }

    /// Stops a replica without any segment. `replaced` runs once the replica is neither in sync nor eligible, and must
    /// lead to [PartitionHost#open] or to another call of this method (L3).
    ///
    /// @param reopen present if the failure may be transient. The last complete replica cannot leave those sets,
    ///     so it runs `reopen` instead of `replaced`
    public void stopUntilReplaced(Runnable replaced, Optional<Runnable> reopen) {
        stop(
                reopen.isPresent() ? Outage.UNTIL_REPLACED_OR_RETRIED : Outage.UNTIL_REPLACED,
                new Repair(_ -> false, () -> reopen.orElseThrow().run(), replaced),
                AWAITS_LEADER);
    }

    /// Takes a replica whose damaged log is closed out of service, until [#resume] is called (L3).
    void stopUntilRepaired(boolean isRemnant) {
        stop(
                Outage.UNTIL_REPAIRED,
                new Repair(_ -> false, () -> {}, () -> {}),
                isRemnant ? AWAITS_LEADER : "its log is damaged and offline until it is repaired from other replicas");
    }

    /// Closes a log in service that cannot be repaired while it is open, unless a disk thread is changing it.
    void closeIfIdle(OffsetRange suspect) {
        if (!roles.isLogBusy() && !published.isFailed() && !published.isClosed()) {
            closeForRepair(suspect);
        }
    }

    private void closeForRepair(OffsetRange suspect) {
        stopUntilRepaired(false);
        log.letGo().ifPresent(damaged -> host.closeForRepair(damaged, suspect));
    }

    Standing standing() {
        var assignment = host.assignment();
        return new Standing(
                assignment.isComplete(services.self()),
                !assignment.hasCompleteBesides(services.self()),
                selfRemoval.isThrough(assignment),
                assignment
                        .leader()
                        .filter(leader -> !assignment.areOfDifferentHistories(leader, services.self()))
                        .isPresent(),
                assignment.archivedEnd());
    }

    /// Returns the closed log's end offset, if this process has written or truncated it. No batch before that
    /// offset is torn. Thread-safe.
    public Optional<Offset> formerLogEnd() {
        return log.formerEnd();
    }

    /// Records that the closed log was truncated to `end`, regardless of its saved watermark.
    void logCut(Offset end) {
        log.endedAt(end);
    }

    /// @param open must lead to [PartitionHost#open], or to another outage
    void resume(Runnable open) {
        repair = null;
        machine.resumed();
        published.publish(new PartitionView.Opening());
        open.run();
    }

    /// Stops a replica with a missing or short log. `open` runs once serving cannot make others lose records (L3).
    public void stopUntilHarmless(ShortLog found, Runnable open) {
        stop(
                Outage.UNTIL_HARMLESS,
                new Repair(assignment -> found.mayServe(assignment, services.self()), open, () -> {}),
                "its log is damaged and offline while another replica may have more: " + found.describe());
    }

    /// Stops a replica whose log may be in another data directory. `open` runs once it can only follow (L10).
    public void stopUntilAnotherLeads(String reason, Runnable open) {
        stop(
                Outage.UNTIL_HARMLESS,
                new Repair(assignment -> assignment.onlyFollows(services.self()), open, () -> {}),
                reason);
    }

    /// Whether a damaged replica is about to leave the in-sync and eligible sets. A starting broker waits for that
    /// before it asks to be put into service. Otherwise it could be elected first and become the last complete
    /// replica, which cannot leave.
    boolean isLeaving() {
        return published.isFailed() && machine.isLeaving(standing(), services.nowMillis());
    }

    /// Stops this partition if its log is in `folder`, where another partition has hit a disk failure.
    public void directoryFailed(Path folder) {
        var isThere = log.current().filter(openLog -> openLog.directory().startsWith(folder));
        // This includes a replica that waits for room, which would otherwise wait for ever.
        if (isThere.isPresent() && (!published.isFailed() || awaitsRoom) && !published.isClosed()) {
            awaitsRoom = false;
            host.stop(Cause.DIRECTORY, PartitionView.Failed.DIRECTORY_FAILED);
        }
    }

    /// Handles a full but healthy disk: the replica leaves the in-sync set, and resumes once there is room.
    void outOfRoom(String message, long neededBytes) {
        LOG.warn("{} is offline: {}", host.name(), message);
        awaitsRoom = true;
        machine.roomWait().begun(neededBytes, services.nowMillis());
        host.stop(Cause.NO_ROOM, message);
    }

    /// Handles an I/O failure of the log. A write that failed for lack of room is recoverable.
    void storageFailed(IOException failure) {
        var openLog = log.current();
        var hasStopped = published.isFailed();
        if (openLog.isEmpty() || (hasStopped && !awaitsRoom)) {
            return; // The failure comes from a sync that was in flight when the replica stopped.
        }
        var failed = openLog.get();
        var remedy = RepairMachine.storageFailed(
                DiskFull.isCauseOf(failure), DamagedLogException.isCauseOf(failure), failed.hasSyncFailed());
        if (remedy == RepairMachine.Remedy.AWAIT_ROOM) {
            if (hasStopped) {
                stopFollowing();
            } else {
                LOG.warn("{}: {}", host.name(), failure.getMessage());
                outOfRoom("its disk is full: it resumes " + PartitionView.Failed.UNTIL_ROOM, 0);
            }
            return;
        }
        awaitsRoom = false;
        if (remedy == RepairMachine.Remedy.CLOSE_FOR_REPAIR) {
            LOG.error("{} takes no more writes: its log is damaged (L3)", host.name(), failure);
            closeForRepair(DamagedLogException.suspectOf(failure));
            return;
        }
        LOG.error("{} takes no more writes: its log failed (L6)", host.name(), failure);
        host.stop(Cause.DIRECTORY, PartitionView.Failed.WRITE_FAILED);
        services.failures().failed(failed, failure);
    }

    /// Handles the error that the JVM throws when a mapped page cannot be read or written, if the log did not catch it.
    void pageUnreadable(InternalError failure) {
        log.current()
                .ifPresentOrElse(
                        openLog -> storageFailed(openLog.failed(failure)),
                        () -> LOG.error("{}: a page of its log cannot be read", host.name(), failure));
    }

    // Out of service.

    void tick() {
        leaveIfFailed();
        if (repair != null) {
            host.signalIfSettled();
        }
        resumeIfThereIsRoom();
        awaitingRoom()
                .ifPresent(
                        openLog -> run(machine.roomWait().meanwhile(stateOf(openLog), services.nowMillis()), openLog));
    }

    /// Whether the replica waits for room with a log from which records can be deleted. Thread-safe.
    public boolean mayFreeRoom(PartitionLog openLog) {
        return awaitsRoom && published.isFailed() && !openLog.isPoisoned();
    }

    /// Begins the role of a newly opened log, unless the replica still waits for disk space.
    void opened(PartitionLog openLog) {
        if (awaitsRoom && published.isFailed()) {
            resumeIfThereIsRoom();
        } else {
            awaitsRoom = false;
            roles.take(openLog);
        }
    }

    /// Ends the role of a replica that waits for room, if it has one.
    void stopFollowing() {
        roles.end(AppendResult.UnknownCause.STORAGE_FAILED, "its disk is full");
    }

    /// Asks to leave the in-sync set if the partition has failed. Call it after a stop and after each metadata change.
    void leaveIfFailed() {
        if (!published.isFailed()) {
            return;
        }
        var assignment = host.assignment();
        selfRemoval
                .ask(assignment, services.nowMillis())
                .ifPresent(proposal -> services.isrProposals()
                        .propose(
                                new IsrController.Change(assignment.id(), proposal),
                                outcome -> host.later(() -> departed(outcome))));
        var pending = repair;
        if (pending != null) {
            var effect = machine.whileStopped(standing(), pending.isHarmless().test(assignment), services.nowMillis());
            if (effect instanceof Effect.Replace) {
                resume(pending.replace());
            } else if (effect instanceof Effect.Reopen) {
                resume(pending.reopen());
            }
        }
    }

    private void departed(IsrController.Result outcome) {
        selfRemoval.answered(outcome);
        leaveIfFailed();
    }

    /// Returns the log of a replica that waits for room, unless a disk thread is changing it.
    private Optional<PartitionLog> awaitingRoom() {
        return awaitsRoom && published.isFailed() && !roles.isLogBusy() ? log.current() : Optional.empty();
    }

    private RoomWait.Log stateOf(PartitionLog openLog) {
        return new RoomWait.Log(openLog.isPoisoned(), openLog.mayBeReopened(), roles.hasRole());
    }

    private void resumeIfThereIsRoom() {
        awaitingRoom().ifPresent(openLog -> {
            var step = machine.roomWait()
                    .resume(
                            stateOf(openLog),
                            () -> host.assignment().isLedBy(services.self()) && roles.hasRoomToLead(openLog),
                            bytes -> services.room().mayResume(openLog.directory())
                                    && (bytes == 0 || services.room().mayWrite(openLog.directory(), bytes)));
            run(step, openLog);
        });
    }

    private void run(RoomWait.Step step, PartitionLog openLog) {
        switch (step) {
            case WAIT -> {}
            case FOLLOW -> roles.follow(openLog);
            case RESUME -> {
                endWaitForRoom();
                roles.take(openLog);
            }
            case REOPEN -> {
                stopFollowing();
                var _ = log.letGo();
                host.reopen(openLog);
            }
            case REOPEN_AND_RESUME -> {
                endWaitForRoom();
                var _ = log.letGo();
                published.publish(new PartitionView.Opening());
                host.reopen(openLog);
            }
        }
    }

    private void endWaitForRoom() {
        LOG.info("{} resumes: its disk has free space", host.name());
        awaitsRoom = false;
        stopFollowing();
    }
}
