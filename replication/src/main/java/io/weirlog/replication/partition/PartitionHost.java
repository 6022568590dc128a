package io.weirlog.replication.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LogOutline;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.link.FollowerStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One partition on this broker. It receives all events of the partition and passes each to the part that handles it.
///
/// [ReplicaLog] holds its log, [RoleManager] its role and [AppendTurn] its appends. [DiskFailureHandler] handles disk
/// failures, [LogMaintenance] removes records, and [PublishedView] exposes its state to other threads. These parts call
/// back through [PartitionContext].
///
/// For any thread: [#assignment], [#view], [#isInSync], [#status], [#settled], [#watch], [#watchStable], [#offer],
/// [#later] and [#confirmLeader]. For the one thread that hands assignments over: [#hand]. Everything else is for the
/// owner thread.
public final class PartitionHost implements Shard.Member, PartitionContext {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionHost.class);
    /// The longest time for which an idle partition skips ticks. Such rare ticks are cheap, and catch any missed work.
    private static final long REST_MILLIS_MAX = 30_000;

    private final ShardBinding shard;
    private final HostServices services;
    private final Disk disk;
    private final PublishedView published;
    private final ReplicaLog log;
    private final RoleManager roles;
    private final DiskFailureHandler diskFailures;
    private final LogMaintenance maintenance;
    private final RepairManager repairs;
    private final Backfill backfill;
    private final AppendTurn turn;
    private final RoleWaiters roleWaiters = new RoleWaiters();

    private volatile PartitionAssignment assignment;

    /// The newest assignment, which the owner may not have taken yet.
    private volatile PartitionAssignment handed;

    private volatile boolean logIsKept;

    /// The blocking operations that partitions delegate to disk threads.
    public interface Disk {
        /// See [PartitionContext#runOnDisk].
        void runFor(PartitionHost host, Path directory, Runnable task);

        /// See [PartitionContext#closeForRepair].
        void closeForRepair(PartitionHost host, PartitionLog log, OffsetRange suspect);

        /// See [PartitionContext#reopen].
        void reopen(PartitionHost host, PartitionLog log);
    }

    /// @param lastSession new sessions of this replica are numbered after this one
    public PartitionHost(
            PartitionAssignment assignment, Shard shard, HostServices services, Disk disk, StreamSession lastSession) {
        this.assignment = assignment;
        this.handed = assignment;
        this.shard = new ShardBinding(shard);
        this.services = services;
        this.disk = disk;
        this.published = new PublishedView(assignment.displayName());
        this.log = new ReplicaLog(this, services);
        this.roles = new RoleManager(this, services, log, published, lastSession);
        this.diskFailures = new DiskFailureHandler(this, services, log, roles, published);
        this.turn = new AppendTurn(roles, published);
        this.maintenance = new LogMaintenance(this, services, log, roles, published, diskFailures);
        this.repairs = new RepairManager(this, services, published, diskFailures, maintenance);
        this.backfill = new Backfill(this, services, log, roles, published, maintenance);
    }

    @Override
    public String name() {
        return assignment.displayName();
    }

    @Override
    public PartitionAssignment assignment() {
        return assignment;
    }

    public ShardBinding shard() {
        return shard;
    }

    public DiskFailureHandler diskFailures() {
        return diskFailures;
    }

    public RepairManager repairs() {
        return repairs;
    }

    public Backfill backfill() {
        return backfill;
    }

    public LogMaintenance maintenance() {
        return maintenance;
    }

    /// Returns the handover for moving this partition's log to another disk.
    public LogHandover handover() {
        return new LogHandover(log, roles, published, turn, diskFailures, repairs);
    }

    // Any thread may call the following methods.

    public PartitionView view() {
        return published.current();
    }

    /// See `HostedPartitions.soundLog`.
    public Optional<PartitionLog> soundLog() {
        return view() instanceof PartitionView.Failed failed && !failed.awaitsRoom() ? Optional.empty() : log.current();
    }

    /// Returns the last known high watermark, even if the current view has none.
    public Offset highWatermark() {
        return published.highWatermark();
    }

    /// See `ReplicaManager.flush`.
    public Optional<Offset> flush() {
        var open = soundLog();
        if (open.filter(one -> one.syncedOffset().isBefore(one.logEndOffset())).isPresent()) {
            later(log::requestSync);
        }
        return open.map(PartitionLog::syncedOffset);
    }

    public boolean isInSync() {
        return assignment.metadata().inSync().contains(services.self());
    }

    public PartitionStatus status() {
        return PartitionStatus.of(assignment, published.current(), published.lags());
    }

    /// As [PartitionStatus#underMinInSync], without the cost of a whole status. Any thread may call it.
    public boolean isUnderMinInSync() {
        return PartitionStatus.isUnderMinInSync(assignment, published.current());
    }

    /// See `ReplicaManager.watch`.
    ///
    /// @return an action that cancels the watch
    public Runnable watch(Offset at, Runnable wake) {
        return published.watch(at, wake, this::isInSync);
    }

    /// See `ReplicaManager.watchStable`.
    ///
    /// @return an action that cancels the watch
    public Runnable watchStable(Offset at, Runnable wake) {
        return published.watchStable(at, wake, this::isInSync);
    }

    /// Completes once the partition has taken the role of the latest assignment handed over, or has failed to.
    public CompletableFuture<Void> settled() {
        return roleWaiters.settled();
    }

    /// Passes the next assignment to the owner. It is not applied if the shard is closing.
    public void hand(PartitionAssignment next) {
        handed = next;
        var signal = roleWaiters.next();
        var taken = later(() -> {
            roleWaiters.taken(signal);
            assign(next);
            signalIfSettled();
        });
        if (!taken) {
            signal.complete(null);
        }
    }

    /// Returns a refusal if the newest metadata name another leader, even if the owner has not applied them yet.
    public Optional<AppendRefusal> ledElsewhere() {
        return handed.isLedBy(services.self()) ? Optional.empty() : Optional.of(new AppendRefusal.NotLeader());
    }

    @Override
    public Optional<AppendRefusal> refusalAt(Shard asking) {
        return asking.equals(shard.current()) ? Optional.empty() : Optional.of(new AppendRefusal.NotLeader());
    }

    /// Hands an append to the owner, or refuses it at once.
    public void offer(AppendCommand command) {
        if (!shard.current().offer(this, command)) {
            command.refuse(new AppendRefusal.Overloaded("appends waiting for a shard"));
        }
    }

    @Override
    public boolean later(Runnable task) {
        try {
            shard.executeFor(this, task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("{}: its shard has closed", name());
            return false;
        }
    }

    /// See `ReplicaManager.confirmLeader`.
    public CompletableFuture<Boolean> confirmLeader(LeaderEpoch epoch, boolean needsFollowers, long deadlineNanos) {
        var answer = new CompletableFuture<Boolean>();
        var taken = later(() -> roles.leader()
                .filter(leader -> leader.epoch().equals(epoch))
                .ifPresentOrElse(
                        leader -> leader.confirm(needsFollowers, deadlineNanos, answer), () -> answer.complete(false)));
        if (!taken) {
            answer.complete(false);
        }
        return answer;
    }

    // Lifecycle.

    /// Takes over a log that is open and recovered. False if the partition has been released meanwhile: then the log
    /// stays the caller's.
    ///
    /// @param knownHighWatermark the checkpointed watermark, clamped to the log; records below it are committed
    public boolean open(PartitionLog openLog, Offset knownHighWatermark) {
        if (published.isClosed()) {
            return false;
        }
        log.open(openLog);
        openLog.tier().setGuard(maintenance::confirmedEnd);
        repairs.watch(openLog.repair());
        // After a reopening, the watermark in memory may be newer than the checkpoint.
        var highWatermark = published.highWatermark();
        published.know(
                within(openLog, highWatermark.isBefore(knownHighWatermark) ? knownHighWatermark : highWatermark));
        // The assignment may have changed while the log was being opened.
        log.reconfigure(assignment);
        diskFailures.opened(openLog);
        signalIfSettled();
        return true;
    }

    private static Offset within(PartitionLog openLog, Offset offset) {
        var end = openLog.logEndOffset();
        return offset.isAfter(end) ? end : offset;
    }

    /// Applies a new assignment. One with an older partition epoch is ignored.
    private void assign(PartitionAssignment changed) {
        var known = assignment;
        if (changed.metadata().partitionEpoch() < known.metadata().partitionEpoch()) {
            return;
        }
        var wasInSync = isInSync();
        assignment = changed;
        if (wasInSync && !isInSync()) {
            published.wakeAll(); // Consumers that read from this replica must switch to the leader.
        }
        log.reconfigure(changed);
        if (published.isFailed() && !changed.leaderEpoch().equals(known.leaderEpoch())) {
            diskFailures.stopFollowing();
        }
        diskFailures.leaveIfFailed();
        if (!roles.isLogBusy() && !published.isFailed() && !published.isClosed()) {
            log.current().ifPresent(openLog -> roles.changed(known, changed, openLog));
        }
        maintenance.assigned(known, changed);
        repairs.assigned(known, changed);
    }

    @Override
    public void signalIfSettled() {
        if ((!roles.isLogBusy() || published.isFailed() || published.isClosed())
                && !diskFailures.isLeaving()
                && (log.isOpen() || !(published.current() instanceof PartitionView.Opening))) {
            roleWaiters.signal();
        }
    }

    @Override
    public void stop(String message) {
        stop(PartitionView.Failed.Cause.OTHER, message);
    }

    /// Takes the partition out of service. A released partition stays closed.
    @Override
    public void stop(PartitionView.Failed.Cause cause, String message) {
        if (published.isClosed()) {
            return;
        }
        shard.current().ticks().wake(this);
        roles.end(AppendResult.UnknownCause.STORAGE_FAILED, message);
        published.publish(new PartitionView.Failed(cause, message));
        turn.refuse();
        signalIfSettled();
        diskFailures.leaveIfFailed();
    }

    /// Whether a log that is opened after the release is to be put aside, and not to be deleted.
    public boolean logIsKept() {
        return logIsKept;
    }

    public void keepLog() {
        logIsKept = true;
    }

    /// Keeps the log of a removed replica if it may hold records that an unclean election gave up (R13).
    public void keepLogIfOverruled(Optional<LeaderEpoch> cleanSince) {
        logIsKept |=
                RiskyCut.isRemovalRisky(handed, services.self(), log.current().map(LogOutline::of), cleanSince);
    }

    /// Ends the partition's service and gives its log away, to be closed or deleted off the owner thread.
    public Optional<PartitionLog> release() {
        endTurn();
        roles.end(AppendResult.UnknownCause.SHUTTING_DOWN, "the partition was closed before the acknowledgement");
        published.publish(new PartitionView.Closed());
        turn.signalIfQuiet();
        signalIfSettled();
        repairs.release();
        maintenance.release();
        shard.current().ticks().remove(this);
        return log.letGo();
    }

    // Appends.

    @Override
    public void collect(AppendCommand command) {
        turn.collect(command);
    }

    @Override
    public boolean hasWaiters() {
        return turn.hasWaiters();
    }

    @Override
    public void expire(long nowNanos) {
        turn.expire(nowNanos);
    }

    @Override
    public void endTurn() {
        turn.end();
    }

    /// Completes `signal` as soon as nothing waits for an acknowledgement.
    public void whenQuiet(CompletableFuture<Void> signal) {
        turn.whenQuiet(signal);
    }

    // Events for the role.

    public void said(FollowerStream stream, FollowerMessage message) {
        var leader = roles.leader();
        if (message instanceof FollowerMessage.Close) {
            roles.earlyOpens().forget(stream);
        } else if (message instanceof FollowerMessage.Open open
                && roles.earlyOpens().hold(stream, open, assignment, leader.isPresent())) {
            return;
        }
        if (leader.isPresent()) {
            leader.get().said(stream, message);
            turn.signalIfQuiet();
        } else if (message instanceof FollowerMessage.Open open) {
            stream.answer(assignment.id(), NotLeaderReplies.notLeading(open, assignment.leaderEpoch()));
        } else if (message instanceof FollowerMessage.Ack ack) {
            stream.answer(assignment.id(), NotLeaderReplies.unknownSession(ack));
        }
    }

    public void gone(FollowerStream stream) {
        roles.earlyOpens().forget(stream);
        roles.leader().ifPresent(leader -> leader.gone(stream));
    }

    /// Runs a tick, and lets an idle partition rest. Each tick loads dozens of objects from memory, and a broker has
    /// thousands of partitions.
    @Override
    public void tick() {
        if (published.isClosed()) {
            shard.current().forget(this);
            return;
        }
        diskFailures.tick();
        repairs.tick();
        maintenance.tick();
        backfill.tick();
        makeUpFor();
        roles.earlyOpens().refuseOverdue(assignment);
        roles.flushIfDue();
        // Read the clock again, because the role may have begun after the shard's tick did.
        var nowMillis = services.nowMillis();
        tickRole(nowMillis);
        var restMillis = Math.min(restMillis(), REST_MILLIS_MAX);
        if (restMillis > 0) {
            shard.current().ticks().rest(this, nowMillis + restMillis);
        }
    }

    private void tickRole(long nowMillis) {
        if (assignment.metadata().replicas().size() > 1) {
            roles.current().ifPresent(role -> role.tick(nowMillis));
        }
    }

    private long restMillis() {
        var role = roles.current();
        boolean needsTicks = log.needsTicks()
                || repairs.needsTicks()
                || backfill.needsTicks()
                || !roles.earlyOpens().isEmpty();
        return role.isEmpty() || roles.isLogBusy() || published.isFailed() || needsTicks
                ? 0
                : role.get().restMillis();
    }

    /// Delivers the last skipped tick. A role gets the time only from ticks, so a leader would otherwise count the idle
    /// period as follower lag.
    @Override
    public void wake() {
        shard.current().ticks().wake(this).ifPresent(missedMillis -> Shard.guarded(this, () -> tickRole(missedMillis)));
    }

    /// Retries a role change or sync that was postponed, for example by the limit on open files.
    private void makeUpFor() {
        var openLog = log.current();
        if (openLog.isEmpty() || roles.isLogBusy() || published.isFailed()) {
            return;
        }
        roles.takeIfMissing(openLog.get());
        log.syncIfMissing();
    }

    @Override
    public void synced() {
        roles.current().ifPresent(role -> {
            role.synced();
            turn.signalIfQuiet();
        });
    }

    // The disk.

    @Override
    public void storageFailed(IOException failure) {
        diskFailures.storageFailed(failure);
    }

    @Override
    public void outOfRoom(String message, long neededBytes) {
        diskFailures.outOfRoom(message, neededBytes);
    }

    @Override
    public void pageUnreadable(InternalError failure) {
        diskFailures.pageUnreadable(failure);
    }

    @Override
    public void runOnDisk(Path directory, Runnable task) {
        disk.runFor(this, directory, task);
    }

    @Override
    public void closeForRepair(PartitionLog damaged, OffsetRange suspect) {
        disk.closeForRepair(this, damaged, suspect);
    }

    @Override
    public void reopen(PartitionLog full) {
        disk.reopen(this, full);
    }
}
