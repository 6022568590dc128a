package io.weirlog.replication.partition;

import io.weirlog.log.PartitionLog;
import io.weirlog.replication.append.AppendResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Takes the log from a replica for the last step of a move to another disk. The replica stays in the in-sync set and
/// keeps its leader epoch. [PartitionHost#open] gives it a log again.
///
/// Only the owner thread may call it.
public final class LogHandover {
    private final ReplicaLog log;
    private final RoleManager roles;
    private final PublishedView published;
    private final AppendTurn turn;
    private final DiskFailureHandler diskFailures;
    private final RepairManager repairs;

    LogHandover(
            ReplicaLog log,
            RoleManager roles,
            PublishedView published,
            AppendTurn turn,
            DiskFailureHandler diskFailures,
            RepairManager repairs) {
        this.log = log;
        this.roles = roles;
        this.published = published;
        this.turn = turn;
        this.diskFailures = diskFailures;
        this.repairs = repairs;
    }

    /// Returns the log if it is undamaged, and either in service or only waiting for disk space.
    public Optional<PartitionLog> movable() {
        return log.current()
                .filter(open -> repairs.isIdle()
                        && !open.isPoisoned()
                        && (!published.isFailed() || diskFailures.mayFreeRoom(open)));
    }

    /// Refuses new appends until [#take], so that those in flight get a definite answer.
    ///
    /// @return a future that completes when all of them are answered
    public CompletableFuture<Void> drain() {
        var quiet = new CompletableFuture<Void>();
        turn.pause(true);
        turn.whenQuiet(quiet);
        return quiet;
    }

    /// Ends the role and releases the log. If `copied` cannot be released now, returns false and keeps serving.
    public boolean take(PartitionLog copied) {
        turn.pause(false);
        if (roles.isLogBusy() || !movable().equals(Optional.of(copied))) {
            return false;
        }
        roles.end(
                AppendResult.UnknownCause.LEADERSHIP_LOST, "the log moved to another disk before the acknowledgement");
        if (!published.isFailed()) {
            published.publish(new PartitionView.Opening());
        }
        repairs.release();
        return log.letGo().isPresent();
    }
}
