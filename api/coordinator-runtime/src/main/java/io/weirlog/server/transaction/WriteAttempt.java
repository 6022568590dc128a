package io.weirlog.server.transaction;

import io.grpc.Context;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.WriteKey;
import io.weirlog.coordinator.transaction.WrittenRecords;
import io.weirlog.internal.v1.BeginWriteRequest;
import io.weirlog.internal.v1.CommitWriteRequest;
import io.weirlog.internal.v1.WriteBegun;
import io.weirlog.internal.v1.WriteDone;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.EndTransactionRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionOutcome;
import io.weirlog.v1.TransactionRef;
import io.weirlog.v1.WriteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// One attempt at a request of [AtomicWrites], from the begin of its transaction to the commit or abort.
final class WriteAttempt {
    /// How long the answer waits until readers see the records.
    private static final long VISIBLE_MILLIS_MAX = 1_000;
    private static final long ABORT_MILLIS_MAX = 5_000;

    private final TopicLookup topics;
    private final Dependencies shared;
    private final AtomicWrites.Logs logs;
    private final Executor executor;
    /// The call's context, which is cancelled when the client disconnects.
    private final Context call = Context.current();
    private final WritePlan plan;
    private final WriteKey key;
    private final long deadlineNanos;
    /// The partition of `__offsets` that takes the offsets, once there is such a topic.
    private final Optional<TopicPartition> group;
    /// The partition of `__queues` that takes the receipts, once that topic exists.
    private final Optional<TopicPartition> queue;
    private volatile boolean failed;

    record Dependencies(
            TopicLookup topics,
            CoordinatorCalls<TransactionRequest, TransactionReply> calls,
            WriteAdmission admission,
            ScheduledExecutorService timers,
            Executor executor) {}

    WriteAttempt(Dependencies shared, AtomicWrites.Logs logs, WritePlan plan) {
        this.topics = shared.topics();
        this.shared = shared;
        this.logs = logs;
        this.executor = RequestOrigin.keptBy(shared.executor());
        this.plan = plan;
        this.key = plan.key().orElseGet(() -> WriteKey.withoutAnswer(UUID.randomUUID()));
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(plan.timeoutMillis());
        this.group = plan.offsets().flatMap(offsets -> coordinator(InternalTopics.OFFSETS, offsets.getGroupId()));
        this.queue = plan.receipts().flatMap(receipts -> coordinator(InternalTopics.QUEUES, receipts.getQueue()));
    }

    private Optional<TopicPartition> coordinator(String topic, String name) {
        return topics.image().topic(topic).map(found -> CoordinatorTopic.partitionOf(name, found));
    }

    private long millisLeft() {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
    }

    /// A request that cannot begin still gets the answer of an earlier attempt that has committed.
    CompletableFuture<WriteResponse> run(Runnable begun) {
        var partitions = Stream.concat(
                        plan.parts().stream().map(WritePlan.Part::id), Stream.concat(group.stream(), queue.stream()))
                .toList();
        var refusal = shared.admission().refusal(partitions, topics.image());
        var begin = BeginWriteRequest.newBuilder()
                .setRequestId(Uuids.bytes(key.request()))
                .setContentHash(key.contentHash())
                .setTimeoutMillis((int) plan.timeoutMillis())
                .addAllPartitions(
                        partitions.stream().map(TransactionMessages::partition).toList())
                .setWaitMillisMax((int) VISIBLE_MILLIS_MAX)
                .setFindOnly(refusal.isPresent())
                .build();
        return shared.calls()
                .callShort(TransactionRpcs.BEGIN_WRITE.again(this::wanted), wanted(begin), millisLeft())
                .whenComplete((_, _) -> begun.run())
                .thenComposeAsync(
                        answer -> switch (answer.getAnswerCase()) {
                            case DONE -> done(answer.getDone());
                            case BEGUN -> write(answer.getBegun());
                            case ANSWER_NOT_SET ->
                                ProblemException.failed(
                                        refusal.or(this::deletedTopic).orElseGet(TransactionProblems::clientGone));
                        },
                        executor);
    }

    /// Makes the request a mere lookup if the call was cancelled, because beginning would abort the client's retry.
    /// So does a topic's deletion, which the coordinator would take for a lag of its metadata until the timeout.
    private BeginWriteRequest wanted(BeginWriteRequest begin) {
        return call.isCancelled() || deletedTopic().isPresent()
                ? begin.toBuilder().setFindOnly(true).build()
                : begin;
    }

    private Optional<Problem> deletedTopic() {
        return plan.parts().stream()
                .filter(part -> topics.image().partition(part.id()).isEmpty())
                .findFirst()
                .map(part -> ServerProblems.unknownTopic(part.topic()));
    }

    private CompletableFuture<WriteResponse> done(WriteDone done) {
        return CompletableFuture.completedFuture(response(TransactionMessages.written(done.getPartsList()))
                .setRepeated(true)
                .build());
    }

    private WriteResponse.Builder response(List<WrittenRecords> written) {
        var response = WriteResponse.newBuilder();
        for (var records : written) {
            var id = records.partition();
            response.addRecords(io.weirlog.v1.WrittenRecords.newBuilder()
                    .setTopic(topics.image()
                            .topic(id.topicId())
                            .map(topic -> topic.name())
                            .orElse(""))
                    .setTopicId(Uuids.bytes(id.topicId()))
                    .setPartition(id.partition())
                    .setBaseOffset(records.baseOffset())
                    .setRecordCount(records.records())
                    .setLeaderEpoch(records.leaderEpoch()));
        }
        return response;
    }

    private CompletableFuture<WriteResponse> write(WriteBegun transaction) {
        // Movers have no key. They choose their batches themselves, and treat a refused one in their own way.
        var cuts = new AtomicInteger(plan.key().isPresent() ? WriteAppends.CUTS_MAX : 0);
        var appender = new WriteAppends(
                shared, logs, executor, transaction, () -> failed || call.isCancelled() ? 0 : millisLeft(), cuts);
        var appends = plan.parts().stream()
                .map(part -> shared.admission().counted(part.id(), appender.append(part, 0)))
                .toList();
        List<CompletableFuture<?>> all = new ArrayList<>(appends);
        if (plan.offsets().isPresent()) {
            all.add(counted(group, commitOffsets(transaction)));
        }
        plan.receipts()
                .ifPresent(receipts -> all.add(counted(queue, logs.settle(receipts, transaction, millisLeft()))));
        return firstFailureOrAll(all)
                .thenCompose(_ -> clientWaits())
                .exceptionallyCompose(failure -> {
                    failed = true;
                    abort(transaction);
                    var problem = Relay.problem(topics.self(), failure);
                    return ProblemException.failed(
                            TransactionProblems.endsAttempt(problem) ? TransactionProblems.attemptAborted() : problem);
                })
                .thenComposeAsync(
                        _ -> commit(
                                transaction,
                                appends.stream()
                                        .flatMap(part -> part.join().stream())
                                        .toList()),
                        executor);
    }

    private CompletableFuture<Void> counted(Optional<TopicPartition> id, CompletableFuture<Void> step) {
        return id.map(known -> shared.admission().counted(known, step)).orElse(step);
    }

    /// Fails if the client has gone, so that nothing is committed. A restarted client would read the group's old
    /// offsets and write the same records under another id.
    private CompletableFuture<Void> clientWaits() {
        return call.isCancelled()
                ? ProblemException.failed(TransactionProblems.clientGone())
                : CompletableFuture.completedFuture(null);
    }

    /// Completes when all steps succeed, or at the first failure, which makes the other results irrelevant.
    private static CompletableFuture<Void> firstFailureOrAll(List<CompletableFuture<?>> all) {
        var result = CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
        for (var one : all) {
            var _ = one.whenComplete((_, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                }
            });
        }
        return result;
    }

    private CompletableFuture<Void> commitOffsets(WriteBegun transaction) {
        var offsets = plan.offsets().orElseThrow();
        var request = CommitOffsetsRequest.newBuilder()
                .setGroupId(offsets.getGroupId())
                .setMemberId(offsets.getMemberId())
                .setMemberEpoch(offsets.getMemberEpoch())
                .addAllOffsets(offsets.getOffsetsList())
                .setTransaction(TransactionRef.newBuilder()
                        .setTransactionalId(transaction.getTransactionalId())
                        .setProducerId(transaction.getProducer().getProducerId())
                        .setProducerEpoch(transaction.getProducer().getProducerEpoch()))
                .build();
        return logs.commitOffsets(request, millisLeft())
                .thenCompose(response -> response.getResultsList().stream()
                        .filter(result -> result.hasProblem())
                        .findFirst()
                        .map(result -> ProblemException.<Void>failed(result.getProblem()))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private CompletableFuture<WriteResponse> commit(WriteBegun transaction, List<WrittenRecords> written) {
        var commit = CommitWriteRequest.newBuilder()
                .setTransactionalId(transaction.getTransactionalId())
                .setProducer(transaction.getProducer())
                .setRequestId(Uuids.bytes(key.request()))
                .setContentHash(key.contentHash())
                .addAllParts(
                        plan.key().isPresent()
                                ? written.stream()
                                        .map(TransactionMessages::written)
                                        .toList()
                                : List.of())
                .setWaitMillisMax((int) Math.min(VISIBLE_MILLIS_MAX, millisLeft() / 2))
                .build();
        return shared.calls()
                .callFromHere(TransactionRpcs.COMMIT_WRITE, commit, millisLeft())
                .thenApply(answer ->
                        response(written).setVisible(answer.getVisible()).build())
                .exceptionallyCompose(failure -> {
                    var problem = Relay.problem(topics.self(), failure);
                    return ProblemException.failed(
                            TransactionProblems.endsAttempt(problem)
                                    ? TransactionProblems.attemptAborted()
                                    : TransactionProblems.commitUnknown(problem));
                });
    }

    private void abort(WriteBegun transaction) {
        var abort = EndTransactionRequest.newBuilder()
                .setTransactionalId(transaction.getTransactionalId())
                .setProducerId(transaction.getProducer().getProducerId())
                .setProducerEpoch(transaction.getProducer().getProducerEpoch())
                .setOutcome(TransactionOutcome.TRANSACTION_OUTCOME_ABORT)
                .build();
        // If the abort fails, the transaction's timeout ends it.
        var _ = shared.calls().call(TransactionRpcs.END, abort, ABORT_MILLIS_MAX);
    }
}
