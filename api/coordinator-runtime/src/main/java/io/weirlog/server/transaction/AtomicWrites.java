package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.internal.v1.WriteBegun;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.WriteResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Runs `Write` requests: begins a transaction at the coordinator of the request's id, writes the records, offsets
/// and receipts, and commits. Any failure aborts it; if this broker dies, the transaction times out. The coordinator
/// stores the answer, so a repeated request gets it from any broker.
public final class AtomicWrites {
    private final WriteAttempt.Dependencies shared;

    /// The destinations of records, offsets and receipts. Each call fails with an error meant for the client.
    public interface Logs {
        CompletableFuture<AppendResponse> append(AppendRequest request);

        CompletableFuture<CommitOffsetsResponse> commitOffsets(CommitOffsetsRequest request, long waitMillisMax);

        /// Makes all the jobs pending until the transaction ends, or none.
        CompletableFuture<Void> settle(JobReceipts receipts, WriteBegun transaction, long waitMillisMax);
    }

    /// @param executor runs blocking tasks
    public AtomicWrites(
            TopicLookup topics,
            CoordinatorCalls<TransactionRequest, TransactionReply> calls,
            Relay relay,
            Executor executor) {
        this.shared = new WriteAttempt.Dependencies(topics, calls, new WriteAdmission(), relay.timers(), executor);
    }

    /// Runs one attempt at the write. The future fails with a [ProblemException].
    ///
    /// @param begun called once before anything is written, or the request has failed
    public CompletableFuture<WriteResponse> write(WritePlan plan, Logs logs, Runnable begun) {
        return new WriteAttempt(shared, logs, plan).run(begun);
    }

    /// Returns whether a request with records for the partition could begin now.
    public boolean admits(TopicPartition id) {
        return shared.admission().refusal(List.of(id), shared.topics().image()).isEmpty();
    }
}
