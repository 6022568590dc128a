package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/// Commits a group consumer's offsets on request, periodically, and before partitions are revoked. Only one thread may
/// use it at a time.
final class GroupCommitter {
    private static final DeferredLog LOG = new DeferredLog(GroupCommitter.class);

    private final GroupOptions options;
    private final GroupSession session;
    private final GroupAssignments assignments;
    private final LastPoll lastPoll;
    private final Duration timeout;
    private long autoCommitNanos = System.nanoTime();
    private boolean abandoned;
    /// Whether an interrupted thread, or one other than the polling one, is closing the consumer.
    private boolean orphaned;
    /// Whether a commit has failed since positions were last collected for a commit.
    private volatile boolean failed;
    /// Whether a commit of reset positions has failed with a transient error.
    private volatile boolean begunFailed;

    /// @param timeout how long a commit is waited for
    GroupCommitter(GroupOptions options, GroupSession session, LastPoll lastPoll, Duration timeout) {
        this.lastPoll = lastPoll;
        this.options = options;
        this.session = session;
        this.assignments = session.assignments();
        this.timeout = timeout;
    }

    /// Disables automatic commits.
    void abandon() {
        abandoned = true;
    }

    /// Treats the last poll's records as unprocessed, because the closing thread cannot know the polling thread's
    /// progress.
    void orphan() {
        orphaned = true;
    }

    private boolean isAutomatic() {
        return options.autoCommitInterval().isPresent() && !abandoned;
    }

    /// Starts committing reset positions, even with manual commits. Otherwise a member that reads nothing would commit
    /// nothing, and the next owner would reset again and skip the records written in between.
    void commitBegun() {
        if (begunFailed) {
            begunFailed = false;
            assignments.forgetBegun();
        }
        var begun = assignments.takeBegun();
        if (!begun.isEmpty()) {
            logFailure(commit(begun).whenComplete((nothing, failure) -> {
                if (failure != null
                        && Futures.cause(failure) instanceof WeirlogException known
                        && ReconnectingStream.isRetriable(known.problem(), 1)) {
                    begunFailed = true;
                }
            }));
        }
    }

    private void logFailure(CompletableFuture<Void> commit) {
        var unused = commit.whenComplete((nothing, failure) -> {
            if (failure != null) {
                LOG.warn("not committed for group {}: {}", options.groupId(), failure.getMessage());
            }
        });
    }

    /// Starts an automatic commit if its interval has passed.
    void commitIfDue() {
        if (!isAutomatic() || assignments.hasLost()) {
            return;
        }
        var nowNanos = System.nanoTime();
        if (nowNanos - autoCommitNanos
                >= options.autoCommitInterval().orElseThrow().toNanos()) {
            autoCommitNanos = nowNanos;
            logFailure(reached());
        }
    }

    /// Marks the polled records as processed, unless another thread is closing the consumer.
    void confirm() {
        if (!orphaned) {
            lastPoll.confirm();
        }
    }

    /// Commits the offsets of the records that polls have returned.
    CompletableFuture<Void> reached() {
        confirm();
        if (assignments.hasLost()) {
            return CompletableFuture.failedFuture(WeirlogException.of(GroupCommits.notOwned("partitions were lost")));
        }
        return commit(uncommitted(partition -> true));
    }

    /// Like [#reached], but fails once if the program commits by hand and returned records were lost uncommitted.
    CompletableFuture<Void> requested() {
        var missed = assignments.takeUncommittable();
        var commit = reached();
        if (missed.isEmpty() || options.autoCommitInterval().isPresent()) {
            return commit;
        }
        if (missed.values().stream().allMatch(GroupAssignments.Uncommitted::orderly)) {
            // Rebalances and restarts are routine, so they must not end a program that commits now and then.
            LOG.warn("{} were released with uncommitted records: commit in onRevoked", missed.keySet());
            return commit;
        }
        var failure =
                WeirlogException.of(GroupCommits.notOwned(missed.keySet() + " were lost with uncommitted records"));
        return commit.thenCompose(nothing -> CompletableFuture.failedFuture(failure));
    }

    private List<CommitPosition> uncommitted(Predicate<PartitionRef> partitions) {
        if (failed) {
            failed = false;
            assignments.forgetCommits();
        }
        return assignments.takeUncommitted(partitions);
    }

    private CompletableFuture<Void> commit(List<CommitPosition> positions) {
        return session.commits().commit(positions).whenComplete((nothing, failure) -> {
            if (failure != null) {
                failed = true;
            }
        });
    }

    CompletableFuture<Void> positions(Map<PartitionRef, GroupPosition> offsets) {
        var positions = new ArrayList<CommitPosition>();
        for (var entry : offsets.entrySet()) {
            var reading = assignments.reading(entry.getKey());
            if (reading.isEmpty()) {
                return CompletableFuture.failedFuture(WeirlogException.of(
                        GroupCommits.notOwned(entry.getKey() + " is not assigned to this consumer")));
            }
            var position = CommitPosition.newBuilder()
                    .setAssignment(reading.get().assignment())
                    .setNextOffset(entry.getValue().nextOffset())
                    .setNote(entry.getValue().note());
            reading.get().epochBefore(entry.getValue().nextOffset()).addTo(position);
            positions.add(position.build());
        }
        offsets.forEach((partition, position) -> lastPoll.committed(partition, position.nextOffset()));
        offsets.forEach((partition, position) -> assignments.confirm(partition, position.nextOffset()));
        assignments.forgetCommits();
        return commit(positions);
    }

    void await(CompletableFuture<Void> commit) {
        await(commit, timeout.toNanos());
    }

    private static void await(CompletableFuture<Void> commit, long nanos) {
        try {
            commit.get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof WeirlogException known
                    ? WeirlogException.of(known.problem())
                    : WeirlogException.of("a commit failed", e);
        } catch (TimeoutException e) {
            throw WeirlogException.local(
                    Status.Code.DEADLINE_EXCEEDED,
                    ErrorReason.ERROR_REASON_TIMED_OUT,
                    "the commit was not answered in time; it may have been made: commit again");
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    static WeirlogException interrupted() {
        Thread.currentThread().interrupt();
        return WeirlogException.of(
                Problems.problem(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED, "interrupted"));
    }

    /// Waits for all pending commits, because a delayed one could move the group's offsets backwards.
    void settle() {
        await(session.commits().settled());
    }

    /// Commits these partitions if commits are automatic, and waits for pending commits until the revocation deadline.
    void beforeLettingGo(Set<PartitionRef> partitions, long untilNanos) {
        try {
            if (isAutomatic()) {
                await(commit(uncommitted(partitions::contains)), remaining(untilNanos));
            }
            await(session.commits().settled(), remaining(untilNanos));
        } catch (WeirlogException e) {
            LOG.warn("{} were revoked without a commit: {}", partitions, e.getMessage());
        }
    }

    private long remaining(long untilNanos) {
        return Math.min(timeout.toNanos(), untilNanos - System.nanoTime());
    }
}
