package io.weirlog.replication.partition;

import io.weirlog.common.InvariantViolation;
import io.weirlog.log.Journal;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.UnansweredAppends;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jctools.queues.MpscArrayQueue;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single-threaded owner of a subset of the broker's partitions.
///
/// It works in turns. Each turn drains the queues, passes each append to its partition, and then lets each partition
/// write once, however many requests came. Appends arrive through a bounded inbox. The queue of control tasks has no
/// capacity limit, but its sources are bounded: each partition has at most one sync in flight, roles change only with
/// the metadata, and a leader's messages are limited by credit and by [NewestMoved].
public final class Shard implements Execution.Turns, AutoCloseable {
    /// A batch of this size skips the journal, so it must not wait for the journal's thread, or keep that busy.
    static final int LARGE_BATCH_BYTES = Journal.APPEND_BYTES_MAX;

    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);
    private static final int APPENDS_A_TURN_MAX = 1024;
    private static final long TICK_NANOS = Duration.ofMillis(TICK_MILLIS).toNanos();

    private final MpscArrayQueue<UnansweredAppends<Member>.Entry> inbox;
    private final UnansweredAppends<Member> unanswered = new UnansweredAppends<>();
    private final MpscUnboundedArrayQueue<Runnable> control = new MpscUnboundedArrayQueue<>(1024);
    private final ReplicationClock clock;
    private final Execution.Owner owner;
    private final Consumer<Throwable> onDeath;
    private final int number;
    /// The partitions with appends to write in this turn, in the order of their first append.
    private final Set<Member> active = new LinkedHashSet<>();
    /// Partitions with pending requests, whose deadlines must be checked.
    private final Set<Member> waiting = new LinkedHashSet<>();
    private final TickSchedule<Member> ticks = new TickSchedule<>();
    private long nextTickNanos;
    private volatile boolean closing;
    /// Fails if the owner dies.
    private final CompletableFuture<Void> death = new CompletableFuture<>();

    /// The shard's interface to a partition. Only the owner thread may call it, except [#name].
    public interface Member {
        /// Returns the partition's display name.
        String name();

        /// Returns a refusal for an append in `shard`'s inbox if the partition has a new owner. Any shard may call it.
        default Optional<AppendRefusal> refusalAt(Shard shard) {
            return Optional.empty();
        }

        /// Called before each append and each task for this partition.
        void wake();

        /// Does the periodic work of a partition that is due in [Shard#ticks].
        void tick();

        /// Takes an append, to be written at the end of the turn.
        void collect(AppendCommand command);

        /// Writes all appends that were collected in this turn together.
        void endTurn();

        /// Returns whether any request with a deadline is pending.
        boolean hasWaiters();

        /// Times out the requests that are past their deadline.
        void expire(long nowNanos);

        /// Takes the partition offline after a failure.
        void stop(String message);

        /// Handles the JVM's error for a mapped page that cannot be read or written, if the log did not catch it.
        void pageUnreadable(InternalError failure);
    }

    /// @param onDeath called if the owner dies of an error, after which its partitions no longer respond
    public Shard(
            int number, int inboxAppendsMax, ReplicationClock clock, Execution execution, Consumer<Throwable> onDeath) {
        this.inbox = new MpscArrayQueue<>(inboxAppendsMax);
        this.clock = clock;
        this.number = number;
        this.onDeath = onDeath;
        this.nextTickNanos = clock.nanoTime() + TICK_NANOS;
        this.owner = execution.owner(number, this);
    }

    @Override
    public void died(Throwable cause) {
        closing = true;
        death.completeExceptionally(cause);
        LOG.error("shard {} died", number, cause);
        onDeath.accept(cause);
        // Appends still in the inbox are certainly not in a log, so their producers can retry elsewhere.
        inbox.drain(entry -> entry.take().ifPresent(command -> command.refuse(new AppendRefusal.ShuttingDown())));
    }

    /// Hands an append to its owner; false if the inbox is full or the shard is closing.
    boolean offer(Member member, AppendCommand command) {
        // Read the length first: once the append is in the inbox, a turn may close the batch.
        var isLarge = command.batch().length() >= LARGE_BATCH_BYTES;
        var entry = unanswered.add(member, command);
        if (closing || !inbox.offer(entry)) {
            return !entry.withdraw();
        }
        if (isLarge) {
            owner.wakeOwnThread();
        } else {
            owner.wake();
        }
        return true;
    }

    /// Answers appends on behalf of an owner that is blocked on its disk; see [UnansweredAppends].
    public void abandon(Function<Member, Optional<AppendRefusal>> refusals) {
        unanswered.abandon(refusals);
    }

    /// Runs `task` on the owner thread, after everything that this thread handed over before.
    ///
    /// @throws RejectedExecutionException if the shard is closing
    public void execute(Runnable task) {
        enqueue(task);
        wake();
    }

    void enqueue(Runnable task) {
        if (closing) {
            throw new RejectedExecutionException("the shard is closing");
        }
        control.offer(task);
    }

    void wake() {
        owner.wake();
    }

    /// As [#execute], but does nothing if the shard is closing.
    public void executeIfAlive(Runnable task) {
        try {
            execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("shard {} has closed", number);
        }
    }

    /// Waits for a task that was handed to the owner. The owner itself must not call it.
    ///
    /// @throws ExecutionException if the task failed, or the owner died before running it
    public void await(CompletableFuture<?> task) throws InterruptedException, ExecutionException {
        owner.await(CompletableFuture.anyOf(task, death));
    }

    // Runs one turn as the owner, and returns whether there was any work.

    @Override
    public boolean turn() {
        var worked = control.drain(Shard::runGuarded, APPENDS_A_TURN_MAX);
        worked += inbox.drain(this::collect, APPENDS_A_TURN_MAX);
        for (var member : active) {
            guarded(member, member::endTurn);
            if (member.hasWaiters()) {
                waiting.add(member);
            }
        }
        active.clear();
        var now = clock.nanoTime();
        if (now - nextTickNanos >= 0) {
            expire(now);
            nextTickNanos = now + TICK_NANOS;
        }
        return worked > 0;
    }

    @Override
    public boolean isEmpty() {
        return inbox.isEmpty() && control.isEmpty();
    }

    @Override
    public boolean hasDeadlines() {
        return !waiting.isEmpty();
    }

    private void collect(UnansweredAppends<Member>.Entry entry) {
        var member = entry.member();
        entry.take().ifPresent(command -> {
            var refusal = member.refusalAt(this);
            if (refusal.isPresent()) {
                command.refuse(refusal.get());
                return;
            }
            member.wake();
            member.collect(command);
            active.add(member);
        });
    }

    /// Only the owner thread may use the schedule.
    TickSchedule<Member> ticks() {
        return ticks;
    }

    /// Ticks the partitions that do not rest. Only the owner thread may call it, in a task.
    public void tickPartitions(long nowMillis) {
        ticks.due(nowMillis).forEach(member -> guarded(member, member::tick));
    }

    private void expire(long nowNanos) {
        for (var each = waiting.iterator(); each.hasNext(); ) {
            var member = each.next();
            guarded(member, () -> member.expire(nowNanos));
            if (!member.hasWaiters()) {
                each.remove();
            }
        }
    }

    /// Runs `work` so that an invariant violation or other exception stops only this partition.
    static void guarded(Member member, Runnable work) {
        try {
            work.run();
        } catch (InvariantViolation e) {
            member.stop("contradicts itself: " + e.getMessage());
            LOG.error("{} stopped: it contradicts itself", member.name(), e);
        } catch (RuntimeException e) {
            member.stop("failed: " + e.getClass().getSimpleName());
            LOG.error("{} stopped", member.name(), e);
        } catch (InternalError e) {
            member.pageUnreadable(e);
        }
    }

    private static void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | InternalError e) {
            LOG.error("a task of the shard failed", e);
        }
    }

    /// Runs `work`, which concerns `member`. Only the owner thread may call it.
    void runFor(Member member, Runnable work) {
        member.wake();
        guarded(member, work);
        if (member.hasWaiters()) {
            waiting.add(member);
        }
    }

    /// Releases a partition that has closed or gets another owner. Only the owner thread may call it, in a task.
    void forget(Member member) {
        waiting.remove(member);
        ticks.remove(member);
    }

    /// Lets the owner thread finish its queued work, and waits for it to end.
    @Override
    public void close() {
        closing = true;
        owner.close();
    }
}
