package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkSettled;
import io.weirlog.v1.WorkUpdate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The jobs of one worker, from their arrival until a broker confirms their settlement. Pure, and not thread-safe.
///
/// | A job is | Next | When its stream ends |
/// |---|---|---|
/// | leased, but not received | prefetched | the next stream gives it back, by the resume token |
/// | prefetched | running, or released if late | it is released: its lease may end before another broker answers |
/// | running | unsent | the next stream takes its lease over |
/// | unsent | unconfirmed | the next stream sends its result |
/// | unconfirmed | forgotten | the next stream sends its result again |
final class WorkLedger {
    private static final int UPDATE_RECEIPTS_MAX = 2_000;
    private static final long LINGER_NANOS_MIN = 1_000_000;
    private static final long LINGER_NANOS_MAX = 10_000_000;
    private static final long LINGER_NANOS_PER_JOB = 20_000;

    private enum Kind {
        /// A handler's result. A refusal means that the lease was lost.
        RESULT,
        /// A result that may have taken effect already, so that a refusal does not prove that it failed.
        REPEATED,
        RELEASE,
        TAKEOVER
    }

    private record Entry(JobReceipt receipt, JobResult result, Kind kind) {}

    /// A job that is prefetched or running. The broker counts its hold from about `arrivedNanos`.
    private static final class Held {
        final Job job;
        final long arrivedNanos;
        boolean reported;

        Held(Job job, long arrivedNanos) {
            this.job = job;
            this.arrivedNanos = arrivedNanos;
        }
    }

    private record Sent(long id, List<Entry> entries) {}

    private final int window;
    private final long prefetchedBytesMax;
    private final Deque<Held> prefetched = new ArrayDeque<>();
    private final Map<JobReceipt, Held> running = new LinkedHashMap<>();
    private final Deque<Entry> unsent = new ArrayDeque<>();
    private final Deque<Sent> unconfirmed = new ArrayDeque<>();

    /// The credit that the current stream has left. It is negative if the broker has leased ahead of it.
    private int credit;
    /// Whether the broker may send jobs, which it may do even without credit.
    private boolean granted;

    private long prefetchedBytes;
    private long lastUpdateId;
    private long lastCancelId;
    private long settled;
    private boolean stopping;
    /// Whether prefetched jobs have waited too long, and no handler has returned since.
    private boolean congested;
    /// Whether jobs that still arrive are released too, because they would overtake released ones.
    private boolean releasing;

    private boolean streamHasRanges;
    private ByteString resumeToken = ByteString.EMPTY;
    /// Whether a stream with credit has ended, and neither a job nor a heartbeat has arrived since.
    private boolean stalled;

    /// @param window the most jobs that are prefetched or running, unless the broker leases ahead of the credit
    /// @param prefetchedBytesMax the prefetched size at which the credit is cancelled; jobs in flight still arrive
    WorkLedger(int window, long prefetchedBytesMax) {
        this.prefetchedBytesMax = prefetchedBytesMax;
        this.window = window;
    }

    /// Must get each response before its jobs can begin. An outdated token would give running jobs to other workers.
    void received(WorkResponse response) {
        var delivers = response.hasJobs() || response.getRangesCount() > 0;
        if (delivers || !response.getResumeToken().isEmpty()) {
            resumeToken = response.getResumeToken();
        }
        if (delivers || response.hasHeartbeat()) {
            stalled = false;
        }
    }

    ByteString resumeToken() {
        return resumeToken;
    }

    void arrived(List<Job> jobs, long nowNanos) {
        credit -= granted ? jobs.size() : 0;
        for (var job : jobs) {
            prefetched.add(new Held(job, nowNanos));
            prefetchedBytes += job.sizeBytes();
        }
        if (stopping || congested || releasing) {
            releasePrefetched();
        }
    }

    /// Records that the broker has sent jobs as ranges, which shows that it also accepts ranges of receipts.
    void rangesArrived() {
        streamHasRanges = true;
    }

    Optional<Job> begin() {
        var held = prefetched.poll();
        if (held == null) {
            return Optional.empty();
        }
        prefetchedBytes -= held.job.sizeBytes();
        running.put(held.job.sharedReceipt(), held);
        return Optional.of(held.job);
    }

    /// Releases the prefetched jobs if all handlers are busy and a job has waited since before `limitNanos`. No more
    /// are taken until a handler returns, so that other workers get them. Returns whether an update is due.
    boolean releaseWaiting(int handlers, long limitNanos) {
        if (prefetched.isEmpty() || running.size() < handlers || prefetched.getFirst().arrivedNanos - limitNanos > 0) {
            return false;
        }
        congested = true;
        releasing = granted || isCancelling();
        releasePrefetched();
        return true;
    }

    /// Returns the running jobs that arrived before `limitNanos`, each only once.
    List<Job> newlyOverdue(long limitNanos) {
        var overdue = new ArrayList<Job>();
        for (var held : running.values()) {
            if (held.arrivedNanos - limitNanos > 0) {
                break;
            }
            if (!held.reported) {
                held.reported = true;
                overdue.add(held.job);
            }
        }
        return overdue;
    }

    /// Queues a job's result. Even a result that a transaction has settled is sent, to stop the lease's extension.
    void finished(JobReceipt receipt, JobResult result) {
        running.remove(receipt);
        congested = false;
        unsent.add(new Entry(receipt, result, result.records().isEmpty() ? Kind.RESULT : Kind.REPEATED));
    }

    /// Returns whether waiting for more results would leave handlers idle, or gain nothing.
    boolean isUpdateDue() {
        return prefetched.isEmpty() && (unsent.size() * 2 >= window || running.isEmpty());
    }

    /// Returns how long a result waits for others. Each update costs a commit, so a window of fast jobs shares one.
    long lingerNanos() {
        return Math.max(LINGER_NANOS_MIN, Math.min(LINGER_NANOS_MAX, prefetched.size() * LINGER_NANOS_PER_JOB));
    }

    int unsent() {
        return unsent.size();
    }

    /// Returns the next message for the stream; empty if there is nothing to send.
    Optional<WorkUpdate> nextUpdate() {
        // Grant credit only with the last unsent result, so that the stream never holds more jobs than the window. Also
        // wait until half the window is free, because a small take costs nearly as much as a large one. A broker that
        // leases ahead of the credit measures the worker's speed by it, so that credit does not wait.
        var isHalfFull = prefetched.size() * 2 > window && credit >= 0;
        var more = !wantsJobs() || isHalfFull || isCancelling() || unsent.size() > UPDATE_RECEIPTS_MAX
                ? 0
                : Math.max(0, window - credit - prefetched.size() - running.size());
        var cancels = !wantsJobs() && granted;
        if (unsent.isEmpty() && more == 0 && !cancels) {
            return Optional.empty();
        }
        credit = cancels ? 0 : credit + more;
        granted = !cancels && (granted || more > 0);
        var update = WorkUpdate.newBuilder()
                .setUpdateId(++lastUpdateId)
                .setCredit(more)
                .setCancelCredit(cancels);
        if (cancels) {
            lastCancelId = lastUpdateId;
        }
        var entries = new ArrayList<Entry>();
        while (!unsent.isEmpty() && entries.size() < UPDATE_RECEIPTS_MAX) {
            var entry = unsent.remove();
            if (entry.kind != Kind.TAKEOVER || running.containsKey(entry.receipt)) {
                entries.add(entry);
            }
        }
        addResults(entries, update);
        unconfirmed.add(new Sent(lastUpdateId, entries));
        return Optional.of(update.build());
    }

    private void addResults(List<Entry> entries, WorkUpdate.Builder update) {
        var next = 0;
        while (next < entries.size()) {
            var first = entries.get(next++);
            var count = 1;
            while (streamHasRanges
                    && next < entries.size()
                    && areDoneInSequence(entries.get(next - 1), entries.get(next))) {
                next++;
                count++;
            }
            if (count > 1) {
                update.addDoneRangesBuilder().setFirst(first.receipt.bytes()).setCount(count);
            } else if (first.result.isDone()) {
                update.addDone(first.receipt.bytes());
            } else {
                update.addSettlements(first.result.settlement(first.receipt.bytes()));
            }
        }
    }

    private static boolean areDoneInSequence(Entry one, Entry next) {
        return one.result.isDone() && next.result.isDone() && next.receipt.follows(one.receipt);
    }

    /// Returns how many results came too late: their jobs were no longer leased to this worker.
    int confirmed(WorkSettled answer) {
        var refused = new HashSet<ByteString>();
        answer.getRefusedList().forEach(one -> refused.add(one.getReceipt()));
        var late = 0;
        while (!unconfirmed.isEmpty() && unconfirmed.getFirst().id <= answer.getUpdateId()) {
            for (var entry : unconfirmed.remove().entries) {
                if (entry.kind == Kind.RESULT && !refused.isEmpty() && refused.contains(entry.receipt.bytes())) {
                    late++;
                } else if (entry.kind == Kind.RESULT || entry.kind == Kind.REPEATED) {
                    settled++;
                }
            }
        }
        releasing &= granted || isCancelling();
        return late;
    }

    void streamEnded() {
        if (credit > 0) {
            // A job that breaks each stream must use up its attempts, or it would block the worker for ever.
            resumeToken = stalled ? ByteString.EMPTY : resumeToken;
            stalled = true;
        }
        credit = 0;
        granted = false;
        releasing = false;
        streamHasRanges = false;
        for (var sent : unconfirmed) {
            for (var entry : sent.entries) {
                unsent.add(entry.kind == Kind.RESULT ? new Entry(entry.receipt, entry.result, Kind.REPEATED) : entry);
            }
        }
        unconfirmed.clear();
        unsent.removeIf(entry -> entry.kind == Kind.TAKEOVER);
        running.keySet().forEach(receipt -> unsent.add(new Entry(receipt, JobResult.EXTEND, Kind.TAKEOVER)));
        releasePrefetched();
    }

    /// Begins no further job.
    void stop() {
        stopping = true;
        releasePrefetched();
    }

    private void releasePrefetched() {
        prefetched.forEach(held -> unsent.add(new Entry(held.job.sharedReceipt(), JobResult.release(), Kind.RELEASE)));
        prefetched.clear();
        prefetchedBytes = 0;
    }

    boolean wantsJobs() {
        return !stopping && !congested && !releasing && prefetchedBytes < prefetchedBytesMax;
    }

    /// Returns whether a credit cancellation is unconfirmed. Jobs that still arrive would count against new credit.
    boolean isCancelling() {
        return !unconfirmed.isEmpty() && unconfirmed.getFirst().id <= lastCancelId;
    }

    boolean isStopping() {
        return stopping;
    }

    /// Returns whether the worker has stopped, holds no job, and can get no more.
    boolean isDrained() {
        return stopping && !granted && running.isEmpty() && unsent.isEmpty() && unconfirmed.isEmpty();
    }

    long settled() {
        return settled;
    }
}
