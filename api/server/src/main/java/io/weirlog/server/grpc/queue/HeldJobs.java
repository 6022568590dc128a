package io.weirlog.server.grpc.queue;

import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.server.Timers;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The unsettled jobs of a Work stream. Extends their leases three times per lease duration. Runs on the stream's
/// sequential executor.
final class HeldJobs implements AutoCloseable {
    private static final long INTERVAL_MILLIS_MIN = 20;
    /// The longest extension interval of a stream that takes no jobs until some are settled. Only an extension detects
    /// jobs that were settled elsewhere, such as by Write.
    private static final long BLOCKED_INTERVAL_MILLIS = 1_000;

    private final WorkerCalls shared;
    private final String queue;
    private final long leaseMillis;
    private final long holdMillisMax;
    private final Executor stream;
    private final Map<Receipt, Hold> holds = new LinkedHashMap<>();
    /// The worker's jobs that are suspected of having crashed an earlier worker.
    private final Set<Receipt> suspects = new HashSet<>();
    /// A suspect job that is leased but not delivered yet. Its lease is extended with the others.
    private Optional<Receipt> reserved = Optional.empty();

    private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(true);
    private long dueNanos;
    private long lastHeldNanos;
    private boolean extending;
    private boolean hasDelivered;

    private record Hold(long sinceNanos, LeaseVerdict extension) {}

    /// @param stream runs a task unless the stream has ended
    HeldJobs(WorkerCalls shared, String queue, long leaseMillis, long holdMillisMax, Executor stream) {
        this.shared = shared;
        this.queue = queue;
        this.leaseMillis = leaseMillis;
        this.holdMillisMax = holdMillisMax;
        this.stream = stream;
    }

    long leaseMillis() {
        return leaseMillis;
    }

    /// Returns the time limit for leases that the worker extends. Before the first delivery, an extension takes over a
    /// job of an earlier stream, and reconnecting must not keep a hung job leased. Later extensions have no limit.
    OptionalLong takeoverHoldMillisMax() {
        return hasDelivered ? OptionalLong.empty() : OptionalLong.of(holdMillisMax);
    }

    /// Returns how many more jobs the worker may get.
    int room() {
        return hasSuspect() ? 0 : Math.max(0, QueueLimits.JOBS_MAX - holds.size());
    }

    /// Returns how long the worker held the job that it settled last.
    long lastHeldNanos() {
        return lastHeldNanos;
    }

    boolean hasSuspect() {
        return !suspects.isEmpty();
    }

    /// Whether the worker has no job.
    boolean isEmpty() {
        return holds.size() == (hasReserved() ? 1 : 0);
    }

    void reserve(LeasedRange suspect) {
        reserved = Optional.of(suspect.receipt(queue, suspect.start()));
        holds.put(reserved.get(), newHold(OptionalLong.empty()));
        schedule(leaseMillis / 3);
    }

    /// Returns whether a suspect job awaits delivery and its lease is still valid.
    boolean hasReserved() {
        return reserved.filter(holds::containsKey).isPresent();
    }

    void endReservation() {
        reserved.ifPresent(this::forget);
        reserved = Optional.empty();
    }

    void delivered(List<Receipt> jobs) {
        var hold = newHold(OptionalLong.empty());
        jobs.forEach(job -> add(job, hold));
        hasDelivered |= !jobs.isEmpty();
        schedule(leaseMillis / 3);
    }

    /// Forgets the settled jobs, and takes over those that the worker has extended.
    void settled(Receipts receipts, List<Settlement.Outcome> outcomes) {
        var last = outcomes.isEmpty() || receipts.settlements().getLast().verdict() instanceof LeaseVerdict.Extend
                ? null
                : holds.get(receipts.source(outcomes.size() - 1));
        if (last != null) {
            lastHeldNanos = System.nanoTime() - last.sinceNanos();
        }
        for (int i = 0; i < outcomes.size(); i++) {
            var job = receipts.source(i);
            if (!(receipts.settlements().get(i).verdict() instanceof LeaseVerdict.Extend)) {
                forget(job);
            } else if (outcomes.get(i) == Settlement.Outcome.SETTLED && holds.size() < QueueLimits.JOBS_MAX) {
                // The coordinator enforces the time limit, because only it knows when the job was delivered.
                add(job, newHold(OptionalLong.of(holdMillisMax)));
                // Extend at once, because the job's current lease may be shorter than this stream's leases.
                schedule(0);
            }
        }
    }

    private Hold newHold(OptionalLong storedHoldMillisMax) {
        return new Hold(System.nanoTime(), new LeaseVerdict.Extend(OptionalLong.of(leaseMillis), storedHoldMillisMax));
    }

    private void add(Receipt job, Hold hold) {
        holds.putIfAbsent(job, hold);
        if (job.suspect()) {
            suspects.add(job);
        }
    }

    private void forget(Receipt job) {
        holds.remove(job);
        if (job.suspect()) {
            suspects.remove(job);
        }
    }

    private void schedule(long millis) {
        var isBlocked = room() == 0 || reserved.isPresent();
        long delay = Math.max(INTERVAL_MILLIS_MIN, isBlocked ? Math.min(millis, BLOCKED_INTERVAL_MILLIS) : millis);
        long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
        if (!holds.isEmpty() && (timer.isDone() || due - dueNanos < 0)) {
            timer.cancel(false);
            dueNanos = due;
            timer = Timers.completeOnTimeout(new CompletableFuture<>(), true, delay, TimeUnit.MILLISECONDS);
            var _ = timer.thenRunAsync(this::extend, stream);
        }
    }

    private void extend() {
        long now = System.nanoTime();
        holds.values().removeIf(hold -> now - hold.sinceNanos() >= TimeUnit.MILLISECONDS.toNanos(holdMillisMax));
        suspects.retainAll(holds.keySet());
        schedule(leaseMillis / 3);
        if (extending || holds.isEmpty()) {
            return;
        }
        extending = true;
        var receipts = new Receipts(queue);
        holds.forEach((job, hold) -> receipts.add(job, hold.extension()));
        var _ = shared.queues()
                .settle(queue, receipts.settlements())
                .exceptionally(_ -> List.of())
                .thenAcceptAsync(
                        outcomes -> {
                            extending = false;
                            for (int i = 0; i < outcomes.size(); i++) {
                                if (outcomes.get(i) == Settlement.Outcome.STALE
                                        || outcomes.get(i) == Settlement.Outcome.ALREADY_SETTLED) {
                                    forget(receipts.source(i));
                                }
                            }
                        },
                        stream);
    }

    @Override
    public void close() {
        timer.cancel(false);
    }
}
