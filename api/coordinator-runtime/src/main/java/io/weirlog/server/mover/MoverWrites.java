package io.weirlog.server.mover;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.transaction.AtomicWrites;
import io.weirlog.server.transaction.ServiceLogs;
import io.weirlog.server.transaction.TransactionProblems;
import io.weirlog.server.transaction.WritePlan;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.WriteResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/// Runs the transactions of movers. Thread-safe.
///
/// They are Writes whose answers are not kept. A Write takes any idle producer, so a partition that lacks the marker of
/// one move does not block the next, as it would with a transactional id for each mover.
final class MoverWrites {
    /// After a crash a transaction stays open this long, and blocks the `__delayed` partitions that it wrote to.
    static final long TIMEOUT_MILLIS = 10_000;

    private final AtomicWrites writes;
    private final ServiceLogs logs;
    private final Targets targets;

    /// @param logs append on the broker's own behalf
    MoverWrites(AtomicWrites writes, ServiceLogs logs, Targets targets) {
        this.writes = writes;
        this.logs = logs;
        this.targets = targets;
    }

    /// Writes the parts in one transaction. A failure leaves the outcome unknown.
    ///
    /// @param mayCommit gets each partition, and the leader epoch in which its records were appended
    CompletableFuture<WriteResponse> write(
            List<WritePlan.Part> parts,
            Optional<JobReceipts> receipts,
            BiPredicate<TopicPartition, Integer> mayCommit) {
        var plan = new WritePlan(Optional.empty(), parts, Optional.empty(), receipts, TIMEOUT_MILLIS);
        long sinceNanos = System.nanoTime();
        boolean alone = parts.size() == 1;
        return writes.write(plan, logs.withAppends(request -> append(request, sinceNanos, alone, mayCommit)), () -> {});
    }

    private CompletableFuture<AppendResponse> append(
            AppendRequest request, long sinceNanos, boolean alone, BiPredicate<TopicPartition, Integer> mayCommit) {
        var id = Uuids.partition(request.getTopicId(), request.getPartition()).orElseThrow();
        // Add a local timeout, because a leader whose disk hangs does not enforce the request's timeout.
        var append = logs.append(request).orTimeout(ProtoTimes.millis(request.getTimeout()), TimeUnit.MILLISECONDS);
        return targets.watched(id, sinceNanos, alone, append)
                .thenCompose(response ->
                        mayCommit.test(id, response.getResults(0).getAppended().getLeaderEpoch())
                                ? CompletableFuture.completedFuture(response)
                                : ProblemException.failed(TransactionProblems.attemptAborted()));
    }
}
