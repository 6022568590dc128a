package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.LogPoisonedException;
import io.weirlog.log.OwnerBusyException;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.execution.ReplicationClock;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes records from a partition's log: by retention, on request, and by compaction.
///
/// For the owner thread.
public final class LogMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

    private final PartitionContext host;
    private final ReplicationClock clock;
    private final ReplicaLog log;
    private final RoleManager roles;
    private final PublishedView published;
    /// Whether the last pass failed, and was logged.
    private boolean retentionFails;
    private final DiskFailureHandler diskFailures;

    LogMaintenance(
            PartitionContext host,
            ReplicationClock clock,
            ReplicaLog log,
            RoleManager roles,
            PublishedView published,
            DiskFailureHandler diskFailures) {
        this.host = host;
        this.clock = clock;
        this.log = log;
        this.roles = roles;
        this.published = published;
        this.diskFailures = diskFailures;
    }

    /// Deletes what is older or more than the topic keeps.
    ///
    /// @param trustedMillis see [ReplicationClock#retentionMillis]
    public void applyRetention(long trustedMillis) {
        var current = log.current();
        if (current.isEmpty() || roles.isLogBusy()) {
            return;
        }
        var openLog = current.get();
        if (published.isFailed() ? !diskFailures.mayFreeRoom(openLog) : !roles.hasRole()) {
            return;
        }
        try {
            openLog.forgetIdleProducers(clock.wallMillis());
            var outcome = openLog.applyRetention(clock.wallMillis(), trustedMillis, published.highWatermark());
            if (outcome.segments() > 0) {
                LOG.info(
                        "{}: retention deleted {} segments of {} bytes; the log begins at {} now",
                        host.name(),
                        outcome.segments(),
                        outcome.sizeBytes(),
                        openLog.logStartOffset());
            }
            roles.leader().ifPresent(LeaderRole::logStartMayHaveMoved);
            retentionFails = false;
        } catch (SystemLimitException e) {
            LOG.warn("{}: retention is postponed: {}", host.name(), e.getMessage());
        } catch (LogPoisonedException e) {
            host.storageFailed(e);
        } catch (IOException e) {
            if (!retentionFails) {
                LOG.error("{}: retention cannot read the log, and keeps trying", host.name(), e);
            }
            retentionFails = true;
        }
    }

    /// Deletes the records before an offset, or all below the high watermark, if this broker leads.
    public DeletionResult deleteRecords(Optional<Offset> before) {
        try {
            var leader = roles.leader();
            return leader.isPresent()
                    ? leader.get().deleteRecords(before)
                    : DeletionResult.withoutLeader(published.current());
        } catch (IOException e) {
            host.storageFailed(e);
            return new DeletionResult.StorageFailed("the log failed");
        }
    }

    /// Does what compaction or a repair wants done to the log.
    public void run(OwnerThread.Step step) throws IOException {
        if (roles.isLogBusy()) {
            throw new OwnerBusyException(host.name() + " waits for its disk: the rewrite of its log is postponed");
        }
        try {
            step.run();
        } catch (LogPoisonedException e) {
            host.storageFailed(e);
            throw e;
        }
    }

    /// What all have who follow at the moment; empty if this broker does not lead.
    public Optional<Offset> copiedEnd() {
        return roles.leader().map(LeaderRole::copiedEnd);
    }
}
