package io.weirlog.replication.partition;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.LeaderEvent;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.directory.KeptTails;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes a partition's role to the one that its newest assignment names.
///
/// ```
/// log       assignment                  role
/// opening   any                         none; the newest assignment counts once the log is open
/// open      with a cut that it missed   none until the log is truncated (R14), then as below
/// open      this broker leads           none until the epoch is begun durably (R4), then LeaderRole
/// open      another broker leads        FollowerRole
/// open      nobody leads                none
/// no room   another broker leads        FollowerRole that only deletes, begun and ended by DiskFailureHandler
/// any       of the same leader epoch    the same as before, which is told of it
/// ```
///
/// Everything but [#whileIn] is for the owner thread.
final class RoleManager implements RoleContext {
    private static final Logger LOG = LoggerFactory.getLogger(RoleManager.class);

    private final PartitionContext host;
    private final HostServices services;
    private final ReplicaLog log;
    private final PublishedView published;
    private final FormerRoles former;
    private final LogWork work;
    private final EarlyOpens earlyOpens;
    private final DiscardCheck discard;
    private @Nullable PartitionRole role;
    /// Whether the next tick must retry the role, because no file could be opened or a new leader waits for the store.
    private boolean roleIsMissing;

    /// @param lastSession new sessions of this replica are numbered after this one
    RoleManager(
            PartitionContext host,
            HostServices services,
            ReplicaLog log,
            PublishedView published,
            StreamSession lastSession) {
        this.host = host;
        this.services = services;
        this.log = log;
        this.published = published;
        this.former = new FormerRoles(lastSession);
        this.work = new LogWork(host, this::limitReached);
        this.discard = DiscardCheck.ofLeader(services);
        this.earlyOpens = new EarlyOpens(services);
    }

    EarlyOpens earlyOpens() {
        return earlyOpens;
    }

    Optional<PartitionRole> current() {
        return Optional.ofNullable(role);
    }

    boolean hasRole() {
        return role != null;
    }

    Optional<LeaderRole> leader() {
        return role instanceof LeaderRole leader ? Optional.of(leader) : Optional.empty();
    }

    /// Whether another thread has the log ([LogWork]). Nobody may change it meanwhile, and assignments wait.
    boolean isLogBusy() {
        return work.isInFlight();
    }

    // Role transitions.

    void changed(PartitionAssignment known, PartitionAssignment changed, PartitionLog openLog) {
        var sameTerm = changed.leaderEpoch().equals(known.leaderEpoch());
        if (sameTerm && role != null) {
            role.changed(changed);
        } else if (!sameTerm) {
            discard.reset();
            end(AppendResult.UnknownCause.LEADERSHIP_LOST, "another leader epoch began before the acknowledgement");
            take(openLog);
        }
    }

    /// Begins the role that the assignment gives.
    void take(PartitionLog openLog) {
        roleIsMissing = false;
        // Clamp the watermark: a truncation during which the disk filled up has not published the lower value.
        published.know(within(openLog, published.highWatermark()));
        if (beginsCut(openLog)) {
            return;
        }
        var assignment = host.assignment();
        if (assignment.isLedBy(services.self())) {
            promote(assignment, openLog);
            return;
        }
        if (assignment.leader().isEmpty()) {
            saveLoweredWatermark(assignment, openLog);
        }
        published.publish(new PartitionView.Following(assignment.leaderEpoch(), published.highWatermark(), openLog));
        follow(openLog);
        if (assignment.leader().isEmpty()
                && !assignment.isComplete(services.self())
                && assignment.logConfig().durability() == Durability.FSYNC
                && openLog.syncedOffset().isBefore(openLog.logEndOffset())) {
            // The controller prefers this log to a shorter complete one only if it is durable.
            log.requestSync();
        }
    }

    /// Begins to truncate a log that still has records which a cut has dropped, and then takes the role. The log of
    /// another metadata history stays as it is until a recovery has compared it (M6).
    private boolean beginsCut(PartitionLog openLog) {
        var assignment = host.assignment();
        var end = assignment
                .missedCut(openLog.latestEpoch(), openLog::endOffsetForEpoch)
                .filter(openLog.logEndOffset()::isAfter)
                .orElse(null);
        if (end == null || assignment.elections().foreign().contains(services.self())) {
            return false;
        }
        published.know(Collections.min(List.of(end, published.highWatermark())));
        if (!published.isFailed()) {
            published.publish(new PartitionView.Opening());
        }
        LogWork.Step cut = () -> {
            LOG.info("{}: cutting its log from {} to {} (R14)", host.name(), openLog.logEndOffset(), end);
            services.watermarks().beforeCut(assignment.id(), openLog, end);
            openLog.cuts().truncateTo(end);
            services.watermarks().cut(assignment.id(), openLog);
            return () -> {
                if (log.isOpen() && !published.isFailed()) {
                    take(openLog);
                }
            };
        };
        work.begin(openLog, "cut its log", cut, () -> {});
        return true;
    }

    /// An unclean election may choose a short log as soon as it is open. If the broker then died with the former
    /// watermark on disk, its next start would keep the only complete replica offline ([ShortLog]).
    private void saveLoweredWatermark(PartitionAssignment assignment, PartitionLog openLog) {
        try {
            services.watermarks().cut(assignment.id(), openLog);
        } catch (IOException e) {
            // The election must still see this log. The next role saves the watermark, and handles a failure.
            LOG.warn("{} cannot save its lowered watermark yet: {}", host.name(), e.toString());
        }
    }

    /// Begins to follow, if another broker leads. The view stays as it is.
    void follow(PartitionLog openLog) {
        var assignment = host.assignment();
        if (assignment.leader().isPresent() && !assignment.isLedBy(services.self()) && !beginsCut(openLog)) {
            var follower = new FollowerRole(this, services, published, assignment, openLog, former.lastSession());
            role = follower;
            follower.start();
        }
    }

    private static Offset within(PartitionLog openLog, Offset highWatermark) {
        var end = openLog.logEndOffset();
        var atMost = highWatermark.isAfter(end) ? end : highWatermark;
        return atMost.isBefore(openLog.logStartOffset()) ? openLog.logStartOffset() : atMost;
    }

    void takeIfMissing(PartitionLog openLog) {
        if (roleIsMissing) {
            take(openLog);
        }
    }

    /// Leading needs disk space only if the log must first be copied aside.
    boolean hasRoomToLead(PartitionLog openLog) {
        return openLog.tier().continuesArchive()
                || !mayDifferFromArchive(host.assignment(), openLog)
                || services.room().mayWrite(openLog.directory(), openLog.sizeBytes());
    }

    private static boolean mayDifferFromArchive(PartitionAssignment assignment, PartitionLog openLog) {
        return openLog.logEndOffset().isAfter(openLog.logStartOffset())
                && (assignment.logConfig().held() || !openLog.logEndOffset().isBefore(assignment.archivedEnd()));
    }

    private void promote(PartitionAssignment promoted, PartitionLog openLog) {
        if (!hasRoomToLead(openLog)) {
            host.outOfRoom(
                    "its disk has no space to keep " + openLog.sizeBytes()
                            + " bytes that contradict the archive: it resumes " + PartitionView.Failed.UNTIL_ROOM,
                    openLog.sizeBytes());
            return;
        }
        var continuesArchive = openLog.tier().continuesArchive();
        var verdict = continuesArchive
                ? Optional.<DiscardCheck.DiscardVerdict>empty()
                : Optional.of(judgeDiscard(promoted, openLog));
        roleIsMissing = verdict.equals(Optional.of(DiscardCheck.DiscardVerdict.WAIT));
        if (!continuesArchive && !roleIsMissing) {
            published.know(openLog.logStartOffset());
        }
        if (roleIsMissing || !(published.current() instanceof PartitionView.Opening)) {
            published.publish(new PartitionView.Following(promoted.leaderEpoch(), published.highWatermark(), openLog));
        }
        if (roleIsMissing) {
            return;
        }
        work.begin(
                openLog,
                "lead in epoch " + promoted.leaderEpoch(),
                () -> {
                    if (verdict.isPresent()) {
                        beginAtArchiveEnd(promoted, openLog, verdict.get());
                    }
                    beginEpoch(promoted, openLog);
                    return () -> promoted(promoted, openLog);
                },
                () -> {});
    }

    /// Only a log that is merely behind the archive may be discarded without a copy, and none in a recovery (R13, M6).
    private DiscardCheck.DiscardVerdict judgeDiscard(PartitionAssignment promoted, PartitionLog openLog) {
        return mayDifferFromArchive(promoted, openLog)
                ? DiscardCheck.DiscardVerdict.KEEP_COPY
                : discard.poll(openLog, promoted.archivedEnd());
    }

    /// Restarts the log at the archive's end after an unclean election (A5) or a restore. Runs off the owner thread.
    private void beginAtArchiveEnd(
            PartitionAssignment promoted, PartitionLog openLog, DiscardCheck.DiscardVerdict verdict)
            throws IOException {
        if (openLog.sizeBytes() > 0) {
            LOG.warn(
                    "{} discards its log from {} to {}, which does not continue the archive, and leads from {} (A5)",
                    host.name(),
                    openLog.logStartOffset(),
                    openLog.logEndOffset(),
                    promoted.archivedEnd());
        }
        if (verdict == DiscardCheck.DiscardVerdict.KEEP_COPY) {
            services.tails().keep(promoted.id().topicId(), openLog, openLog.logStartOffset(), KeptTails.Risk.UNSURE);
        }
        // Lower the saved watermark first. After a crash the old value would mark the emptied log as damaged.
        services.watermarks().beforeCut(promoted.id(), openLog, openLog.logStartOffset());
        openLog.cuts().discardAndStartAt(promoted.archivedEnd());
    }

    /// Begins the leader epoch durably (R4). Runs off the owner thread.
    private void beginEpoch(PartitionAssignment promoted, PartitionLog openLog) throws IOException {
        // As a follower, the replica may have truncated its log and lacked the room to save the lowered watermark.
        services.watermarks().cut(promoted.id(), openLog);
        openLog.beginEpoch(promoted.leaderEpoch());
        if (promoted.logConfig().durability() == Durability.FSYNC
                && openLog.logEndOffset().isAfter(openLog.logStartOffset())) {
            // Recovered records may never have been synced, and a leader treats them as durable.
            openLog.sync();
        }
    }

    private void promoted(PartitionAssignment promoted, PartitionLog openLog) {
        if (!log.isOpen() || published.isFailed()) {
            return; // The partition was released or taken out of service meanwhile.
        }
        var assignment = host.assignment();
        if (!promoted.leaderEpoch().equals(assignment.leaderEpoch())) {
            take(openLog);
            return;
        }
        if (published.highWatermark().isBefore(assignment.archivedEnd())) {
            published.know(assignment.archivedEnd()); // Archived records are committed (A1).
        }
        var leader = new LeaderRole(this, services, published, assignment, openLog);
        role = leader;
        former.leader(assignment.leaderEpoch()).ifPresent(leader::continueFrom);
        former.forgetLeader();
        published.know(leader.highWatermark());
        published.prepare(
                new PartitionView.Leading(leader.epoch(), openLog.logEndOffset(), leader.highWatermark(), openLog));
        leader.start();
        published.wakeAll();
        for (var early : earlyOpens.takeUpTo(leader.epoch())) {
            leader().ifPresent(current -> current.said(early.stream(), early.open()));
        }
    }

    /// Ends the role, if there is one. Appends that await an acknowledgement get an unknown outcome.
    void end(AppendResult.UnknownCause cause, String message) {
        var ended = role;
        if (ended != null) {
            published.know(ended.highWatermark());
            ended.leaveTo(former);
            role = null;
            published.lags(Map.of());
            ended.end(cause, message);
        }
    }

    // Methods that the role calls.

    @Override
    public String name() {
        return host.name();
    }

    @Override
    public void requestSync() {
        log.requestSync();
    }

    @Override
    public void flushIfDue() {
        if (role != null) {
            log.flushIfDue(services.nowMillis());
        }
    }

    @Override
    public void storageFailed(IOException failure) {
        host.storageFailed(failure);
    }

    @Override
    public void outOfRoom(String message, long neededBytes) {
        host.outOfRoom(message, neededBytes);
    }

    @Override
    public void runOnDisk(PartitionRole asks, String what, LogWork.Step step, Runnable release) {
        var known = host.assignment();
        var openLog = log.current().orElseThrow();
        work.begin(
                openLog,
                what,
                () -> {
                    var next = step.run();
                    return () -> resume(asks, known, openLog, next);
                },
                release);
    }

    /// Applies any newer assignment first, because a follower must not confirm a leader that it knows is deposed.
    private void resume(PartitionRole asked, PartitionAssignment known, PartitionLog openLog, Runnable next) {
        if (asked.equals(role)) {
            changed(known, host.assignment(), openLog);
        }
        if (asked.equals(role)) {
            next.run();
        }
    }

    @Override
    public void whileIn(PartitionRole asked, Runnable task, Runnable then) {
        var taken = host.later(() -> {
            try {
                if (asked.equals(role)) {
                    task.run();
                }
            } finally {
                then.run();
            }
        });
        if (!taken) {
            then.run();
        }
    }

    @Override
    public void propose(IsrProposal proposal, Function<IsrController.Result, LeaderEvent.ProposalAnswered> answer) {
        services.isrProposals()
                .propose(
                        new IsrController.Change(host.assignment().id(), proposal),
                        outcome -> host.later(() -> answered(proposal.leaderEpoch(), answer.apply(outcome))));
    }

    private void answered(LeaderEpoch epoch, LeaderEvent.ProposalAnswered answer) {
        leader().filter(leader -> leader.epoch().equals(epoch))
                .ifPresentOrElse(
                        leader -> leader.answered(answer),
                        () -> former.leader(epoch).ifPresent(machine -> machine.step(answer)));
    }

    @Override
    public void ask(PartitionRole asks, IsrProposal proposal, Consumer<IsrController.Result> answer) {
        services.isrProposals()
                .propose(
                        new IsrController.Change(host.assignment().id(), proposal),
                        outcome -> whileIn(asks, () -> answer.accept(outcome), () -> {}));
    }

    @Override
    public void limitReached(SystemLimitException limit) {
        var openLog = log.current();
        end(AppendResult.UnknownCause.STORAGE_FAILED, "too many files are open");
        if (openLog.isEmpty() || published.isFailed()) {
            return;
        }
        warnOf(limit);
        roleIsMissing = true;
        published.publish(
                new PartitionView.Following(host.assignment().leaderEpoch(), published.highWatermark(), openLog.get()));
        host.signalIfSettled();
    }

    @Override
    public void warnOf(SystemLimitException limit) {
        services.stats().warnOf(host.name(), limit);
    }
}
