package io.weirlog.server.transaction;

import io.grpc.Status;
import io.weirlog.coordinator.transaction.WrittenRecords;
import io.weirlog.internal.v1.WriteBegun;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerSequence;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Appends the records of one [WriteAttempt] in its transaction.
///
/// @param millisLeft returns 0 once nobody waits for the appends
/// @param cutsLeft how many more batches may be halved
record WriteAppends(
        WriteAttempt.Dependencies shared,
        AtomicWrites.Logs logs,
        Executor executor,
        WriteBegun transaction,
        LongSupplier millisLeft,
        AtomicInteger cutsLeft) {
    /// Bounds the answer that the coordinator keeps, which has an entry for each batch.
    static final int CUTS_MAX = 1_000;

    private static final long RETRY_MILLIS = 50;

    /// Returns the part's batches in their order.
    ///
    /// @param sequence the number of records that the transaction has in the partition before these
    CompletableFuture<List<WrittenRecords>> append(WritePlan.Part part, int sequence) {
        var request = part.append(Math.max(1, millisLeft.getAsLong()))
                .setProducer(ProducerSequence.newBuilder()
                        .setProducerId(transaction.getProducer().getProducerId())
                        .setProducerEpoch(transaction.getProducer().getProducerEpoch())
                        .setBaseSequence(sequence))
                .setTransactionalId(transaction.getTransactionalId())
                .build();
        return logs.append(request)
                .thenApply(response -> {
                    var appended = response.getResults(0).getAppended();
                    return List.of(new WrittenRecords(
                            part.id(), appended.getBaseOffset(), appended.getRecordCount(), appended.getLeaderEpoch()));
                })
                .exceptionallyComposeAsync(
                        failure -> again(Relay.problem(shared.topics().self(), failure), part, sequence), executor);
    }

    /// Retries a transient failure with the same sequence numbers, while time remains and the client still waits.
    /// A broker that has given up on the leader leaves the retry to the client, which can use another broker.
    private CompletableFuture<List<WrittenRecords>> again(Problem problem, WritePlan.Part part, int sequence) {
        int count = part.records().getRecordsCount();
        // Only the encoder knows the size after compression, so a refusal decides where to cut, and no estimate.
        if (problem.getReason() == ErrorReason.ERROR_REASON_BATCH_TOO_LARGE
                && count > 1
                && cutsLeft.decrementAndGet() >= 0) {
            int half = count / 2;
            return append(part.slice(0, half), sequence)
                    .thenComposeAsync(
                            first -> append(part.slice(half, count), sequence + half)
                                    .thenApply(rest -> Stream.concat(first.stream(), rest.stream())
                                            .toList()),
                            executor);
        }
        if (problem.getCode() != Status.Code.UNAVAILABLE.value()
                || problem.getReason() == ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE
                || millisLeft.getAsLong() <= RETRY_MILLIS) {
            return ProblemException.failed(problem);
        }
        var later = new CompletableFuture<Void>();
        var _ = shared.timers().schedule(() -> later.complete(null), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        return later.thenComposeAsync(_ -> append(part, sequence), executor);
    }
}
