package io.weirlog.server.grpc.queue;

import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.WorkInitial;
import java.util.ArrayDeque;
import java.util.Deque;

/// The credit of a Work stream, and how far the stream leases ahead of it (ADR 193). Pure.
///
/// A worker returns one credit for each job that it finishes. So its rate is the credit that has returned since a
/// delivery, divided by the time until the jobs of that delivery have their turn. That time includes no commit. The
/// worker may have as many jobs as it finishes within [#HORIZON_NANOS] at this rate.
final class WorkCredit {
    static final long HORIZON_NANOS = 20_000_000;
    /// A rate is forgotten after this time, because the next jobs may be of another kind.
    static final long RECENT_MILLIS = 1_000;
    /// Also bounds the jobs that run again one by one after a crash.
    static final int AHEAD_MAX = 1_000;

    private final boolean followsRate;
    private final int prefetch;
    private final Deque<Delivery> deliveries = new ArrayDeque<>();

    /// Negative while jobs beyond the credit wait in the worker.
    private long credit;
    /// The highest credit so far.
    private long handlers;

    private long delivered;
    private long finished;
    private long ahead;
    private long measuredNanos;

    /// @param end the number of all jobs that were delivered up to its last one
    private record Delivery(long nanos, long finishedBefore, long end) {}

    /// @throws ProblemException if `prefetch` is negative
    WorkCredit(WorkInitial initial) {
        if (initial.getPrefetch() < 0) {
            throw ProblemException.invalid("`prefetch` must not be negative: " + initial.getPrefetch());
        }
        this.followsRate = initial.getLeaseAhead();
        this.prefetch = initial.getPrefetch();
    }

    long jobs() {
        return credit;
    }

    /// Returns how many jobs the worker could begin at once. It is negative while jobs wait there.
    long promptJobs() {
        return credit - prefetch;
    }

    /// Returns how many jobs may be sent beyond the credit.
    long ahead(long nowNanos) {
        return nowNanos - measuredNanos < RECENT_MILLIS * 1_000_000 ? ahead : 0;
    }

    /// @throws ProblemException if `jobs` is negative
    void grant(int jobs, long nowNanos) {
        if (jobs < 0) {
            throw ProblemException.invalid("`credit` must not be negative: " + jobs);
        }
        credit = Math.min(Integer.MAX_VALUE, credit + jobs);
        handlers = Math.max(handlers, credit);
        long returned = Math.min(jobs, delivered - finished);
        if (returned == 0) {
            return;
        }
        finished += returned;
        while (deliveries.element().end() < finished) {
            deliveries.remove();
        }
        var last = deliveries.element();
        long inHorizon = (finished - last.finishedBefore()) * HORIZON_NANOS / Math.max(1, nowNanos - last.nanos());
        // Each finished job allows only one more, so that a single short job among long ones attracts no batch.
        ahead = Math.clamp(inHorizon - handlers, 0, Math.min(AHEAD_MAX, ahead(nowNanos) + returned));
        measuredNanos = nowNanos;
    }

    void delivered(int jobs, long nowNanos) {
        credit -= jobs;
        if (followsRate && jobs > 0) {
            delivered += jobs;
            deliveries.add(new Delivery(nowNanos, finished, delivered));
            // Only a worker that settles jobs without returning their credit has so many.
            if (deliveries.size() > QueueLimits.JOBS_MAX) {
                finished = Math.max(finished, deliveries.remove().end());
            }
        }
    }

    void cancel() {
        credit = 0;
        ahead = 0;
        finished = delivered;
        deliveries.clear();
    }
}
