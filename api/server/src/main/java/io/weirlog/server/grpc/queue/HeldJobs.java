package io.weirlog.server.grpc.queue;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.queue.QueueLimits;
import io.weirlog.coordinator.queue.Settlement;
import io.weirlog.coordinator.queue.Verdict;
import io.weirlog.v1.Job;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The unsettled jobs of a Work stream. Extends their leases three times in each lease's time. Runs on the stream's
/// sequential executor.
final class HeldJobs implements AutoCloseable {
    private static final long INTERVAL_MILLIS_MIN = 20;
    /// The longest extension interval of a full stream. Only an extension detects jobs that were settled elsewhere,
    /// such as by Write.
    private static final long FULL_INTERVAL_MILLIS = 1_000;

    private final WorkerCalls shared;
    private final String queue;
    private final long leaseMillis;
    private final long holdNanosMax;
    private final Executor stream;
    private final Map<ByteString, Long> sinceNanos = new LinkedHashMap<>();
    private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(true);
    private long dueNanos;
    private boolean extending;

    /// @param stream runs a task unless the stream has ended
    HeldJobs(WorkerCalls shared, String queue, long leaseMillis, long holdMillisMax, Executor stream) {
        this.shared = shared;
        this.queue = queue;
        this.leaseMillis = leaseMillis;
        this.holdNanosMax = TimeUnit.MILLISECONDS.toNanos(holdMillisMax);
        this.stream = stream;
    }

    long leaseMillis() {
        return leaseMillis;
    }

    int room() {
        return Math.max(0, QueueLimits.JOBS_MAX - sinceNanos.size());
    }

    boolean isEmpty() {
        return sinceNanos.isEmpty();
    }

    void delivered(List<Job> jobs) {
        Long now = System.nanoTime();
        jobs.forEach(job -> sinceNanos.put(job.getReceipt(), now));
        schedule(leaseMillis / 3);
    }

    /// Forgets the settled jobs, and takes over those that the worker has extended.
    void settled(Receipts receipts, List<Settlement.Outcome> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            if (!(receipts.settlements().get(i).verdict() instanceof Verdict.Extend)) {
                sinceNanos.remove(receipts.source(i));
            } else if (outcomes.get(i) == Settlement.Outcome.SETTLED && room() > 0) {
                sinceNanos.putIfAbsent(receipts.source(i), System.nanoTime());
                // Its lease may be shorter than this stream's.
                schedule(0);
            }
        }
    }

    private void schedule(long millis) {
        long delay = Math.max(INTERVAL_MILLIS_MIN, room() == 0 ? Math.min(millis, FULL_INTERVAL_MILLIS) : millis);
        long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
        if (!sinceNanos.isEmpty() && (timer.isDone() || due - dueNanos < 0)) {
            timer.cancel(false);
            dueNanos = due;
            // Unlike the node's timers, this one releases the stream as soon as it is cancelled.
            timer = new CompletableFuture<Boolean>().completeOnTimeout(true, delay, TimeUnit.MILLISECONDS);
            var _ = timer.thenRunAsync(this::extend, stream);
        }
    }

    private void extend() {
        long now = System.nanoTime();
        sinceNanos.values().removeIf(since -> now - since >= holdNanosMax);
        schedule(leaseMillis / 3);
        if (extending || sinceNanos.isEmpty()) {
            return;
        }
        extending = true;
        var receipts = new Receipts(queue);
        var verdict = new Verdict.Extend(OptionalLong.of(leaseMillis));
        sinceNanos.keySet().forEach(receipt -> receipts.add(receipt, verdict));
        var _ = shared.queues()
                .settle(queue, receipts.settlements())
                .exceptionally(_ -> List.of())
                .thenAcceptAsync(
                        outcomes -> {
                            extending = false;
                            for (int i = 0; i < outcomes.size(); i++) {
                                if (outcomes.get(i) == Settlement.Outcome.STALE
                                        || outcomes.get(i) == Settlement.Outcome.ALREADY_SETTLED) {
                                    sinceNanos.remove(receipts.source(i));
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
