package io.weirlog.server.transaction;

import io.weirlog.internal.v1.WriteBegun;
import io.weirlog.server.group.GroupPort;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.JobReceipts;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Writes through this broker's services, which route each request to its partition's leader.
public record ServiceLogs(
        Function<AppendRequest, CompletableFuture<AppendResponse>> appends, GroupPort groups, Receipts queues)
        implements AtomicWrites.Logs {
    /// See [AtomicWrites.Logs#settle].
    @FunctionalInterface
    public interface Receipts {
        CompletableFuture<Void> settle(JobReceipts receipts, WriteBegun transaction, long waitMillisMax);
    }

    public ServiceLogs withAppends(Function<AppendRequest, CompletableFuture<AppendResponse>> others) {
        return new ServiceLogs(others, groups, queues);
    }

    @Override
    public CompletableFuture<AppendResponse> append(AppendRequest request) {
        return appends.apply(request);
    }

    @Override
    public CompletableFuture<CommitOffsetsResponse> commitOffsets(CommitOffsetsRequest request, long waitMillisMax) {
        return groups.commit(request, waitMillisMax);
    }

    @Override
    public CompletableFuture<Void> settle(JobReceipts receipts, WriteBegun transaction, long waitMillisMax) {
        return queues.settle(receipts, transaction, waitMillisMax);
    }
}
