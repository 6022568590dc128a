package io.weirlog.replication.partition;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.FollowerEffect;
import io.weirlog.replication.core.FollowerEvent;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.FollowerPartition;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.LogOutline;
import io.weirlog.replication.core.RoomWait;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.directory.KeptTails;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.link.FromLeader;
import io.weirlog.replication.link.LeaderLink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The role of a replica that copies another broker's log. It carries out the effects of its `FollowerPartition`.
///
/// A role that begins while the replica is out of service for lack of room takes no batches. It only deletes what the
/// leader has deleted, which may be the way to get room.
public final class FollowerRole implements PartitionRole, LeaderLink.User {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerRole.class);
    private static final long RETRY_MILLIS = 200;

    private static final String DISK_NEARLY_FULL =
            "its disk has too little space for a follower: it resumes " + PartitionView.Failed.UNTIL_ROOM;

    /// Copies of truncated records up to this size may use the disk reserve, because a follower with a full disk must
    /// truncate before it can apply its leader's deletions.
    private static final long SMALL_TAIL_BYTES = 1 << 20;

    private final RoleContext host;
    private final HostServices services;
    private final PublishedView published;

    private final PartitionLog log;
    private final LeaderLink link;
    private final FollowerPartition follower;
    private final boolean hasRoom;
    private final NewestMoved moved = new NewestMoved();
    private final FollowerInbox inbox = new FollowerInbox(this::step);
    private final DiscardCheck discard;
    private final IsrRemoval leaderRemoval;
    private PartitionAssignment assignment;

    /// The offset at which the log restarts once the store has confirmed its records. The inbox is paused meanwhile.
    private Optional<Offset> awaitedStart = Optional.empty();

    /// @param assignment must name a leader
    /// @param lastSession new sessions of this replica are numbered after this one
    FollowerRole(
            RoleContext host,
            HostServices services,
            PublishedView published,
            PartitionAssignment assignment,
            PartitionLog openLog,
            StreamSession lastSession) {
        this.host = host;
        this.services = services;
        this.published = published;
        this.assignment = assignment;
        this.log = openLog;
        this.discard = DiscardCheck.ofFollower(services);
        this.leaderRemoval = new IsrRemoval(assignment.leader().orElseThrow());
        this.hasRoom = !published.isFailed();
        this.link = services.links().to(assignment.leader().orElseThrow());
        this.follower = new FollowerPartition(
                options(assignment, services.self(), hasRoom ? RETRY_MILLIS : RoomWait.FOLLOW_MILLIS),
                LogOutline.of(openLog),
                published.highWatermark(),
                lastSession,
                services.nowMillis());
    }

    private static FollowerPartition.Options options(PartitionAssignment assignment, BrokerId self, long retryMillis) {
        var ownEpoch = assignment
                .metadata()
                .epochOf(self)
                .orElseThrow(() -> new IllegalStateException("this broker is not registered"));
        return new FollowerPartition.Options(
                assignment.leaderEpoch(), ownEpoch, assignment.logConfig().durability(), retryMillis);
    }

    void start() {
        changed(assignment);
        if (!hasRoom) {
            step(new FollowerEvent.OutOfRoom());
        }
        try {
            // An earlier truncation may have failed to save the lowered watermark.
            noteCut();
        } catch (SystemLimitException e) {
            host.limitReached(e);
            return;
        } catch (IOException e) {
            host.storageFailed(e);
            return;
        }
        link.attach(assignment.id(), this, services.nowMillis());
    }

    @Override
    public Offset highWatermark() {
        return follower.highWatermark();
    }

    boolean isFollowing() {
        return follower.isFollowing();
    }

    // Called by the link, on any thread.

    @Override
    public void connected() {
        deliver(FollowerEvent.Connected::new, FollowerInbox.NOTHING);
    }

    @Override
    public void disconnected() {
        deliver(FollowerEvent.Disconnected::new, FollowerInbox.NOTHING);
    }

    @Override
    public void received(FromLeader message, Runnable done) {
        if (message.bytes() >= Shard.LARGE_BATCH_BYTES) {
            CallerRunsExecutor.without(() -> enqueue(message, done));
        } else {
            enqueue(message, done);
        }
    }

    private void enqueue(FromLeader message, Runnable done) {
        // A `Moved` holds no network buffer, so it may outlive `done`.
        moved.add(message.message())
                .ifPresentOrElse(waiting -> deliver(() -> new FollowerEvent.Received(waiting.take()), done), done);
    }

    private void deliver(Supplier<FollowerEvent> event, Runnable release) {
        var unclaimed = new AtomicReference<>(release);
        host.whileIn(
                this,
                () -> inbox.add(event, unclaimed.getAndSet(FollowerInbox.NOTHING)),
                () -> unclaimed.get().run());
    }

    // The following methods run on the owner's thread.

    @Override
    public void synced() {
        inbox.add(FollowerEvent.Synced::new, FollowerInbox.NOTHING);
    }

    @Override
    public void tick(long nowMillis) {
        if (awaitedStart.isPresent()) {
            startLogAt(awaitedStart.get());
        } else if (!inbox.isPaused()) {
            step(new FollowerEvent.Tick(nowMillis));
        }
    }

    @Override
    public long restMillis() {
        return follower.restMillis();
    }

    @Override
    public void changed(PartitionAssignment changed) {
        assignment = changed;
        step(new FollowerEvent.Assigned(
                changed.isComplete(services.self()),
                changed.logConfig().wasCompacted(),
                changed.elections().cleanSince(),
                changed.allowsLossAt(services.self()),
                changed.awaitsComparison(services.self())));
    }

    @Override
    public void end(AppendResult.UnknownCause cause, String message) {
        // Without a `Close`, the leader keeps the session while the stream lasts, and wants this replica in sync.
        link.say(assignment.id(), new FollowerMessage.Close(follower.session()));
        link.detach(assignment.id(), this);
        inbox.clear();
    }

    @Override
    public void leaveTo(FormerRoles former) {
        former.followed(follower.session());
    }

    private void step(FollowerEvent event) {
        for (var effect : follower.step(event)) {
            try {
                run(effect);
            } catch (SystemLimitException e) {
                host.limitReached(e);
                return;
            } catch (IOException e) {
                host.storageFailed(e);
                return;
            }
        }
        if (follower.refusesLeader() && assignment.isComplete(services.self())) {
            displaceLeader();
        }
    }

    /// Asks that the leader leave the in-sync set (ADR 68). It has committed nothing while this replica was complete,
    /// and the request fails if the partition has changed since.
    private void displaceLeader() {
        var leader = assignment.leader().orElseThrow();
        var member = assignment.metadata().epochOf(leader).map(epoch -> new IsrProposal.Member(leader, epoch));
        member.flatMap(_ -> leaderRemoval.ask(assignment, services.nowMillis()))
                .ifPresent(proposal -> services.isrProposals()
                        .propose(
                                new IsrController.Change(assignment.id(), proposal, member),
                                outcome -> host.whileIn(this, () -> leaderRemoval.answered(outcome), () -> {})));
    }

    private void run(FollowerEffect effect) throws IOException {
        switch (effect) {
            case FollowerEffect.Send(var message) -> {
                if (hasRoom && message instanceof FollowerMessage.Close) {
                    services.stats()
                            .refuse(
                                    BadInput.BATCHES,
                                    "a message for " + host.name() + " from its leader, broker "
                                            + assignment.leader().orElseThrow());
                }
                link.say(assignment.id(), message);
            }
            case FollowerEffect.CutLog(var end) -> truncateTo(end);
            case FollowerEffect.StartLogAt(var start) -> startLogAt(start);
            case FollowerEffect.RestoreProducers(var producers, var done) -> restoreProducers(producers, done);
            case FollowerEffect.ReportLeaderLacks(var from) ->
                LOG.error(
                        "{}: this replica keeps its log and does not follow. Broker {} leads without the"
                                + " committed records from offset {} to {}, though its election was clean (R12). {}",
                        host.name(),
                        assignment.leader().orElseThrow(),
                        from,
                        follower.highWatermark(),
                        assignment.isComplete(services.self())
                                ? "It is asked to resign"
                                : "It may have committed others since. To give those up, stop it and elect a leader");
            case FollowerEffect.NoteDroppedDeletes(var end) -> {
                if (log.config().wasCompacted()) {
                    log.compaction().deletes().noteUpTo(end);
                }
            }
            case FollowerEffect.Append(var batches, var ageMillis) -> {
                if (!services.room().mayFollow(log.directory())) {
                    host.outOfRoom(DISK_NEARLY_FULL, 0);
                } else if (log.isMarkedClean() || beginsEpoch(batches)) {
                    runOnDisk("append its leader's batches", () -> append(batches, ageMillis));
                } else {
                    append(batches, ageMillis).run();
                }
            }
            case FollowerEffect.SyncLog() -> host.requestSync();
            case FollowerEffect.AnnounceHighWatermark(var end) -> {
                published.announce(end);
                published.wakeReaders(end);
            }
            case FollowerEffect.DeleteRecordsBefore(var start) -> log.deleteRecordsBefore(deletedEnd(start));
        }
    }

    /// Empties the log if the cut records may have replaced or deleted older ones, which only the leader still has
    /// (C1).
    private void truncateTo(Offset end) {
        var deletes = log.compaction().deletes();
        var compactedEnd =
                Collections.max(List.of(deletes.end(), log.compaction().compactedEnd()));
        var isWhole = end.isBefore(compactedEnd) && end.isBefore(log.logEndOffset());
        var from = isWhole ? log.logStartOffset() : end;
        cut("truncate its log", from, riskOfCut(from), () -> {
            LOG.info("{}: truncating its log from {} to {}", host.name(), log.logEndOffset(), end);
            if (isWhole) {
                // A truncation below this offset empties the log, also when it is repeated after a crash.
                deletes.noteUpTo(compactedEnd);
            }
            log.cuts().truncateTo(end);
            return afterCut();
        });
    }

    private void startLogAt(Offset start) {
        var risky = riskOfCut(start);
        var isKeptWhole =
                risky.filter(cut -> cut.from().equals(log.logStartOffset())).isPresent();
        var verdict = isKeptWhole ? DiscardCheck.DiscardVerdict.KEEP_COPY : discard.poll(log, start);
        if (verdict == DiscardCheck.DiscardVerdict.WAIT) {
            awaitedStart = Optional.of(start);
            inbox.pause().run();
            return;
        }
        awaitedStart = Optional.empty();
        if (verdict == DiscardCheck.DiscardVerdict.KEEP_COPY) {
            risky = Optional.of(
                    new RiskyCut(log.logStartOffset(), risky.map(RiskyCut::risk).orElse(KeptTails.Risk.UNSURE)));
        }
        cut("begin its log anew", start, risky, () -> {
            LOG.info(
                    "{}: discarding its log from {} to {}, and restarting at {}",
                    host.name(),
                    log.logStartOffset(),
                    log.logEndOffset(),
                    start);
            log.cuts().truncateFullyAndStartAt(start);
            return afterCut();
        });
    }

    private Optional<RiskyCut> riskOfCut(Offset from) {
        return RiskyCut.of(
                assignment, services.self(), LogOutline.of(log), follower.highWatermark(), from, follower.evidence());
    }

    /// Truncates the log, but first copies aside records that may have been acknowledged (R13). If the disk has no room
    /// for the copy, the log stays unchanged.
    private void cut(String what, Offset from, Optional<RiskyCut> risky, LogWork.Step change) {
        long bytes = risky.map(cut -> log.bytesFrom(cut.from())).orElse(0L);
        if (bytes > SMALL_TAIL_BYTES && !services.room().mayWrite(log.directory(), bytes)) {
            host.outOfRoom(
                    "its disk has no space to keep " + bytes + " bytes that its leader lacks: it resumes "
                            + PartitionView.Failed.UNTIL_ROOM,
                    bytes);
            return;
        }
        runOnDisk(what, () -> {
            if (risky.isPresent()) {
                services.tails()
                        .keep(
                                assignment.id().topicId(),
                                log,
                                risky.get().from(),
                                risky.get().risk());
            }
            services.watermarks().beforeCut(assignment.id(), log, from);
            return change.run();
        });
    }

    private Runnable afterCut() throws IOException {
        noteCut();
        return () -> step(new FollowerEvent.LogCut());
    }

    private void restoreProducers(List<ProducerTable.Entry> producers, FollowerEvent done) {
        if (producers.equals(log.producers())) {
            step(done);
            return;
        }
        runOnDisk("restore its producers", () -> {
            log.restoreProducers(producers);
            return () -> step(done);
        });
    }

    /// Returns how far to delete. A tiered leader may keep only the tail, so the archive's start caps its log start.
    private Offset deletedEnd(Offset leaderStart) {
        if (log.config().held()) {
            return log.logStartOffset();
        }
        return log.tier()
                .head()
                .map(ArchiveHead::start)
                .filter(leaderStart::isAfter)
                .orElse(leaderStart);
    }

    /// Lowers the saved watermark to the log end after a truncation.
    private void noteCut() throws IOException {
        services.watermarks().cut(assignment.id(), log);
    }

    /// Runs the step on a disk thread and pauses the inbox meanwhile. The effect that leads here is always the last of
    /// its list.
    private void runOnDisk(String what, LogWork.Step step) {
        LogWork.Step resuming = () -> {
            var next = step.run();
            return () -> {
                next.run();
                inbox.resume();
            };
        };
        host.runOnDisk(this, what, resuming, inbox.pause());
    }

    /// The machine has validated the lengths, and that no batch is of an epoch after the leader's.
    private boolean beginsEpoch(ByteBuffer batches) {
        int latest = log.latestEpoch().map(LeaderEpoch::value).orElse(-1);
        if (latest == assignment.leaderEpoch().value()) {
            return false;
        }
        var position = batches.position();
        while (position < batches.limit()) {
            var batch = RecordBatch.at(batches, position);
            if (batch.leaderEpoch() != latest) {
                return true;
            }
            position += batch.sizeBytes();
        }
        return false;
    }

    /// Appends the batches, and returns the continuation for the owner thread.
    private Runnable append(ByteBuffer batches, long ageMillis) throws IOException {
        try {
            log.appendAsFollower(batches, services.clock().wallMillis() - ageMillis);
        } catch (MalformedBatchException e) {
            LOG.warn(
                    "{}: the leader {} sent batches that cannot be appended: {}",
                    host.name(),
                    assignment.leader(),
                    e.getMessage());
            return () -> step(new FollowerEvent.BatchesRejected());
        }
        return () -> {
            step(new FollowerEvent.Appended());
            host.flushIfDue();
        };
    }
}
