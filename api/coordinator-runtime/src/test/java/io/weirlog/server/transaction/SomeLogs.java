package io.weirlog.server.transaction;

import io.weirlog.internal.v1.WriteBegun;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Appended;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/// Takes records and offsets for tests, and fails as they want.
final class SomeLogs implements AtomicWrites.Logs {
    final List<AppendRequest> appends = new CopyOnWriteArrayList<>();
    final List<CommitOffsetsRequest> commits = new CopyOnWriteArrayList<>();
    /// What the next appends fail with.
    final Queue<Problem> problems = new ConcurrentLinkedQueue<>();
    /// What is wrong with the next offset.
    final Queue<Problem> offsetProblems = new ConcurrentLinkedQueue<>();

    volatile Runnable onAppend = () -> {};

    @Override
    public CompletableFuture<AppendResponse> append(AppendRequest request) {
        onAppend.run();
        appends.add(request);
        var problem = problems.poll();
        if (problem != null) {
            return ProblemException.failed(problem);
        }
        return CompletableFuture.completedFuture(AppendResponse.newBuilder()
                .addResults(AppendResult.newBuilder()
                        .setPartition(request.getPartition())
                        .setAppended(Appended.newBuilder()
                                .setBaseOffset(100 + appends.size())
                                .setRecordCount(request.getRecords().getRecordsCount())
                                .setLeaderEpoch(3)))
                .build());
    }

    @Override
    public CompletableFuture<Void> settle(JobReceipts receipts, WriteBegun transaction, long waitMillisMax) {
        throw new AssertionError("these requests have no receipts");
    }

    @Override
    public CompletableFuture<CommitOffsetsResponse> commitOffsets(CommitOffsetsRequest request, long waitMillisMax) {
        commits.add(request);
        var result = CommitResult.newBuilder();
        var problem = offsetProblems.poll();
        if (problem != null) {
            result.setProblem(problem);
        }
        return CompletableFuture.completedFuture(
                CommitOffsetsResponse.newBuilder().addResults(result).build());
    }
}
