package io.weirlog.replication.partition;

import io.weirlog.common.Durability;
import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.sync.FlushPolicy;
import io.weirlog.replication.sync.SyncScheduler;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Holds a partition's open log and schedules its syncs: those that the role requests, and background flushes.
///
/// Only the owner thread may call it, except [#current] and [#formerEnd].
final class ReplicaLog {
    private final PartitionContext host;
    private final HostServices services;
    private volatile @Nullable PartitionLog log;
    private SyncScheduler.@Nullable Ticket syncTicket;
    private FlushPolicy flushes = new FlushPolicy(Offset.ZERO);
    /// Whether a sync hit the limit on open files, and must be retried at the next tick.
    private boolean syncIsMissing;

    private volatile Optional<Offset> formerEnd = Optional.empty();

    ReplicaLog(PartitionContext host, HostServices services) {
        this.host = host;
        this.services = services;
    }

    Optional<PartitionLog> current() {
        return Optional.ofNullable(log);
    }

    boolean isOpen() {
        return log != null;
    }

    void open(PartitionLog opened) {
        Invariant.check(log == null, "%s is opened twice", host.name());
        log = opened;
        formerEnd = Optional.empty();
        syncTicket = services.syncer()
                .ticket(
                        opened,
                        end -> host.later(() -> ifStill(opened, host::synced)),
                        failure -> host.later(() -> ifStill(opened, () -> syncFailed(failure))));
        flushes = new FlushPolicy(opened.syncedOffset());
    }

    /// Runs the task only if this log is still the open one, so that old sync results do not affect a reopened log.
    private void ifStill(PartitionLog asked, Runnable task) {
        if (asked.equals(log)) {
            task.run();
        }
    }

    /// Releases the log, to be closed or deleted off the owner thread.
    Optional<PartitionLog> letGo() {
        var released = current();
        released.ifPresent(closing -> endedAt(closing.keptEndOffset()));
        log = null;
        syncTicket = null;
        return released;
    }

    void endedAt(Offset end) {
        formerEnd = Optional.of(end);
    }

    /// See [DiskFailureHandler#formerLogEnd].
    Optional<Offset> formerEnd() {
        return formerEnd;
    }

    void reconfigure(PartitionAssignment assignment) {
        var openLog = log;
        if (openLog != null) {
            openLog.tier().setHead(assignment.archive());
            if (!openLog.config().equals(assignment.logConfig())) {
                openLog.reconfigure(assignment.logConfig());
            }
        }
    }

    /// A log with `durability=page-cache` may have a whole segment to sync, which must not hold up others' appends.
    void requestSync() {
        var ticket = syncTicket;
        if (ticket == null) {
            return;
        }
        if (host.assignment().logConfig().durability() == Durability.FSYNC) {
            ticket.request();
        } else {
            ticket.flush();
        }
    }

    /// Requests a background flush if one is due.
    void flushIfDue(long nowMillis) {
        var openLog = log;
        var ticket = syncTicket;
        if (openLog != null
                && ticket != null
                && flushes.isDue(openLog.activeSegmentStart(), openLog.logEndOffset(), nowMillis, openLog.config())) {
            ticket.flush();
        }
    }

    /// Returns whether a time-based flush or a retry is pending, or the log is not open.
    boolean needsTicks() {
        var openLog = log;
        return openLog == null || syncIsMissing || flushes.awaitsTime(openLog.config());
    }

    void syncIfMissing() {
        if (syncIsMissing) {
            syncIsMissing = false;
            requestSync();
        }
    }

    private void syncFailed(IOException failure) {
        if (failure instanceof SystemLimitException limit) {
            services.stats().warnOf(host.name(), limit);
            syncIsMissing = true;
        } else {
            host.storageFailed(failure);
        }
    }
}
