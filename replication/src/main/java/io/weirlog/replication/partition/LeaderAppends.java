package io.weirlog.replication.partition;

import io.weirlog.common.Durability;
import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendPlan;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.append.LeaderTransactions;
import io.weirlog.replication.append.MarkerAppend;
import io.weirlog.replication.append.PendingAppends;
import io.weirlog.replication.append.PendingAppends.Pending;
import io.weirlog.replication.append.SearchQueue;
import io.weirlog.replication.core.LeaderPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/// Writes the appends of a partition that this broker leads, and answers each once its acks are satisfied. Only the
/// owner thread may call it.
final class LeaderAppends {
    private static final int PENDING_APPENDS_MAX = 100_000;
    private static final int WRITTEN_MAX = 1_000;
    private static final String OPEN_FILES = "open files, which the operator must raise (LimitNOFILE, ulimit -n)";

    private final RoleContext host;
    private final HostServices services;
    private final PartitionLog log;
    private final LeaderPartition leader;
    private final LeaderTransactions transactions;
    private final Runnable appended;
    private final Durability durability;
    private final SearchQueue searches;
    private final PendingAppends awaitingLocal = new PendingAppends(PENDING_APPENDS_MAX);
    private final PendingAppends awaitingHighWatermark = new PendingAppends(PENDING_APPENDS_MAX);
    /// The writes that the watermark has not passed yet, for the latency metric. At most `WRITTEN_MAX` are tracked.
    private final ArrayDeque<Written> written = new ArrayDeque<>();

    /// The limit that has last ended a write early.
    private String limit = OPEN_FILES;

    private record Written(Offset end, long nanos) {}

    /// @param leader only queried here; the role sends it all events
    /// @param owner runs a task on the owner thread, unless the role has ended
    /// @param appended runs after each write
    LeaderAppends(
            RoleContext host,
            HostServices services,
            PartitionLog log,
            LeaderPartition leader,
            Executor owner,
            Runnable appended) {
        this.host = host;
        this.services = services;
        this.log = log;
        this.leader = leader;
        this.transactions = new LeaderTransactions(services.clock(), owner, this::append);
        this.appended = appended;
        this.durability = log.config().durability();
        this.searches = new SearchQueue(services.clock()::nanoTime, this::answerRepeated);
    }

    /// Refuses the appends that fail a check, and writes the others in order with one log append.
    void append(List<AppendCommand> collected) {
        var nowNanos = services.clock().nanoTime();
        var plan = admit(collected, nowNanos);
        var isWritten = false;
        try {
            isWritten = plan.accepted().isEmpty() || write(plan.accepted(), nowNanos);
        } finally {
            // Answer the duplicates even after an exception, because they are not in any queue yet.
            if (!isWritten) {
                plan.repeated().forEach(repeated -> repeated.abandon(failedWrite("the log failed")));
            }
        }
        if (isWritten) {
            plan.repeated().forEach(this::answerOrQueue);
        }
    }

    private void answerOrQueue(AppendPlan.Repeated repeated) {
        // Never queue a duplicate whose original was not written: later appends could take the original's offsets.
        if (repeated.first().isPresent()
                || isMarker(repeated.command())
                || repeated.end().isAfter(log.logEndOffset())) {
            answerRepeated(repeated);
        } else {
            searches.add(repeated);
        }
    }

    private AppendPlan admit(List<AppendCommand> collected, long nowNanos) {
        var plan = new AppendPlan(collected.size(), log.config().importing());
        var admission = log.admission();
        var full = awaitingLocal.isFull() || awaitingHighWatermark.isFull();
        for (var command : collected) {
            var obstacle = obstacle(command, nowNanos, full);
            if (obstacle.isEmpty()) {
                obstacle = log.footprint()
                        .limitFor(command.batch().buffer(), admission)
                        .map(AppendRefusal.Overloaded::new);
            }
            var transaction = command.transaction();
            if (command.imported()) {
                plan.admitImported(command, admission, log, obstacle);
            } else if (transaction.isPresent()) {
                transactions.admit(command, transaction.get(), plan, admission, obstacle);
            } else {
                plan.admit(command, admission, obstacle);
            }
        }
        return plan;
    }

    private Optional<AppendRefusal> obstacle(AppendCommand command, long nowNanos, boolean full) {
        if (command.deadlineNanos() - nowNanos <= 0) {
            return Optional.of(new AppendRefusal.TimedOut());
        }
        if (command.epoch().isPresent() && !command.epoch().get().equals(leader.epoch())) {
            return Optional.of(new AppendRefusal.NotLeader());
        }
        var config = log.config();
        if (command.imported()
                && (!config.importing() || config.isSealed())
                && !config.admitsOfPromotion(RecordBatch.of(command.batch().buffer()))) {
            return Optional.of(
                    config.isSealed()
                            ? new AppendRefusal.Sealed(log.logEndOffset())
                            : new AppendRefusal.NotImporting());
        }
        if (config.importing() && !command.imported() && !isMarker(command)) {
            return Optional.of(config.mirror()
                    .<AppendRefusal>map(AppendRefusal.Closed::new)
                    .orElseGet(AppendRefusal.Importing::new));
        }
        var ofBroker = command.obstacle().get();
        if (ofBroker.isPresent()) {
            return ofBroker;
        }
        if (config.paused()) {
            return Optional.of(new AppendRefusal.Paused());
        }
        if (full) {
            return Optional.of(new AppendRefusal.Overloaded("appends waiting for an acknowledgement"));
        }
        var metadata = leader.metadata();
        return command.acks() == Acks.ALL && !leader.hasEnoughInSync()
                ? Optional.of(
                        new AppendRefusal.NotEnoughReplicas(metadata.inSync().size(), metadata.inSyncMin()))
                : Optional.empty();
    }

    private static boolean isMarker(AppendCommand command) {
        return command.transaction().filter(MarkerAppend.class::isInstance).isPresent();
    }

    /// Answers a duplicate once its original satisfies the acks. If the original is in the log, a timeout or a full
    /// queue makes the outcome unknown, never "not appended".
    private void answerRepeated(AppendPlan.Repeated repeated) {
        var command = repeated.command();
        if (repeated.end().isAfter(log.logEndOffset())) {
            command.refuse(new AppendRefusal.Overloaded(limit)); // Its original in this turn was refused too.
            return;
        }
        Optional<AppendResult.Repeated> answer;
        try (var _ = command.batch()) {
            answer = repeated.answer(services.account().work(), log, leader.epoch(), durability);
        }
        if (answer.isEmpty()) {
            command.complete(new AppendResult.Unknown(
                    AppendResult.UnknownCause.TIMED_OUT,
                    "its sequence was used before, and the broker is busy comparing another large batch"));
            return;
        }
        if (awaitingLocal.isFull() || awaitingHighWatermark.isFull()) {
            command.complete(new AppendResult.Unknown(
                    AppendResult.UnknownCause.TIMED_OUT,
                    "it was appended before, but too many appends wait for an acknowledgement to wait for this one"));
            return;
        }
        await(command, repeated.end(), answer.get());
        awaitingLocal.completeUpTo(leader.localEnd(), 1);
        awaitingHighWatermark.completeUpTo(leader.highWatermark(), leader.inSyncCount());
    }

    /// Writes the batches and releases their memory. Returns false if the write failed, which stops the partition.
    private boolean write(List<AppendCommand> accepted, long begunNanos) {
        try {
            return tryWrite(accepted, begunNanos);
        } finally {
            accepted.forEach(command -> command.batch().close());
        }
    }

    private boolean tryWrite(List<AppendCommand> accepted, long begunNanos) {
        var wallMillis = services.clock().wallMillis();
        List<ByteBuffer> batches = new ArrayList<>(accepted.size());
        accepted.forEach(command -> batches.add(command.batch().buffer()));
        var base = log.logEndOffset();
        try {
            log.append(batches, leader.epoch(), wallMillis);
        } catch (SystemLimitException e) {
            host.warnOf(e);
            limit = e instanceof NoRoomException full ? full.limit() : OPEN_FILES;
            written(accepted, base, wallMillis, begunNanos);
            return true;
        } catch (IOException e) {
            // Part of the write may have reached the disk, and recovery keeps whole batches.
            accepted.forEach(command -> command.complete(failedWrite("writing failed")));
            host.storageFailed(e);
            return false;
        } catch (RuntimeException e) {
            // Answer these appends here: the partition stops, and answers only those that are already queued.
            accepted.forEach(command -> command.complete(failedWrite("writing failed")));
            throw e;
        }
        written(accepted, base, wallMillis, begunNanos);
        return true;
    }

    /// Queues the written appends for acknowledgement, and refuses those that hit a limit of the node.
    private void written(List<AppendCommand> accepted, Offset from, long wallMillis, long begunNanos) {
        var base = from;
        var logEnd = log.logEndOffset();
        var writtenNanos = services.clock().nanoTime();
        for (var command : accepted) {
            if (base.equals(logEnd)) {
                command.refuse(new AppendRefusal.Overloaded(limit));
                continue;
            }
            var end = base.plus(command.offsetCount());
            command.written(begunNanos, writtenNanos);
            await(
                    command,
                    end,
                    new AppendResult.Appended(base, command.offsetCount(), leader.epoch(), wallMillis, 0, durability));
            base = end;
        }
        Invariant.check(base.equals(logEnd), "%s: appended to %s, ends at %s", host.name(), base, logEnd);
        if (base.equals(from)) {
            return;
        }
        if (written.size() < WRITTEN_MAX) {
            written.add(new Written(base, begunNanos));
        }
        appended.run();
        host.flushIfDue();
    }

    private static AppendResult.Unknown failedWrite(String message) {
        return new AppendResult.Unknown(AppendResult.UnknownCause.STORAGE_FAILED, message);
    }

    private void await(AppendCommand command, Offset end, AppendResult.InLog written) {
        switch (command.acks()) {
            case NONE -> command.complete(written);
            case LEADER -> awaitingLocal.add(new Pending(command, end, written));
            case ALL -> awaitingHighWatermark.add(new Pending(command, end, written));
        }
    }

    boolean hasWaiters() {
        return !awaitingLocal.isEmpty()
                || !awaitingHighWatermark.isEmpty()
                || !transactions.isEmpty()
                || !searches.isEmpty();
    }

    void expire(long nowNanos) {
        searches.tick(nowNanos);
        awaitingLocal.expire(nowNanos);
        awaitingHighWatermark.expire(nowNanos);
        transactions.expire(nowNanos);
    }

    /// Acknowledges the appends with acks=leader up to `end`.
    void safeHere(Offset end) {
        awaitingLocal.completeUpTo(end, 1);
    }

    /// Acknowledges the appends with acks=all up to the new high watermark, and records their latency.
    void committed(Offset end) {
        awaitingHighWatermark.completeUpTo(end, leader.inSyncCount());
        var nowNanos = services.clock().nanoTime();
        for (var next = written.peek(); next != null && !next.end().isAfter(end); next = written.peek()) {
            services.stats().watermarkPassed(nowNanos - next.nanos());
            written.remove();
        }
    }

    /// Completes waiting appends with an unknown outcome, and refuses those still held for a transaction check.
    void end(AppendResult.UnknownCause cause, String message) {
        searches.drain(new AppendResult.Unknown(cause, message));
        awaitingLocal.drain(pending -> new AppendResult.Unknown(cause, message));
        awaitingHighWatermark.drain(pending -> new AppendResult.Unknown(cause, message));
        transactions.end(
                switch (cause) {
                    case SHUTTING_DOWN -> new AppendRefusal.ShuttingDown();
                    case STORAGE_FAILED -> new AppendRefusal.StorageFailed(message);
                    case LEADERSHIP_LOST, TIMED_OUT -> new AppendRefusal.NotLeader();
                });
    }
}
