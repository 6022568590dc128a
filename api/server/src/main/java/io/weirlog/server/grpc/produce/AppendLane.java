package io.weirlog.server.grpc.produce;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.partition.CheckedBatch;
import io.weirlog.server.relay.Routes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Sends one stream's appends for one partition to the current leader, in order.
///
/// ```
/// held -> sent to the leader -> answered
///   ^            |  the broker does not lead, and surely has not appended
///   +- refused <-+
/// ```
/// No append overtakes another. All in-flight appends must be answered before any is sent to another broker. A refused
/// append is retried before the held ones, unless a later append may already be in the log. In that case it fails as
/// not appended.
///
/// Answers arrive on shard, network and timer threads. Their callbacks run inside this object's monitor, which keeps
/// them in order.
final class AppendLane {
    /// The answer to an append that was abandoned before it was ever sent.
    private static final LeaderAnswer TOO_LATE =
            new LeaderAnswer.Own(new AppendResult.NotAppended(new AppendRefusal.TimedOut()));

    private final Ways ways;
    private final ArrayDeque<PendingAppend> held = new ArrayDeque<>();
    private final List<PendingAppend> refused = new ArrayList<>();
    /// The broker that has the in-flight appends; empty for this broker.
    private Optional<BrokerId> at = Optional.empty();
    private int sent;
    private long lastNumber;
    /// The number of the latest append that may be in the log. Earlier appends are never retried.
    private long lastTaken;
    private boolean backingOff;
    private boolean pumping;
    private boolean closed;

    /// The clock, timer, leader lookup and transport that a lane uses.
    interface Ways {
        long nanoTime();

        /// Runs a task later.
        ///
        /// @throws RejectedExecutionException if the node is stopping
        void schedule(Runnable task, long delayNanos);

        /// Returns the partition's leader if it is another broker, or empty to append locally.
        Optional<BrokerId> leaderElsewhere(TopicPartition id);

        /// Sends the batch once. The caller keeps ownership of it. The answer may arrive before this method returns.
        ///
        /// @param to the target broker; empty for a local append
        void send(CheckedBatch batch, Optional<BrokerId> to, Consumer<LeaderAnswer> answers);
    }

    /// An append, and the last answer to it.
    private static final class PendingAppend {
        final CheckedBatch batch;
        final boolean leaderOnly;
        final Consumer<LeaderAnswer> answers;
        /// The append's sequence number within this lane.
        final long number;
        /// The time after which a refusal is not retried, on the same clock as the append's deadline.
        final long giveUpNanos;

        LeaderAnswer refusal = TOO_LATE;

        PendingAppend(
                CheckedBatch batch, boolean leaderOnly, Consumer<LeaderAnswer> answers, long number, long giveUpNanos) {
            this.batch = batch;
            this.leaderOnly = leaderOnly;
            this.answers = answers;
            this.number = number;
            this.giveUpNanos = giveUpNanos;
        }

        long deadlineNanos() {
            return batch.append().deadlineNanos();
        }

        /// Releases the batch and delivers the answer.
        void finish(LeaderAnswer answer) {
            batch.append().batch().close();
            var isUnrouted = !leaderOnly && answer.fate() == LeaderAnswer.Fate.NOT_HERE;
            answers.accept(isUnrouted ? new LeaderAnswer.Unrouted(answer) : answer);
        }
    }

    AppendLane(Ways ways) {
        this.ways = ways;
    }

    synchronized boolean isIdle() {
        return sent == 0 && held.isEmpty() && refused.isEmpty();
    }

    /// As [AppendRoute#append].
    synchronized void append(CheckedBatch batch, boolean leaderOnly, Consumer<LeaderAnswer> answers) {
        var deadlineNanos = batch.append().deadlineNanos();
        var patienceEnd = ways.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Routes.PATIENCE_MILLIS);
        held.add(new PendingAppend(batch, leaderOnly, answers, ++lastNumber, earlier(patienceEnd, deadlineNanos)));
        pump();
        if (!held.isEmpty()) {
            later(deadlineNanos - ways.nanoTime(), this::expire);
        }
    }

    private static long earlier(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos < 0 ? oneNanos : otherNanos;
    }

    /// Sends as many held appends as the ordering rules allow. An answer may re-enter this method during a send.
    private void pump() {
        if (pumping) {
            return;
        }
        pumping = true;
        while (!held.isEmpty() && refused.isEmpty() && !backingOff && !closed) {
            var next = held.getFirst();
            var to = next.leaderOnly
                    ? Optional.<BrokerId>empty()
                    : ways.leaderElsewhere(next.batch.append().id());
            if (sent > 0 && !to.equals(at)) {
                break;
            }
            at = to;
            sent++;
            held.removeFirst();
            ways.send(next.batch, to, answer -> onAnswer(next, answer));
        }
        pumping = false;
    }

    private synchronized void onAnswer(PendingAppend pending, LeaderAnswer answer) {
        sent--;
        if (answer.fate() == LeaderAnswer.Fate.NOT_HERE && mayTryAgain(pending)) {
            pending.refusal = answer;
            refused.add(pending);
        } else {
            if (answer.fate() == LeaderAnswer.Fate.PERHAPS_IN_LOG) {
                lastTaken = Math.max(lastTaken, pending.number);
                giveUpThoseBeforeLastTaken();
            }
            pending.finish(answer);
        }
        if (sent == 0 && !refused.isEmpty()) {
            refused.sort(Comparator.comparingLong(each -> each.number));
            refused.reversed().forEach(held::addFirst);
            refused.clear();
            backingOff = true;
            later(TimeUnit.MILLISECONDS.toNanos(Routes.BACKOFF_MILLIS), this::tryAgain);
        }
        pump();
    }

    private void giveUpThoseBeforeLastTaken() {
        refused.removeIf(each -> {
            var late = each.number < lastTaken;
            if (late) {
                giveUp(each);
            }
            return late;
        });
    }

    private boolean mayTryAgain(PendingAppend pending) {
        return !pending.leaderOnly
                && !closed
                && pending.number > lastTaken
                && ways.nanoTime() - pending.giveUpNanos < 0;
    }

    private synchronized void tryAgain() {
        backingOff = false;
        expire();
        pump();
    }

    /// Fails the held appends whose deadline has passed. The partition or link times out the in-flight ones.
    private synchronized void expire() {
        var now = ways.nanoTime();
        held.removeIf(pending -> {
            var over = now - pending.deadlineNanos() >= 0;
            if (over) {
                giveUp(pending);
            }
            return over;
        });
    }

    private static void giveUp(PendingAppend pending) {
        pending.finish(pending.refusal);
    }

    private void later(long delayNanos, Runnable task) {
        try {
            ways.schedule(task, Math.max(0, delayNanos));
        } catch (RejectedExecutionException e) {
            // The node is stopping: nothing is sent again.
            close();
        }
    }

    synchronized void close() {
        closed = true;
        held.forEach(AppendLane::giveUp);
        held.clear();
        refused.forEach(AppendLane::giveUp);
        refused.clear();
    }
}
